import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.model.ListObjectsV2Result;
import com.amazonaws.services.s3.model.ObjectListing;
import com.amazonaws.services.s3.model.S3ObjectSummary;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A request handler for version 1 of the AWS SDK. PrestoDB's caches know a file by its time, which S3 gives in whole
 * seconds. So a file that can still be overwritten within its second gets other milliseconds in each listing.
 */
public class YoungFiles extends RequestHandler2 {
    private static final long YOUNG_MILLISECONDS = 3000;
    private static final AtomicInteger LISTINGS = new AtomicInteger();

    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        if (response.getAwsResponse() instanceof ObjectListing) {
            mark(((ObjectListing) response.getAwsResponse()).getObjectSummaries());
        } else if (response.getAwsResponse() instanceof ListObjectsV2Result) {
            mark(((ListObjectsV2Result) response.getAwsResponse()).getObjectSummaries());
        }
    }

    private static void mark(List<S3ObjectSummary> files) {
        int offset = 1 + Math.floorMod(LISTINGS.getAndIncrement(), 999);
        for (S3ObjectSummary file : files) {
            long modified = file.getLastModified().getTime();
            if (System.currentTimeMillis() - modified < YOUNG_MILLISECONDS) {
                file.setLastModified(new Date(modified + offset));
            }
        }
    }
}
