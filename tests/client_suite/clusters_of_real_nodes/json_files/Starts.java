import io.airlift.bootstrap.LifeCycleManager;
import io.trino.plugin.base.security.AccessControlRules;
import io.trino.plugin.base.security.FileBasedSystemAccessControlRules;
import io.trino.plugin.base.util.JsonUtils;
import io.trino.plugin.resourcegroups.FileResourceGroupConfig;
import io.trino.plugin.resourcegroups.FileResourceGroupConfigurationManager;
import io.trino.plugin.session.file.FileSessionPropertyManager;
import io.trino.plugin.session.file.FileSessionPropertyManagerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads each line of a file as Trino reads a JSON file of one kind. Prints why Trino refuses it, or an empty line. */
public class Starts {
    public static void main(String[] arguments) throws Exception {
        var file = Path.of("sample.json");
        for (String line : Files.readAllLines(Path.of(arguments[1]))) {
            Files.writeString(file, line);
            try {
                read(arguments[0], file);
                System.out.println();
            } catch (RuntimeException error) {
                Throwable cause = error;
                while (cause.getCause() != null) {
                    cause = cause.getCause();
                }
                System.out.println(cause.toString().lines().findFirst().orElseThrow());
            }
        }
    }

    private static void read(String kind, Path file) {
        switch (kind) {
            case "ResourceGroups" -> new FileResourceGroupConfigurationManager(
                    new LifeCycleManager(List.of(), null), _ -> {}, new FileResourceGroupConfig().setConfigFile(file.toString()));
            case "SessionProperties" -> new FileSessionPropertyManager(
                    new FileSessionPropertyManagerConfig().setConfigFile(file.toFile()));
            case "SystemRules" -> JsonUtils.parseJson(file, FileBasedSystemAccessControlRules.class);
            default -> JsonUtils.parseJson(file, AccessControlRules.class);
        }
    }
}
