import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;

/** Prints the name of each property in a folder of jars, and for each further argument 1 if the engine takes that value. */
public class Verdicts {
    public static void main(String[] arguments) throws Exception {
        var classes = new ConfigClasses(Path.of(arguments[0]));
        var verdicts = new TreeMap<String, StringBuilder>();
        var file = Path.of("sample.properties");
        for (int at = 1; at < arguments.length; at++) {
            Files.writeString(file, "name=" + arguments[at]);
            var value = (String) classes.load(file).get("name");
            for (var property : classes.properties()) {
                var line = verdicts.computeIfAbsent(property.name(), name -> new StringBuilder("0".repeat(arguments.length - 1)));
                if (classes.accepts(property, value)) {
                    line.setCharAt(at - 1, '1');
                }
            }
        }
        verdicts.forEach((name, line) -> System.out.println(name + " " + line));
    }
}
