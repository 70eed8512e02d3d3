import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.LocalTime;

/** Runs each line of standard input with the driver's defaults. `clients.rs` describes the output. */
public class RunStatements {
    public static void main(String[] arguments) throws Exception {
        try (var connection = DriverManager.getConnection(arguments[0], arguments[1], System.getenv("PASSWORD"))) {
            new BufferedReader(new InputStreamReader(System.in)).lines().forEach(sql -> System.out.println(run(connection, sql)));
        }
    }

    private static String run(Connection connection, String sql) {
        var output = new StringBuilder("rows");
        try (var statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                for (var rows = statement.getResultSet(); rows.next(); ) {
                    output.append(' ').append(rows.getLong(1));
                }
            }
            return output.toString();
        } catch (SQLException error) {
            return ("error " + LocalTime.now() + " " + error + ": " + error.getCause()).replaceAll("\\s+", " ");
        }
    }
}
