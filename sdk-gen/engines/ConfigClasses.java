import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The configuration classes in a folder of jars. Trino and PrestoDB have their own forks of Airlift, hence the reflection. */
final class ConfigClasses {
    private final String airlift;
    private final List<Property> properties = new ArrayList<>();
    private final Map<Class<?>, Set<String>> errorsWhenEmpty = new HashMap<>();

    record Property(String name, Class<?> owner, Method setter) {}

    ConfigClasses(Path folder) throws IOException, ReflectiveOperationException {
        boolean isTrino = ClassLoader.getSystemResource("io/airlift/configuration/Config.class") != null;
        airlift = isTrino ? "io.airlift.configuration." : "com.facebook.airlift.configuration.";
        try (var files = Files.list(folder)) {
            for (var jar : files.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
                for (var name : annotatedClasses(jar)) {
                    add(Class.forName(name, false, ClassLoader.getSystemClassLoader()));
                }
            }
        }
    }

    List<Property> properties() {
        return properties;
    }

    /** Returns whether the class takes this value, whatever it demands of its other properties. */
    boolean accepts(Property property, String value) {
        var before = errorsWhenEmpty.computeIfAbsent(property.owner(), owner -> errors(owner, Map.of()));
        return errors(property.owner(), Map.of(property.name(), value)).stream()
                .filter(error -> !before.contains(error))
                .allMatch(error -> error.contains("with prefix"));
    }

    /** Reads a property file as the server does. */
    Map<?, ?> load(Path file) throws ReflectiveOperationException {
        var loader = Class.forName(airlift + "ConfigurationLoader");
        return (Map<?, ?>) loader.getMethod("loadPropertiesFrom", String.class).invoke(null, file.toString());
    }

    /** Returns an annotation by its simple name, which is the same in `javax`, `jakarta` and both forks. */
    static Optional<Annotation> annotation(Method method, String name) {
        return Stream.of(method.getAnnotations()).filter(one -> one.annotationType().getSimpleName().equals(name)).findAny();
    }

    static Object value(Annotation annotation) {
        try {
            return annotation.annotationType().getMethod("value").invoke(annotation);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
    }

    private Set<String> errors(Class<?> owner, Map<String, String> values) {
        try {
            var type = Class.forName(airlift + "ConfigurationFactory");
            type.getMethod("build", Class.class).invoke(type.getConstructor(Map.class).newInstance(values), owner);
            return Set.of();
        } catch (InvocationTargetException refusal) {
            var errors = new HashSet<String>();
            try {
                var cause = refusal.getCause();
                for (var message : (Collection<?>) cause.getClass().getMethod("getErrorMessages").invoke(cause)) {
                    errors.add(message.toString());
                }
            } catch (ReflectiveOperationException otherKind) {
                errors.add(refusal.getCause().toString());
            }
            return errors;
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
    }

    private List<String> annotatedClasses(Path file) throws IOException {
        var names = new ArrayList<String>();
        var mark = "L" + airlift.replace('.', '/') + "Config;";
        try (var jar = new JarFile(file.toFile())) {
            for (var entry : Collections.list(jar.entries())) {
                var name = entry.getName();
                if (name.matches("(io/trino|io/airlift|com/facebook)/.*\\.class") && !name.contains("$internal")
                        && new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1).contains(mark)) {
                    names.add(name.replaceAll("\\.class$", "").replace('/', '.'));
                }
            }
        }
        return names;
    }

    private void add(Class<?> owner) {
        if (Modifier.isAbstract(owner.getModifiers())) {
            return;
        }
        for (var method : owner.getMethods()) {
            if (method.getParameterCount() == 1 && !method.isBridge()) {
                var current = annotation(method, "Config").stream().map(one -> (String) value(one));
                var legacy = annotation(method, "LegacyConfig").stream().flatMap(one -> Stream.of((String[]) value(one)));
                Stream.concat(current, legacy).forEach(name -> properties.add(new Property(name, owner, method)));
            }
        }
    }
}
