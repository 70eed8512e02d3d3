import java.sql.DriverManager;

/** Prints the user and the catalogs that Trino's JDBC driver shows. Arguments: URL and user. The password is the variable PASSWORD. */
public class CurrentUser {
    public static void main(String[] arguments) throws Exception {
        try (var connection = DriverManager.getConnection(arguments[0], arguments[1], System.getenv("PASSWORD"));
                var user = connection.createStatement().executeQuery("SELECT current_user");
                var catalogs = connection.getMetaData().getCatalogs()) {
            user.next();
            System.out.println(user.getString(1));
            while (catalogs.next()) {
                System.out.println(catalogs.getString(1));
            }
        }
    }
}
