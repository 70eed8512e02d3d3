import com.facebook.presto.iceberg.IcebergColumnHandle;
import java.util.List;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.TypeUtil;

/** Refuses an UPDATE or MERGE that would copy a time. PrestoDB writes the whole row again, and knows only milliseconds. */
final class UpdatedTimes extends Guard {
    private static final Set<TypeID> TIMES = Set.of(TypeID.TIME, TypeID.TIMESTAMP);

    /** Older releases have neither method. */
    @Override
    boolean watches(Call call) {
        return call.name().equals("beginUpdate") || call.name().equals("beginMerge");
    }

    @Override
    void check(Call call) throws Throwable {
        List<?> assigned = call.name().equals("beginUpdate") ? call.argument(List.class) : List.of();
        for (var column : IcebergTables.of(call).schema().columns()) {
            boolean isCopied = assigned.stream().noneMatch(one -> ((IcebergColumnHandle) one).getId() == column.fieldId());
            if (isCopied && TypeUtil.find(new Schema(column), type -> TIMES.contains(type.typeId())) != null) {
                throw refusal("PrestoDB would cut the microseconds of the column " + column.name() + " in the changed rows. Use Trino");
            }
        }
    }
}
