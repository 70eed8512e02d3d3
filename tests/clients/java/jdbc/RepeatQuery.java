import java.sql.DriverManager;
import java.sql.SQLException;

/** Repeats a query with the driver's defaults until standard input has data. Prints each result or error. Arguments: URL and query. */
public class RepeatQuery {
    public static void main(String[] arguments) throws Exception {
        long deadline = System.nanoTime() + 3_600_000_000_000L;
        while (System.in.available() == 0 && System.nanoTime() < deadline) {
            try (var connection = DriverManager.getConnection(arguments[0], "test", null);
                    var rows = connection.createStatement().executeQuery(arguments[1])) {
                while (rows.next()) {
                    System.out.println(rows.getString(1));
                }
            } catch (SQLException error) {
                System.out.println(error);
            }
            Thread.sleep(1000);
        }
    }
}
