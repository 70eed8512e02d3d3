/** Refuses tables with Athena's partition projection. The metastore lists none of their partitions. */
final class PartitionProjection extends Guard {
    PartitionProjection() {
        super("getColumnHandles");
    }

    @Override
    void check(Call call) throws Throwable {
        if (HiveProperties.get(call, "projection.enabled", "").equalsIgnoreCase("true")) {
            throw refusal("PrestoDB lacks partition projection, so this table would look empty. Use Trino");
        }
    }
}
