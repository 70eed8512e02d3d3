import com.facebook.presto.iceberg.IcebergAbstractMetadata;
import com.facebook.presto.iceberg.IcebergTableHandle;
import java.lang.reflect.Proxy;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Transaction;

/** Fails a DELETE if another statement has changed rows meanwhile. PrestoDB would report success, and keep their new versions. */
final class ConcurrentDeletes extends Guard {
    @Override
    boolean watches(Call call) {
        return call.name().startsWith("finishDelete");
    }

    @Override
    void check(Call call) throws Throwable {
        var read = ((IcebergTableHandle) call.arguments[1]).getIcebergTableName().getSnapshotId();
        var field = IcebergAbstractMetadata.class.getDeclaredField("transaction");
        field.setAccessible(true);
        Object transaction = field.get(IcebergTables.metadata(call));
        Object validating = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transaction.class}, (proxy, method, arguments) -> {
            Object result = new Call(transaction, method, arguments, call.catalog).proceed();
            if (result instanceof RowDelta) {
                read.ifPresent(((RowDelta) result)::validateFromSnapshot);
                ((RowDelta) result).validateDeletedFiles().validateNoConflictingDeleteFiles();
            }
            return result;
        });
        field.set(IcebergTables.metadata(call), validating);
    }
}
