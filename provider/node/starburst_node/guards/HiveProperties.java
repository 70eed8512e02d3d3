import com.facebook.presto.common.predicate.TupleDomain;
import com.facebook.presto.spi.*;
import com.facebook.presto.spi.connector.ConnectorMetadata;

/** The parameters of a Hive table, which PrestoDB shows only as a table. */
final class HiveProperties {
    private HiveProperties() {}

    /** Takes a call that names a table by its handle. */
    static String get(Call call, String key, String otherwise) throws Throwable {
        var session = call.argument(ConnectorSession.class);
        var table = (SchemaTableName) Call.ask(call.argument(ConnectorTableHandle.class), "getSchemaTableName");
        var name = new SchemaTableName(table.getSchemaName(), table.getTableName() + "$properties");
        var properties = ((ConnectorMetadata) call.target).getSystemTable(session, name).orElseThrow();
        var columns = properties.getTableMetadata().getColumns();
        try (var row = properties.cursor(null, session, TupleDomain.all())) {
            row.advanceNextPosition();
            for (int at = 0; at < columns.size(); at++) {
                if (columns.get(at).getName().equals(key)) {
                    return row.getSlice(at).toStringUtf8();
                }
            }
        }
        return otherwise;
    }
}
