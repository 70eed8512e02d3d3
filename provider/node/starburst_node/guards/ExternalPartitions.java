import io.trino.spi.connector.*;

/** Refuses DELETE on an external Hive table in AWS Glue. Trino would delete its partitions' files, which it does not own. */
final class ExternalPartitions extends Guard {
    ExternalPartitions() {
        super("executeDelete");
    }

    @Override
    void check(Call call) throws Throwable {
        var table = call.argument(ConnectorTableHandle.class);
        boolean applies = table.getClass().getSimpleName().equals("HiveTableHandle")
                && String.valueOf(call.catalog.get("hive.metastore")).toLowerCase().startsWith("glue")
                && !"true".equalsIgnoreCase(String.valueOf(call.catalog.get("hive.non-managed-table-writes-enabled")));
        var metadata = (ConnectorMetadata) call.target;
        if (applies && metadata.getTableMetadata(call.argument(ConnectorSession.class), table).getProperties().get("external_location") != null) {
            throw refusal("Cannot delete from an external Hive table, whose files may belong to another table. Call "
                    + "system.unregister_partition to keep the files, or set hive.non-managed-table-writes-enabled to delete them");
        }
    }
}
