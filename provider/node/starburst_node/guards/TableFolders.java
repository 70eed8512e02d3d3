import io.trino.spi.connector.*;
import io.trino.spi.type.BigintType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a new table or materialized view out of a folder that has files, which it would replace or its DROP would
 * delete. The connectors have that check, but skip it with OR REPLACE and for materialized views.
 */
final class TableFolders extends Guard {
    private static final String LOCATION = "location";

    TableFolders() {
        super("createTable", "beginCreateTable", "createMaterializedView");
    }

    @Override
    void check(Call call) throws Throwable {
        var metadata = (ConnectorMetadata) call.target;
        var session = call.argument(ConnectorSession.class);
        if (call.name().equals("createMaterializedView")) {
            checkView(metadata, session, call.argument(SchemaTableName.class), call.argument(Map.class));
            return;
        }
        boolean hasQuery = call.name().equals("beginCreateTable");
        int mode = call.indexOf(hasQuery ? boolean.class : SaveMode.class);
        boolean replaces = call.arguments[mode].equals(hasQuery ? true : SaveMode.REPLACE);
        var name = call.argument(ConnectorTableMetadata.class).getTable();
        // A table that exists keeps its location.
        if (replaces && metadata.getTableHandle(session, name, Optional.empty(), Optional.empty()) == null) {
            call.arguments[mode] = hasQuery ? false : SaveMode.FAIL;
        }
    }

    /** Trino's message suggests a property that is already the default. */
    @Override
    Throwable explain(Throwable failure) throws ReflectiveOperationException {
        String[] parts = String.valueOf(failure.getMessage()).split(", set 'iceberg.unique-table-location");
        return parts.length < 2 ? failure : refusal(parts[0] + ". Choose an empty folder, or set no location");
    }

    private static void checkView(ConnectorMetadata metadata, ConnectorSession session, SchemaTableName name, Map<?, ?> ofView) throws Throwable {
        Object location = ofView.get(LOCATION);
        if (location == null) {
            return;
        }
        var current = metadata.getMaterializedView(session, name)
                .map(view -> metadata.getMaterializedViewProperties(session, name, view).get(LOCATION));
        if (current.filter(own -> withoutSlash(own).equals(withoutSlash(location))).isPresent()) {
            return;
        }
        // This checks the folder. It writes nothing, because the table is never finished.
        var columns = List.of(new ColumnMetadata("unused", BigintType.BIGINT));
        var properties = new HashMap<String, Object>();
        List.of(LOCATION, "format", "format_version").forEach(property -> properties.put(property, ofView.get(property)));
        metadata.beginCreateTable(session, new ConnectorTableMetadata(name, columns, properties), Optional.empty(), RetryMode.NO_RETRIES, false);
    }

    private static String withoutSlash(Object location) {
        return location.toString().replaceAll("/+$", "");
    }
}
