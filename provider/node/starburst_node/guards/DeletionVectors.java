import io.trino.spi.connector.*;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses writes to Delta Lake tables with deletion vectors, which can lose rows, keep deleted ones or double them. Also
 * refuses reads if the table's property is off, because Trino then ignores the vectors in its checkpoints.
 */
final class DeletionVectors extends Guard {
    DeletionVectors() {
        super("createTable", "beginCreateTable", "beginInsert", "beginMerge", "executeDelete", "truncateTable",
                "getTableHandleForExecute", "getTableProperties");
    }

    @Override
    void check(Call call) throws Throwable {
        if (call.name().equals("getTableProperties")) {
            checkRead(call.argument(ConnectorTableHandle.class));
        } else if (writesDeletionVectors(call)) {
            throw refusal("This release of Trino can lose or double rows when it writes a Delta Lake table with deletion "
                    + "vectors. Use a table without them, another engine, or Trino 484");
        }
    }

    private static void checkRead(ConnectorTableHandle table) throws Throwable {
        if (!hasThem(table)) {
            return;
        }
        var configuration = (Map<?, ?>) Call.ask(Call.ask(table, "getMetadataEntry"), "getConfiguration");
        if (!Boolean.parseBoolean((String) configuration.get("delta.enableDeletionVectors"))) {
            throw refusal("This release of Trino can return deleted rows of a Delta Lake table that has deletion vectors "
                    + "without delta.enableDeletionVectors. Set that property or drop the feature with another engine, or use Trino 484");
        }
    }

    private static boolean writesDeletionVectors(Call call) throws Throwable {
        if (call.indexOf(ConnectorTableMetadata.class) < 0) {
            return hasThem(call.argument(ConnectorTableHandle.class));
        }
        var created = call.argument(ConnectorTableMetadata.class);
        var session = call.argument(ConnectorSession.class);
        return Boolean.TRUE.equals(created.getProperties().get("deletion_vectors_enabled"))
                || hasThem(((ConnectorMetadata) call.target).getTableHandle(session, created.getTable(), Optional.empty(), Optional.empty()));
    }

    /** The table's property does not tell: switching it off leaves the existing vectors. */
    private static boolean hasThem(ConnectorTableHandle table) throws Throwable {
        return table != null && table.getClass().getName().endsWith(".DeltaLakeTableHandle")
                && (Boolean) Call.ask(Call.ask(table, "getProtocolEntry"), "readerFeaturesContains", "deletionVectors");
    }
}
