import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.types.Type;

/**
 * Refuses an Iceberg table in which a field of a row was renamed, or dropped and added, or in which a column has
 * another's old name. PrestoDB finds such fields, and the statistics of columns, by name.
 */
final class RenamedFields extends Guard {
    RenamedFields() {
        super("getColumnHandles");
    }

    @Override
    void check(Call call) throws Throwable {
        var table = IcebergTables.of(call);
        var seen = new HashMap<Object, Object>();
        for (var schema : table.schemas().values()) {
            for (var column : schema.columns()) {
                compare(column.fieldId(), column.type(), seen);
                var heir = table.schema().caseInsensitiveFindField(column.name());
                if (heir != null && heir.fieldId() != column.fieldId() && table.schema().findField(column.fieldId()) != null) {
                    throw refusal("PrestoDB would filter by the wrong column, because another was once named " + heir.name() + ". Copy the table with Trino");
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
                throw refusal("PrestoDB would misread the field " + field.name() + ", which was renamed or added again. Copy the table with Trino");
            }
            compare(field.fieldId(), field.type(), seen);
        }
    }
}
