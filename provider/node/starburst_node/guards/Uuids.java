import com.facebook.presto.common.type.Type;
import com.facebook.presto.spi.*;
import com.facebook.presto.spi.connector.ConnectorMetadata;

/** Refuses Iceberg tables with a UUID, whose bytes PrestoDB reverses in Parquet files but not in filters. */
final class Uuids extends Guard {
    Uuids() {
        super("getColumnHandles", "beginCreateTable");
    }

    @Override
    void check(Call call) throws Throwable {
        for (var column : table(call).getColumns()) {
            if (hasUuid(column.getType())) {
                throw refusal("PrestoDB would reverse the bytes of the UUIDs in the column " + column.getName() + ". Use Trino, or varchar");
            }
        }
    }

    private static ConnectorTableMetadata table(Call call) {
        if (call.name().equals("beginCreateTable")) {
            return call.argument(ConnectorTableMetadata.class);
        }
        return ((ConnectorMetadata) call.target).getTableMetadata(call.argument(ConnectorSession.class), call.argument(ConnectorTableHandle.class));
    }

    private static boolean hasUuid(Type type) {
        return type.getTypeSignature().getBase().equals("uuid") || type.getTypeParameters().stream().anyMatch(Uuids::hasUuid);
    }
}
