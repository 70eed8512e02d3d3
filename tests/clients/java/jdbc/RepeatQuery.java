import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.LocalTime;
import java.util.Arrays;

/** Repeats a query with the driver's defaults. `tests/real/load.rs` describes the arguments and the output. */
public class RepeatQuery {
    public static void main(String[] arguments) throws Exception {
        try (var connection = DriverManager.getConnection(arguments[0], arguments[1], System.getenv("PASSWORD"))) {
            int left = Integer.parseInt(System.getenv("REPEATS"));
            do {
                long began = System.nanoTime();
                String result = run(connection, arguments[2], Long.parseLong(arguments[4]));
                System.out.println((System.nanoTime() - began) / 1e9 + " " + LocalTime.now() + " " + result.replace('\n', ' '));
                Thread.sleep(Long.parseLong(arguments[3]));
            } while (--left > 0 && System.in.available() == 0);
        }
    }

    private static String run(Connection connection, String sql, long rowPause) throws Exception {
        try (var statement = connection.createStatement(); var rows = statement.executeQuery(sql)) {
            long total = 0;
            for (long number = 1; rows.next(); number++) {
                total += rows.getLong(1);
                if (number % 1000 == 0 && System.in.available() == 0) {
                    Thread.sleep(rowPause);
                }
            }
            return "answered " + total;
        } catch (SQLException error) {
            // This constructor sends the first request.
            Throwable cause = error.getCause() == null ? error : error.getCause();
            boolean isRefused = Arrays.toString(cause.getStackTrace()).contains("StatementClientV1.<init>");
            return (isRefused ? "refused " : "failed ") + error + ": " + cause;
        }
    }
}
