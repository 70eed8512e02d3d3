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
        if (buckets != null && !buckets.isEmpty() && !HiveProperties.get(call, "bucketing_version", "1").equals("1")) {
            throw refusal("PrestoDB cannot insert into a table with bucketing_version=2, because other engines would miss "
                    + "the rows. Insert with Trino, or into a table that PrestoDB created");
        }
    }
}
