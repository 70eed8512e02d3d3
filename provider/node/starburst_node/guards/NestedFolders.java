import io.trino.filesystem.TrinoFileSystemFactory;
import io.trino.filesystem.tracing.TracingFileSystemFactory;
import io.trino.spi.connector.*;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a new table, materialized view or schema out of another table's folder. That table's DROP, DELETE, VACUUM or
 * remove_orphan_files would delete its files.
 */
final class NestedFolders extends Guard {
    private static final String LOCATION = "location";
    private static final String DATA_LOCATION = "data_location";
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
        var owners = new FolderOwners(metadata, session, files, "hive".equals(call.catalog.get(Guards.CONNECTOR)), schemaFolders);
        switch (call.name()) {
            case "createSchema" -> {
                String folder = FolderOwners.folder(call.argument(Map.class).get(LOCATION));
                // Its tables are one level further down.
                refuse(folder, folder.isEmpty() ? null : owners.find(folder + "*/", null, true));
            }
            case "createMaterializedView" -> checkTable(owners, call.argument(SchemaTableName.class), call.argument(Map.class));
            case "setTableProperties" -> {
                if (call.argument(Map.class).get(DATA_LOCATION) instanceof Optional<?> data && data.isPresent()) {
                    var table = metadata.getTableMetadata(session, call.argument(ConnectorTableHandle.class));
                    checkData(owners, table.getTable(), FolderOwners.folder(table.getProperties().get(LOCATION)), data.get());
                }
            }
            default -> {
                var table = call.argument(ConnectorTableMetadata.class);
                checkTable(owners, table.getTable(), table.getProperties());
            }
        }
    }

    private static void checkTable(FolderOwners owners, SchemaTableName name, Map<?, ?> properties) throws Throwable {
        // An external Hive table is often meant to read another table's files.
        if (properties.get("external_location") != null) {
            return;
        }
        boolean isChosen = properties.get(LOCATION) != null;
        String folder = isChosen ? FolderOwners.folder(properties.get(LOCATION)) : owners.defaultFolder(name);
        refuse(folder, owners.find(folder, name, isChosen));
        checkData(owners, name, folder, properties.get(DATA_LOCATION));
    }

    private static void checkData(FolderOwners owners, SchemaTableName name, String own, Object location) throws Throwable {
        String folder = FolderOwners.folder(location);
        if (own.isEmpty() || !folder.startsWith(own)) {
            refuse(folder, owners.find(folder, name, true));
        }
    }

    private static void refuse(String folder, String owner) throws Throwable {
        if (owner != null) {
            throw refusal("The location " + folder + " is in the folder of " + owner + " would delete it. Choose another location");
        }
    }
}
