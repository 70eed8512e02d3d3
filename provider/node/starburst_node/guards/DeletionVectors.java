import io.trino.spi.connector.*;
import java.util.Optional;

/** Refuses writes to Delta Lake tables with deletion vectors, which can lose rows, keep deleted ones or double them. */
final class DeletionVectors extends Guard {
    DeletionVectors() {
        super("createTable", "beginCreateTable", "beginInsert", "beginMerge", "executeDelete", "truncateTable", "getTableHandleForExecute");
    }

    @Override
    void check(Call call) throws Throwable {
        if (writesDeletionVectors(call)) {
            throw refusal("This release of Trino can lose or double rows when it writes a Delta Lake table with deletion "
                    + "vectors. Use a table without them, another engine, or Trino 484");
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
