import com.facebook.presto.hive.BaseHiveColumnHandle.ColumnType;
import com.facebook.presto.iceberg.IcebergColumnHandle;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads a column from the files if an Iceberg table was not always partitioned by it. Older rows would show NULL. */
final class PartitionColumns extends Guard {
    PartitionColumns() {
        super("getColumnHandles");
    }

    @Override
    @SuppressWarnings("unchecked")
    void check(Call call) throws Throwable {
        var specs = IcebergTables.of(call).specs().values();
        var columns = new LinkedHashMap<>((Map<String, IcebergColumnHandle>) call.proceed());
        columns.replaceAll((name, column) -> {
            boolean isInAllSpecs = specs.stream().allMatch(spec -> spec.identitySourceIds().contains(column.getId()));
            if (column.getColumnType() != ColumnType.PARTITION_KEY || isInAllSpecs) {
                return column;
            }
            return new IcebergColumnHandle(column.getColumnIdentity(), column.getType(), column.getComment(), ColumnType.REGULAR);
        });
        call.answer(columns);
    }
}
