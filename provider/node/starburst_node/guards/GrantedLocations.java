import io.trino.spi.connector.*;
import io.trino.spi.security.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Confines a writer to its tables and locations. Trino's rules see neither a table's properties nor a procedure's
 * arguments, so a new table could read or delete the files of any other.
 */
final class GrantedLocations extends Guard {
    private static final Pattern NAMES_LOCATION = Pattern.compile("(?i).*(location|url|path|template)");
    /** A server between Trino and the files could resolve these parts. */
    private static final Pattern LEAVES_FOLDER = Pattern.compile("(?i)/\\.\\.?(/|$)|\\\\|%(2e|2f|5c)");
    /** The procedures that change a table without asking the access control. */
    private static final Set<String> UNCHECKED = Set.of("migrate", "register_table", "rollback_to_snapshot");
    /** Only the pattern for all tables of a schema matches this. */
    private static final String ALL_TABLES = ".*";

    /** The folder with all users' results. Empty without spooling. */
    private static final String SPOOLING = ResourceBundle.getBundle("starburst-grants").getString("spooling");

    GrantedLocations() {
        super("createSchema", "createTable", "beginCreateTable", "setTableProperties", "createMaterializedView",
                "setMaterializedViewProperties", "getTableHandleForExecute");
    }

    @Override
    boolean watches(Call call) {
        return super.watches(call) || Procedures.areListed(call);
    }

    @Override
    void check(Call call) throws Throwable {
        String catalog = String.valueOf(call.catalog.get(Guards.CATALOG));
        if (Procedures.areListed(call)) {
            Procedures.guard(call, (procedure, arguments, fromEngine) -> checkProcedure(catalog, procedure, arguments, fromEngine),
                    ConnectorSession.class, ConnectorAccessControl.class);
            return;
        }
        var session = call.argument(ConnectorSession.class);
        if (call.indexOf(ConnectorTableMetadata.class) >= 0) {
            var table = call.argument(ConnectorTableMetadata.class);
            checkLocations(session, catalog, table.getTable(), table.getProperties());
            return;
        }
        Map<?, ?> properties = call.argument(Map.class);
        // The table of add_files_from_table. The other table then owns its files.
        if (table(properties).isPresent()) {
            call.argument(ConnectorAccessControl.class).checkCanTruncateTable(null, table(properties).get());
            checkMayTakeOver(session, catalog, table(properties).get());
        }
        if (!locations(properties).isEmpty()) {
            checkLocations(session, catalog, subject(call, session), properties);
        }
    }

    private static SchemaTableName subject(Call call, ConnectorSession session) {
        if (call.name().equals("createSchema")) {
            return new SchemaTableName(call.argument(String.class), ALL_TABLES);
        }
        if (call.indexOf(SchemaTableName.class) >= 0) {
            return call.argument(SchemaTableName.class);
        }
        return ((ConnectorMetadata) call.target).getTableMetadata(session, call.argument(ConnectorTableHandle.class)).getTable();
    }

    private static void checkProcedure(String catalog, String procedure, Map<String, Object> arguments, List<Object> fromEngine) throws Throwable {
        var table = table(arguments);
        checkNotSpooling(arguments);
        if (table.isPresent() && (UNCHECKED.contains(procedure) || new Grants().apply())) {
            try {
                ((ConnectorAccessControl) fromEngine.get(1)).checkCanTruncateTable(null, table.get());
            } catch (AccessDeniedException denied) {
                throw new AccessDeniedException("Cannot call " + procedure + " for the table " + catalog + "." + table.get());
            }
            checkLocations((ConnectorSession) fromEngine.get(0), catalog, table.get(), arguments);
            if (procedure.equals("migrate")) {
                checkMayTakeOver((ConnectorSession) fromEngine.get(0), catalog, table.get());
            }
        }
    }

    /** The Hive table belongs to another catalog, whose grants this one cannot check. */
    private static void checkMayTakeOver(ConnectorSession session, String catalog, SchemaTableName name) throws Throwable {
        if (!mayUse(session, catalog, name, "*")) {
            throw new AccessDeniedException("Cannot take over the files of " + name + ". That needs `locations: [\"*\"]` in a write grant");
        }
    }

    private static boolean mayUse(ConnectorSession session, String catalog, SchemaTableName name, String location) throws Throwable {
        var grants = new Grants();
        return !grants.apply() || grants.rows("location").anyMatch(row -> isFor(row, session, catalog, name) && covers(row[6], location));
    }

    private static Optional<SchemaTableName> table(Map<?, ?> arguments) {
        for (String suffix : List.of("_name", "")) {
            if (arguments.get("schema" + suffix) instanceof String schema && arguments.get("table" + suffix) instanceof String table) {
                return Optional.of(new SchemaTableName(schema, table));
            }
        }
        return Optional.empty();
    }

    private static List<String> locations(Map<?, ?> properties) {
        var found = new ArrayList<String>();
        properties.forEach((name, written) -> {
            Object value = written instanceof Optional<?> optional ? optional.orElse(null) : written;
            if (value instanceof Map<?, ?> extra) {
                found.addAll(locations(extra));
            } else if (value != null && Set.of("metadata_location", "storage_schema").contains(name)) {
                // The first makes a Hive table an Iceberg table with any files. Only the location `*` covers these.
                found.add(name + "=" + value);
            } else if (value instanceof String text && NAMES_LOCATION.matcher(name.toString()).matches()) {
                found.add(text);
            }
        });
        return found;
    }

    private static void checkLocations(ConnectorSession session, String catalog, SchemaTableName name, Map<?, ?> properties) throws Throwable {
        checkNotSpooling(properties);
        for (String location : locations(properties)) {
            if (!mayUse(session, catalog, name, location)) {
                throw new AccessDeniedException("Cannot use the location " + location
                        + ". Set no location, or add it to `locations` of a write grant in presto.accessControl.grants");
            }
        }
    }

    private static void checkNotSpooling(Map<?, ?> properties) {
        if (!SPOOLING.isEmpty() && locations(properties).stream().anyMatch(GrantedLocations::reachesSpooling)) {
            throw new AccessDeniedException("Cannot use a location that leads to presto.spoolingUri");
        }
    }

    private static boolean reachesSpooling(String location) {
        // Hive's partition projection fills in variables, so such a location can go on in any way.
        String known = folder(location).replaceFirst("(?s)\\$\\{.*", "").replaceFirst("^s3[an]$", "s3").replaceAll("(?<![:/])/+", "/");
        return LEAVES_FOLDER.matcher(location).find() || known.startsWith(SPOOLING) || SPOOLING.startsWith(known);
    }

    private static boolean isFor(String[] row, ConnectorSession session, String catalog, SchemaTableName name) {
        Set<String> names = row[1].equals("user") ? Set.of(session.getUser()) : session.getIdentity().getGroups();
        String table = name.getTableName();
        return names.stream().anyMatch(one -> one.matches(row[2])) && catalog.matches(row[3]) && name.getSchemaName().matches(row[4])
                && (table.equals(ALL_TABLES) ? row[5].equals(ALL_TABLES) : table.matches(row[5]));
    }

    private static boolean covers(String granted, String location) {
        return granted.equals("*") || !LEAVES_FOLDER.matcher(location).find() && folder(location).startsWith(folder(granted));
    }

    private static String folder(String location) {
        return location.replaceFirst("^s3[an]:", "s3:").replaceFirst("/$", "") + "/";
    }
}
