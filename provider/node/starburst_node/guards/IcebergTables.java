import com.facebook.presto.iceberg.IcebergUtil;
import com.facebook.presto.spi.*;
import com.facebook.presto.spi.classloader.ThreadContextClassLoader;
import com.facebook.presto.spi.connector.ConnectorMetadata;
import org.apache.iceberg.Table;

/** Reaches behind PrestoDB's interfaces, to the Iceberg table of a call. */
final class IcebergTables {
    private IcebergTables() {}

    static ConnectorMetadata metadata(Call call) throws ReflectiveOperationException {
        var inner = call.target.getClass().getDeclaredField("delegate");
        inner.setAccessible(true);
        return (ConnectorMetadata) inner.get(call.target);
    }

    static Table of(Call call) throws Throwable {
        var name = (SchemaTableName) Call.ask(call.argument(ConnectorTableHandle.class), "getSchemaTableName");
        try (var loader = new ThreadContextClassLoader(IcebergTables.class.getClassLoader())) {
            return IcebergUtil.getIcebergTable(metadata(call), call.argument(ConnectorSession.class), name);
        }
    }
}
