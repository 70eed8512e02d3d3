import com.facebook.presto.common.predicate.TupleDomain;
import com.facebook.presto.spi.*;
import com.facebook.presto.spi.connector.ConnectorMetadata;
import java.util.List;

/** Refuses inserts into Hive 3's buckets. PrestoDB would use the older hash, so other engines would miss the rows. */
final class HiveBuckets extends Guard {
    HiveBuckets() {
        super("beginInsert");
    }

    @Override
    void check(Call call) throws Throwable {
        var metadata = (ConnectorMetadata) call.target;
        var session = call.argument(ConnectorSession.class);
        var table = metadata.getTableMetadata(session, call.argument(ConnectorTableHandle.class));
        var buckets = (List<?>) table.getProperties().get("bucketed_by");
        if (buckets != null && !buckets.isEmpty() && !version(metadata, session, table.getTable()).equals("1")) {
            throw refusal("PrestoDB cannot insert into a table with bucketing_version=2, because other engines would miss "
                    + "the rows. Insert with Trino, or into a table that PrestoDB created");
        }
    }

    private static String version(ConnectorMetadata metadata, ConnectorSession session, SchemaTableName table) {
        var name = new SchemaTableName(table.getSchemaName(), table.getTableName() + "$properties");
        var properties = metadata.getSystemTable(session, name).orElseThrow();
        var columns = properties.getTableMetadata().getColumns();
        try (var row = properties.cursor(null, session, TupleDomain.all())) {
            row.advanceNextPosition();
            for (int at = 0; at < columns.size(); at++) {
                if (columns.get(at).getName().equals("bucketing_version")) {
                    return row.getSlice(at).toStringUtf8();
                }
            }
        }
        return "1";
    }
}
