import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses values that a Hive table would return changed. It checks each page before the connector writes it, so it runs
 * on workers too. A write without a column to check keeps the connector's own sink.
 */
final class HiveValues extends Guard {
    static final boolean IS_PRESTODB = Guards.SPI.contains("facebook");
    private static final String TYPES = IS_PRESTODB ? "com.facebook.presto.common" : Guards.SPI;
    private static final Set<String> NULL_PARTITIONS = Set.of("", "\\N", "__HIVE_DEFAULT_PARTITION__");
    private static final String GREGORIAN_CALENDAR = "1582-10-15";

    private interface PageCheck {
        void check(Object page) throws Throwable;
    }

    HiveValues() {
        super("createPageSink");
    }

    @Override
    boolean watches(Call call) {
        // The connector `lakehouse` has other tables too.
        return call.name().matches("create(Page|Merge)Sink") && call.arguments[2].getClass().getSimpleName().startsWith("Hive");
    }

    @Override
    void check(Call call) throws Throwable {
        var checks = checks(call);
        if (checks.isEmpty()) {
            return;
        }
        Object sink = call.proceed();
        Class<?> page = Class.forName(TYPES + ".Page");
        Class<?>[] type = {call.method.getReturnType()};
        call.answer(Proxy.newProxyInstance(getClass().getClassLoader(), type, (proxy, method, arguments) -> {
            var inner = new Call(sink, method, arguments, call.catalog);
            if (inner.indexOf(page) >= 0) {
                for (PageCheck check : checks) {
                    check.check(inner.argument(page));
                }
            }
            return inner.proceed();
        }));
    }

    private static List<PageCheck> checks(Call call) throws Throwable {
        Object table = call.name().equals("createMergeSink") ? Call.ask(call.arguments[2], "getInsertHandle") : call.arguments[2];
        var columns = (List<?>) Call.ask(table, "getInputColumns");
        var data = new ArrayList<Object>();
        for (Object column : columns) {
            if (!(Boolean) Call.ask(column, "isPartitionKey")) {
                data.add(column);
            }
        }
        Object name = Call.ask(table, data.size() < columns.size() ? "getPartitionStorageFormat" : "getTableStorageFormat");
        var format = new HiveFormat(name.toString(), properties(table), data.size());
        var checks = new ArrayList<PageCheck>();
        for (int channel = 0; channel < columns.size(); channel++) {
            Object column = columns.get(channel);
            Object type = IS_PRESTODB
                    ? Call.ask(Call.ask(call.catalog.get(Guards.CONTEXT), "getTypeManager"), "getType", Call.ask(column, "getTypeSignature"))
                    : Call.ask(column, "getType");
            var rule = data.contains(column) ? format.rule(type, data.indexOf(column)) : partitionRule(type);
            if (rule != null) {
                checks.add(pageCheck(call.arguments[1], channel, Call.ask(column, "getName"), type, rule));
            }
        }
        return checks;
    }

    /** The properties that the connector gives its writers. */
    private static Map<Object, Object> properties(Object handle) throws Throwable {
        if (handle.getClass().getSimpleName().equals("HiveOutputTableHandle")) {
            return new HashMap<>((Map<?, ?>) Call.ask(handle, "getAdditionalTableParameters"));
        }
        Object table = ((Optional<?>) Call.ask(Call.ask(handle, "getPageSinkMetadata"), "getTable")).orElseThrow();
        var properties = new HashMap<Object, Object>((Map<?, ?>) Call.ask(Call.ask(table, "getStorage"), "getSerdeParameters"));
        properties.putAll((Map<?, ?>) Call.ask(table, "getParameters"));
        return properties;
    }

    private static HiveFormat.Rule partitionRule(Object type) {
        if (IS_PRESTODB && Set.of("date", "timestamp").contains(type.toString())) {
            return value -> {
                if (value != null && value.toString().compareTo(GREGORIAN_CALENDAR) < 0) {
                    throw new HiveFormat.Changed("a partition value before " + GREGORIAN_CALENDAR + " would move by some days. Use an Iceberg table");
                }
            };
        }
        return !type.toString().contains("char") ? null : value -> {
            if (value != null && NULL_PARTITIONS.contains(value)) {
                throw new HiveFormat.Changed("the partition value '" + value + "' would be read as NULL. Write NULL with NULLIF, or use an Iceberg table");
            }
        };
    }

    private static PageCheck pageCheck(Object session, int channel, Object name, Object type, HiveFormat.Rule rule) throws Throwable {
        Method block = Class.forName(TYPES + ".Page").getMethod("getBlock", int.class);
        Method read = Arrays.stream(Class.forName(TYPES + ".type.Type").getMethods())
                .filter(method -> method.getName().equals("getObjectValue"))
                .min(Comparator.comparing(Method::getParameterCount))
                .orElseThrow();
        Object settings = IS_PRESTODB ? Call.ask(session, "getSqlFunctionProperties") : session;
        return page -> {
            Object values = block.invoke(page, channel);
            int rows = (Integer) Call.ask(page, "getPositionCount");
            try {
                for (int row = 0; row < rows; row++) {
                    rule.check(read.getParameterCount() == 2 ? read.invoke(type, values, row) : read.invoke(type, settings, values, row));
                }
            } catch (HiveFormat.Changed changed) {
                throw refusal("Cannot write the column " + name + " of this Hive table, because " + changed.getMessage());
            }
        };
    }
}
