import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Fails a write to an Iceberg table when fault-tolerant execution repeats its commit. The connector still has the files of
 * the first attempt, and would add them twice.
 */
final class RepeatedCommits extends Guard {
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    RepeatedCommits() {
        super("finishCreateTable", "finishInsert", "finishMerge", "finishRefreshMaterializedView", "finishTableExecute");
    }

    @Override
    Guard forTransaction() {
        return new RepeatedCommits();
    }

    @Override
    void check(Call call) throws Throwable {
        if (hasBegun.getAndSet(true)) {
            throw refusal("The commit failed, and a retry could add the rows twice. The query's failed task has the cause. "
                    + "Check the table before you repeat the statement");
        }
    }
}
