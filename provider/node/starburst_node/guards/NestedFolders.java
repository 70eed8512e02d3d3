import io.trino.filesystem.Location;
import io.trino.filesystem.TrinoFileSystemFactory;
import io.trino.filesystem.tracing.TracingFileSystemFactory;
import io.trino.spi.connector.*;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the folder of a new table, materialized view or schema apart from other tables. Otherwise the outer one's DROP,
 * DELETE, VACUUM or remove_orphan_files would delete the inner one's files.
 */
final class NestedFolders extends Guard {
    private static final String LOCATION = "location";
    private static final String DATA_LOCATION = "data_location";
    private static final String ADVICE = ". Choose another location for the table or its schema (guard table-folders)";
    private final TrinoFileSystemFactory fileSystems;
    private final Map<String, String> schemaFolders = new ConcurrentHashMap<>();

    NestedFolders() throws ReflectiveOperationException {
        super("createSchema", "createTable", "beginCreateTable", "createMaterializedView", "setTableProperties");
        // By name, so that this class also compiles without the replacement.
        var created = (ThreadLocal<?>) TracingFileSystemFactory.class.getField("CREATED").get(null);
        fileSystems = (TrinoFileSystemFactory) created.get();
    }

    @Override
    void check(Call call) throws Throwable {
        var metadata = (ConnectorMetadata) call.target;
        var session = call.argument(ConnectorSession.class);
        var files = Objects.requireNonNull(fileSystems, "the guard table-folders does not fit this release").create(session.getIdentity());
        var owners = new FolderOwners(metadata, session, files, isHive(call), schemaFolders);
        switch (call.name()) {
            case "createSchema" -> {
                String folder = FolderOwners.folder(call.argument(Map.class).get(LOCATION));
                // Its tables are one level further down.
                refuseInside(folder, owners.find(folder.isEmpty() ? "" : folder + "*/", null));
            }
            case "createMaterializedView" -> checkTable(call, owners, call.argument(SchemaTableName.class), call.argument(Map.class));
            case "setTableProperties" -> {
                if (call.argument(Map.class).get(DATA_LOCATION) instanceof Optional<?> data && data.isPresent()) {
                    var table = metadata.getTableMetadata(session, call.argument(ConnectorTableHandle.class));
                    checkData(owners, table.getTable(), FolderOwners.folder(table.getProperties().get(LOCATION)), data.get());
                }
            }
            default -> {
                var table = call.argument(ConnectorTableMetadata.class);
                checkTable(call, owners, table.getTable(), table.getProperties());
            }
        }
    }

    private static boolean isHive(Call call) {
        return "hive".equals(call.catalog.get(Guards.CONNECTOR));
    }

    private static void checkTable(Call call, FolderOwners owners, SchemaTableName name, Map<?, ?> properties) throws Throwable {
        String external = FolderOwners.folder(properties.get("external_location"));
        if (!external.isEmpty()) {
            // Iceberg's `migrate` would make it a second owner. Delta Lake writes its manifests for such tables.
            refuseInside(external, external.endsWith("/_symlink_format_manifest/") ? null : owners.find(external + "*/", name));
            return;
        }
        // The connector `lakehouse` has the format in a property.
        String format = String.valueOf(properties.containsKey("type") ? properties.get("type") : call.catalog.get(Guards.CONNECTOR));
        boolean isHive = format.equalsIgnoreCase("hive");
        boolean isUnique = !isHive && List.of("iceberg", "delta").stream()
                .noneMatch(prefix -> "false".equalsIgnoreCase(String.valueOf(call.catalog.get(prefix + ".unique-table-location"))));
        String folder = properties.get(LOCATION) == null ? owners.defaultFolder(name, isUnique) : FolderOwners.folder(properties.get(LOCATION));
        // A table that is replaced keeps its folder.
        if (isHive || !owners.exists(name)) {
            refuseInside(folder, owners.find(folder, name));
            boolean isIceberg = format.equalsIgnoreCase("iceberg") || call.name().equals("createMaterializedView");
            for (String deleted : isIceberg ? List.of(folder + "data/", folder + "metadata/") : List.of(folder)) {
                String inner = folder.isEmpty() ? null : owners.findInside(deleted, name);
                if (inner != null) {
                    throw refusal("The folder " + deleted + " belongs to " + inner + ", whose files the new table would delete" + ADVICE);
                }
            }
        }
        checkData(owners, name, folder, properties.get(DATA_LOCATION));
    }

    private static void checkData(FolderOwners owners, SchemaTableName name, String own, Object location) throws Throwable {
        String folder = FolderOwners.folder(location);
        if (folder.isEmpty() || (!own.isEmpty() && folder.startsWith(own))) {
            return;
        }
        refuseInside(folder, owners.find(folder + "*/", name));
        // No connector creates a table above a file.
        owners.files().newOutputFile(Location.of(folder + "_data_location")).createOrOverwrite(new byte[0]);
    }

    private static void refuseInside(String folder, String owner) throws Throwable {
        if (owner != null) {
            throw refusal("The location " + folder + " is in the folder of " + owner + " would delete it" + ADVICE);
        }
    }
}
