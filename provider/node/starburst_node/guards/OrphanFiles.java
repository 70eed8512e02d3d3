/** PrestoDB names a table's folder after the table, so a renamed table shares it with the next of its old name. */
final class OrphanFiles extends Guard {
    @Override
    boolean watches(Call call) {
        return Procedures.areListed(call);
    }

    @Override
    void check(Call call) throws Throwable {
        Procedures.guard(call, (procedure, arguments, fromEngine) -> {
            if (procedure.equals("remove_orphan_files")) {
                throw refusal("With PrestoDB, two tables can have the same folder, and this would delete the other's files. Use Trino");
            }
        });
    }
}
