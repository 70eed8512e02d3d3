import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;

/** A call of the engine to a connector, or to one of its parts. A guard may change its arguments. */
final class Call {
    final Object target;
    final Method method;
    final Object[] arguments;
    /** The catalog's properties. Null before the catalog exists. */
    final Map<?, ?> catalog;
    private Object answer;

    Call(Object target, Method method, Object[] arguments, Map<?, ?> catalog) {
        this.target = target;
        this.method = method;
        this.arguments = arguments == null ? new Object[0] : arguments;
        this.catalog = catalog;
    }

    String name() {
        return method.getName();
    }

    boolean isOfMetadata() {
        return method.getDeclaringClass().getSimpleName().equals("ConnectorMetadata");
    }

    /** Returns the place of the first parameter of this type. Releases differ in their other parameters. */
    int indexOf(Class<?> type) {
        return Arrays.asList(method.getParameterTypes()).indexOf(type);
    }

    <T> T argument(Class<T> type) {
        return type.cast(arguments[indexOf(type)]);
    }

    /** Gives the engine this result in place of the connector's. */
    void answer(Object result) {
        answer = result;
    }

    Object proceed() throws Throwable {
        return answer != null ? answer : invoke(target, method, arguments);
    }

    /** Calls a public method by its name, for a class that differs between engines or belongs to a connector. */
    static Object ask(Object target, String name, Object... arguments) throws Throwable {
        for (Method method : target.getClass().getMethods()) {
            if (method.getName().equals(name) && accepts(method, arguments)) {
                return invoke(target, method, arguments);
            }
        }
        throw new NoSuchMethodException(target.getClass().getName() + "." + name);
    }

    private static boolean accepts(Method method, Object[] arguments) {
        Class<?>[] types = method.getParameterTypes();
        boolean accepts = types.length == arguments.length;
        for (int at = 0; accepts && at < types.length; at++) {
            accepts = types[at].isInstance(arguments[at]);
        }
        return accepts;
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failure) {
            throw failure.getCause();
        }
    }
}
