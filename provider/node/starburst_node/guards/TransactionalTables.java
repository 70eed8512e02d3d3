import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.model.ListObjectsV2Result;
import com.amazonaws.services.s3.model.ObjectListing;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A request handler for version 1 of the AWS SDK. It fails the listing of a transactional Hive table, whose rows are in
 * folders that PrestoDB would skip.
 */
public class TransactionalTables extends RequestHandler2 {
    // Hive pads write IDs to seven digits. A folder such as base_20260101 has eight.
    private static final Pattern FOLDER = Pattern.compile("(^|/)(base|(delete_)?delta_\\d{7})_\\d{7}(_\\d{4})?(_v\\d+)?/$");

    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        if (response.getAwsResponse() instanceof ObjectListing) {
            check(((ObjectListing) response.getAwsResponse()).getCommonPrefixes());
        } else if (response.getAwsResponse() instanceof ListObjectsV2Result) {
            check(((ListObjectsV2Result) response.getAwsResponse()).getCommonPrefixes());
        }
    }

    private static void check(List<String> folders) {
        for (String folder : folders) {
            if (FOLDER.matcher(folder).find()) {
                throw new UnsupportedOperationException(
                    "PrestoDB cannot read a transactional (ACID) Hive table; use Trino for " + folder);
            }
        }
    }
}
