/** Makes `add_files_from_table` need the same property as `add_files`. A later DROP deletes the other table's files. */
final class SharedFiles extends Guard {
    private static final String PROPERTY = "iceberg.add-files-procedure.enabled";

    SharedFiles() {
        super("getTableHandleForExecute");
    }

    @Override
    void check(Call call) throws Throwable {
        boolean isEnabled = Boolean.parseBoolean(String.valueOf(call.catalog.get(PROPERTY)));
        if (!isEnabled && call.argument(String.class).equalsIgnoreCase("add_files_from_table")) {
            throw refusal("Both tables would have the same files, and dropping one would empty the other. Copy the rows with INSERT, or set " + PROPERTY);
        }
    }
}
