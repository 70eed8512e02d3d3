import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * Refuses column changes after which a Hive table's files would be misread, because they stay as they are. By position,
 * the next column shows a dropped one's values. By name, a renamed column is NULL, and a new one shows the values of a
 * dropped one with its name.
 */
final class HiveColumns extends Guard {
    // Hive reads ORC by position too, but its files have names, which Iceberg's `migrate` and other engines use.
    private static final Set<String> BY_POSITION = Set.of("CSV", "RCBINARY", "RCTEXT", "REGEX", "SEQUENCEFILE", "TEXTFILE");

    HiveColumns() {
        super("dropColumn", "renameColumn");
    }

    @Override
    void check(Call call) throws Throwable {
        Object table = call.arguments[1];
        // The connector `lakehouse` has other tables too.
        if (table.getClass().getName().matches(".*\\.(iceberg|deltalake)\\..*")) {
            return;
        }
        boolean isRename = call.name().equals("renameColumn");
        if (isRename && isReadByPosition(Call.ask(call.target, "getTableMetadata", call.arguments[0], table))) {
            return;
        }
        throw refusal("Cannot " + (isRename ? "rename" : "drop") + " a column of this Hive table, because its files stay "
                + "as they are and would be misread. Copy the table with CREATE TABLE AS SELECT, or use an Iceberg table");
    }

    /** A partition can have another format than its table, and the metastore knows a bucket's columns by name. */
    private static boolean isReadByPosition(Object metadata) throws Throwable {
        var properties = (Map<?, ?>) Call.ask(metadata, "getProperties");
        if (isSet(properties.get("partitioned_by")) || isSet(properties.get("bucketed_by"))) {
            return false;
        }
        return BY_POSITION.contains(String.valueOf(properties.get("format")));
    }

    private static boolean isSet(Object value) {
        return value != null && !((Collection<?>) value).isEmpty();
    }
}
