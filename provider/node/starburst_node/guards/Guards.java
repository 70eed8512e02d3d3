import static java.util.stream.Collectors.toList;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.TreeSet;

/**
 * Puts guards between the engine and a plugin's connectors. It needs only the engine's plugin interfaces, and finds them
 * by name, so it serves Trino, PrestoDB and PrestoSQL.
 */
final class Guards {
    // The node program writes these files. The second has a line CLASS=NAME for each guard of the plugin.
    static final String SPI = ResourceBundle.getBundle("starburst-engine").getString("spi");
    private static final ResourceBundle LISTED = ResourceBundle.getBundle("starburst-guards");
    // Guards find these among a catalog's properties.
    static final String CONNECTOR = "connector.name";
    static final String CATALOG = "catalog.name";
    static final String CONTEXT = "connector.context";

    private Guards() {}

    /** Takes and returns a plugin's connector factories. */
    static <T> Iterable<T> around(Iterable<T> factories) {
        try {
            requireMethods();
            var guarded = new ArrayList<T>();
            for (T factory : factories) {
                guarded.add(guarded(factory, spi("connector.ConnectorFactory"), null, List.of()));
            }
            return guarded;
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("the guards do not load", error);
        }
    }

    static Class<?> spi(String name) throws ClassNotFoundException {
        return Class.forName(SPI + "." + name);
    }

    /** A guard that waits for a renamed method would let everything pass. */
    private static void requireMethods() throws ReflectiveOperationException {
        var known = new TreeSet<String>();
        for (String type : List.of("ConnectorMetadata", "ConnectorPageSinkProvider")) {
            Arrays.stream(spi("connector." + type).getMethods()).forEach(method -> known.add(method.getName()));
        }
        for (Guard guard : newGuards()) {
            if (!known.containsAll(guard.methods)) {
                String name = LISTED.getString(guard.getClass().getName());
                throw new IllegalStateException("the guard " + name + " does not fit this release; to do without it, set presto.disabledGuards");
            }
        }
    }

    private static List<Guard> newGuards() throws ReflectiveOperationException {
        var guards = new ArrayList<Guard>();
        for (String name : new TreeSet<>(LISTED.keySet())) {
            guards.add((Guard) Class.forName(name).getDeclaredConstructor().newInstance());
        }
        return guards;
    }

    /** A factory creates connectors, which have a provider of sinks and the metadata of each transaction. All get a proxy. */
    @SuppressWarnings("unchecked")
    private static <T> T guarded(T target, Class<?> type, Map<?, ?> catalog, List<Guard> guards) {
        return (T) Proxy.newProxyInstance(Guards.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            var call = new Call(target, method, arguments, catalog);
            Object result = run(call, guards.stream().filter(guard -> guard.watches(call)).collect(toList()));
            Class<?> returned = method.getReturnType();
            switch (returned.getSimpleName()) {
                case "Connector":
                    var properties = new HashMap<Object, Object>((Map<?, ?>) call.argument(Map.class));
                    properties.put(CONNECTOR, Call.ask(proxy, "getName"));
                    properties.put(CATALOG, call.argument(String.class));
                    properties.put(CONTEXT, call.argument(spi("connector.ConnectorContext")));
                    return guarded(result, returned, properties, newGuards());
                case "ConnectorMetadata":
                    return guarded(result, returned, catalog, guards.stream().map(Guard::forTransaction).collect(toList()));
                case "ConnectorPageSinkProvider":
                    return guarded(result, returned, catalog, guards);
                default:
                    return result;
            }
        });
    }

    private static Object run(Call call, List<Guard> guards) throws Throwable {
        try {
            for (Guard guard : guards) {
                guard.check(call);
            }
            return call.proceed();
        } catch (Throwable failure) {
            for (Guard guard : guards) {
                failure = guard.explain(failure);
            }
            throw failure;
        }
    }
}
