import java.util.Set;
import java.util.regex.Pattern;

/** Refuses changes of Iceberg tables where the engine would commit without a lock, and could overwrite another commit. */
final class ReadOnlyIceberg extends Guard {
    private static final Pattern CHANGE =
            Pattern.compile("(add|drop|rename|set).*(Column|Field|Constraint|Properties|Comment|Type|Branch|Tag)|create(Branch|Tag)"
                    + "|begin(Insert|Delete|Update|Merge|Refresh.*|Call.*|StatisticsCollection)|(metadata|execute)Delete|truncateTable");

    ReadOnlyIceberg() {
        super("beginInsert");
    }

    /** PrestoDB locks a table in a Hive metastore, but not in AWS Glue. */
    @Override
    boolean watches(Call call) {
        boolean isSafe = Guards.SPI.contains("facebook") && !"glue".equalsIgnoreCase(String.valueOf(call.catalog.get("hive.metastore")).trim());
        return !isSafe && (CHANGE.matcher(call.name()).matches() || call.name().endsWith("Procedures"));
    }

    @Override
    void check(Call call) throws Throwable {
        if (call.name().endsWith("Procedures")) {
            // The engine asks once, at its start. Procedures commit without the connector's metadata.
            call.answer(Set.of());
            return;
        }
        throw refusal("This catalog is read-only, because this engine could overwrite another writer's commit to an "
                + "Iceberg table. Write with Trino, or list iceberg-commits in presto.disabledGuards if each table has one writer");
    }
}
