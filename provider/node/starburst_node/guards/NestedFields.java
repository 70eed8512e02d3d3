import com.facebook.presto.iceberg.IcebergUtil;
import com.facebook.presto.spi.*;
import com.facebook.presto.spi.classloader.ThreadContextClassLoader;
import com.facebook.presto.spi.connector.ConnectorMetadata;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.types.Type;

/** Refuses an Iceberg table in which a field of a row was renamed, or dropped and added. PrestoDB finds those by name. */
final class NestedFields extends Guard {
    NestedFields() {
        super("getColumnHandles");
    }

    @Override
    void check(Call call) throws Throwable {
        var inner = call.target.getClass().getDeclaredField("delegate");
        inner.setAccessible(true);
        var name = (SchemaTableName) Call.ask(call.argument(ConnectorTableHandle.class), "getSchemaTableName");
        try (var loader = new ThreadContextClassLoader(getClass().getClassLoader())) {
            var table = IcebergUtil.getIcebergTable((ConnectorMetadata) inner.get(call.target), call.argument(ConnectorSession.class), name);
            var seen = new HashMap<Object, Object>();
            for (var schema : table.schemas().values()) {
                for (var column : schema.columns()) {
                    compare(column.fieldId(), column.type(), seen);
                }
            }
        }
    }

    /** `seen` has the name of each ID, and the ID of each name. */
    private static void compare(int parent, Type type, Map<Object, Object> seen) throws Throwable {
        if (!type.isNestedType()) {
            return;
        }
        for (var field : type.asNestedType().fields()) {
            String name = parent + "." + field.name().toLowerCase();
            if (!seen.computeIfAbsent(field.fieldId(), id -> name).equals(name)
                    || !seen.computeIfAbsent(name, key -> field.fieldId()).equals(field.fieldId())) {
                throw refusal("PrestoDB would misread the field " + field.name() + ", which was renamed or added again. Use Trino");
            }
            compare(field.fieldId(), field.type(), seen);
        }
    }
}
