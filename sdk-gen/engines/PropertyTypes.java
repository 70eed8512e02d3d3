import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the name, type and bounds of each property in a folder of jars, which must be on the class path. */
public class PropertyTypes {
    private static final Map<String, String> NUMBERS = Map.of("int", "int", "Integer", "int", "long", "long", "Long", "long",
            "double", "double", "Double", "double", "DataSize", "size", "Duration", "duration");

    public static void main(String[] arguments) throws Exception {
        var classes = new ConfigClasses(Path.of(arguments[0]));
        for (var property : classes.properties()) {
            System.out.println(property.name() + " " + type(classes, property));
        }
    }

    private static String type(ConfigClasses classes, ConfigClasses.Property property) {
        var type = property.setter().getParameterTypes()[0];
        if (type == boolean.class || type == Boolean.class) {
            return "boolean";
        }
        // With `fromString`, an enum has spellings of its own.
        if (type.isEnum() && Stream.of(type.getMethods()).noneMatch(method -> method.getName().equals("fromString"))) {
            var names = Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name());
            return "choice " + names.collect(Collectors.joining(","));
        }
        if (NUMBERS.containsKey(type.getSimpleName())) {
            var declared = withBounds(NUMBERS.get(type.getSimpleName()), property);
            return declared.equals("double") && isFraction(classes, property) ? "double 0..1" : declared;
        }
        // These setters parse the string themselves.
        if (type == String.class && !classes.accepts(property, "text")) {
            if (classes.accepts(property, "2C")) {
                return "threads";
            }
            if (classes.accepts(property, "30%")) {
                return "heap";
            }
        }
        return "text";
    }

    /** Some setters check this range themselves. */
    private static boolean isFraction(ConfigClasses classes, ConfigClasses.Property property) {
        return classes.accepts(property, "0.5") && !classes.accepts(property, "1.001") && !classes.accepts(property, "-0.001");
    }

    /** Constraints are on the getter. That of a legacy name may return another unit. */
    private static String withBounds(String type, ConfigClasses.Property property) {
        var name = property.setter().getName().replaceFirst("^set", "get");
        var getter = Stream.of(property.owner().getMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == 0)
                .filter(method -> method.getReturnType() == property.setter().getParameterTypes()[0])
                .findAny();
        if (getter.isEmpty()) {
            return type;
        }
        var bounds = bound(getter.get(), "Min") + ".." + bound(getter.get(), "Max");
        boolean isPower = ConfigClasses.annotation(getter.get(), "PowerOfTwo").isPresent();
        return (isPower ? "power-of-two" : type) + (bounds.equals("..") ? "" : " " + bounds);
    }

    private static String bound(Method getter, String side) {
        return Stream.of(side, "Decimal" + side, side + "DataSize", side + "Duration")
                .flatMap(name -> ConfigClasses.annotation(getter, name).stream())
                .map(annotation -> ConfigClasses.value(annotation).toString().replace(" ", ""))
                .findAny().orElse("");
    }
}
