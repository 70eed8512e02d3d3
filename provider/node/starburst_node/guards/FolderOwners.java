import io.trino.filesystem.FileIterator;
import io.trino.filesystem.Location;
import io.trino.filesystem.TrinoFileSystem;
import io.trino.spi.TrinoException;
import io.trino.spi.connector.*;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.core.exception.SdkServiceException;

/** Finds the tables and schemas that have a folder. `schemaFolders` saves calls to the metastore across statements. */
record FolderOwners(ConnectorMetadata metadata, ConnectorSession session, TrinoFileSystem files, boolean isHive, Map<String, String> schemaFolders) {
    private static final String S3 = "s3://";
    // One page of a listing. Metadata files start with their version, so they come first.
    private static final int SEARCHED_FILES = 1000;

    /** Returns the location with one slash at its end, or "" if it is not set. */
    static String folder(Object location) {
        return location == null ? "" : location.toString().replaceFirst("^s3[an]://", S3).replaceFirst("/*$", "/");
    }

    String defaultFolder(SchemaTableName table, boolean isUnique) {
        String parent = schemaFolder(table.getSchemaName());
        return parent.isEmpty() ? "" : parent + table.getTableName() + (isUnique ? "-*/" : "/");
    }

    boolean exists(SchemaTableName table) {
        return metadata.getMaterializedView(session, table).isPresent()
                || metadata.getTableHandle(session, table, Optional.empty(), Optional.empty()) != null;
    }

    /** Returns the owner and the statement that deletes, or null. `table` is the folder's future user, or null. */
    String find(String folder, SchemaTableName table) throws IOException {
        if (!folder.startsWith(S3)) {
            return null;
        }
        readSchemas(folder, table);
        for (int end = folder.indexOf('/', S3.length()) + 1; end < folder.length(); end = folder.indexOf('/', end) + 1) {
            String parent = folder.substring(0, end);
            if (hasFile(parent + "_delta_log/", ".json")) {
                return "the Delta Lake table at " + parent + ", whose DROP TABLE or VACUUM";
            }
            // `TracingFileSystemFactory` keeps Iceberg out of its other subfolders.
            boolean isIcebergs = folder.startsWith("data/", end) || folder.startsWith("metadata/", end);
            if (isIcebergs && hasFile(parent + "metadata/", ".metadata.json")) {
                return "the Iceberg table or materialized view at " + parent + ", whose DROP TABLE";
            }
        }
        String hiveTable = findHiveTable(folder, table);
        return hiveTable == null ? null : hiveTable + (isHive ? "," : " if that is a managed one,") + " whose DROP TABLE";
    }

    /** Returns a schema or Hive table at or below a folder, or null. They have no file as long as they are empty. */
    String findInside(String folder, SchemaTableName table) {
        return schemaFolders.entrySet().stream().filter(schema -> schema.getValue().startsWith(folder))
                .findAny().map(schema -> "the schema " + schema.getKey()).orElseGet(() -> findHiveTable(folder, table));
    }

    /** No file marks a managed Hive table. It is at SCHEMA'S LOCATION/NAME. */
    private String findHiveTable(String folder, SchemaTableName table) {
        for (var schema : schemaFolders.entrySet()) {
            String parent = schema.getValue();
            String name = !parent.isEmpty() && folder.startsWith(parent) ? folder.substring(parent.length()).split("/", -1)[0] : "";
            var other = name.matches("[a-z0-9_-]+") ? new SchemaTableName(schema.getKey(), name) : null;
            if (other != null && !other.equals(table) && isManagedByHive(other)) {
                return "the Hive table " + other;
            }
        }
        return null;
    }

    /** Reads the folders of new schemas, and of those that may matter here, because they could have been created again. */
    private void readSchemas(String folder, SchemaTableName table) {
        Set<String> schemas = Set.copyOf(metadata.listSchemaNames(session));
        schemaFolders.keySet().retainAll(schemas);
        for (String schema : schemas) {
            String known = schemaFolders.get(schema);
            boolean mayMatter = known == null || (!known.isEmpty() && known.startsWith(folder))
                    || folder.contains("/" + schema + "/") || folder.contains("/" + schema + ".db/")
                    || (table != null && schema.equals(table.getSchemaName()));
            if (mayMatter) {
                schemaFolders.put(schema, schemaFolder(schema));
            }
        }
    }

    private String schemaFolder(String schema) {
        try {
            return folder(metadata.getSchemaProperties(session, schema).get("location"));
        } catch (RuntimeException error) {
            if (error instanceof SchemaNotFoundException || isDenied(error)) {
                return "";
            }
            throw error;
        }
    }

    /** Iceberg and Delta Lake can only tell that a table is not theirs. */
    private boolean isManagedByHive(SchemaTableName table) {
        try {
            if (metadata.redirectTable(session, table).isPresent()) {
                return !isHive;
            }
            var handle = metadata.getTableHandle(session, table, Optional.empty(), Optional.empty());
            return handle != null && handle.getClass().getSimpleName().equals("HiveTableHandle")
                    && metadata.getTableMetadata(session, handle).getProperties().get("external_location") == null;
        } catch (TrinoException error) {
            if (error.getErrorCode().getName().equals("UNSUPPORTED_TABLE_TYPE")) {
                return !isHive;
            }
            if (isDenied(error)) {
                return false;
            }
            throw error;
        }
    }

    private boolean hasFile(String folder, String ending) throws IOException {
        try {
            FileIterator listed = files.listFiles(Location.of(folder));
            for (int count = 0; count < SEARCHED_FILES && listed.hasNext(); count++) {
                Location file = listed.next().location();
                if (file.fileName().endsWith(ending) && file.toString().equals(folder + file.fileName())) {
                    return true;
                }
            }
        } catch (IOException | RuntimeException error) {
            if (!isDenied(error)) {
                throw error;
            }
        }
        return false;
    }

    /** A catalog cannot drop a table in a folder or database that it may not read. */
    private static boolean isDenied(Throwable error) {
        return error != null && (error.getClass().getSimpleName().equals("AccessDeniedException")
                || (error instanceof SdkServiceException service && service.statusCode() == 403)
                || isDenied(error.getCause()));
    }
}
