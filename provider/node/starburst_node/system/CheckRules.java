import io.trino.plugin.base.security.FileBasedSystemAccessControlRules;
import io.trino.plugin.base.util.JsonUtils;
import java.nio.file.Path;

/** Prints why Trino refuses a file of access rules, or nothing. */
public class CheckRules {
    public static void main(String[] arguments) {
        try {
            JsonUtils.parseJson(Path.of(arguments[0]), FileBasedSystemAccessControlRules.class).getCatalogRules();
        } catch (RuntimeException error) {
            Throwable cause = error;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("no reason");
            System.out.println(reason.replaceAll(" \\(class io\\.trino.*", ""));
        }
    }
}
