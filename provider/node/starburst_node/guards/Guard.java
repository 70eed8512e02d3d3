import java.util.List;

/** Checks a connector's calls before they happen. Each catalog has its own instances. */
abstract class Guard {
    /** The methods of `ConnectorMetadata` or of the provider of sinks that it needs. Without one, the engine does not start. */
    final List<String> methods;

    Guard(String... methods) {
        this.methods = List.of(methods);
    }

    /** Returns the instance for one transaction. */
    Guard forTransaction() {
        return this;
    }

    boolean watches(Call call) {
        return methods.contains(call.name()) && call.isOfMetadata();
    }

    /** Throws to refuse the call. */
    abstract void check(Call call) throws Throwable;

    /** Returns the error that users see if a call that it watches fails. */
    Throwable explain(Throwable failure) throws ReflectiveOperationException {
        return failure;
    }

    /** Returns the engine's error for a statement that is not supported, which it never retries. */
    static Throwable refusal(String message) throws ReflectiveOperationException {
        Object code = Guards.spi("StandardErrorCode").getField("NOT_SUPPORTED").get(null);
        Class<?> error = Guards.spi(Guards.SPI.contains("trino") ? "TrinoException" : "PrestoException");
        return (Throwable) error.getConstructor(Guards.spi("ErrorCodeSupplier"), String.class).newInstance(code, message);
    }

    /** Returns the engine's error "Access Denied". */
    static Throwable denial(String message) throws ReflectiveOperationException {
        return (Throwable) Guards.spi("security.AccessDeniedException").getConstructor(String.class).newInstance(message);
    }
}
