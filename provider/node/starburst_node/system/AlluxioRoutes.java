import com.amazonaws.AmazonWebServiceRequest;
import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.SdkClientException;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.handlers.HandlerAfterAttemptContext;
import com.amazonaws.handlers.HandlerContextKey;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.model.GetObjectRequest;
import com.amazonaws.services.s3.model.S3Object;
import com.amazonaws.services.s3.model.S3ObjectInputStream;
import java.net.URI;

/** A request handler for version 1 of the AWS SDK. It sends reads in the listed folders to Alluxio's S3 proxy. */
public class AlluxioRoutes extends RequestHandler2 {
    private static final URI ALLUXIO = URI.create("http://127.0.0.1:" + PreloadedFolders.PORT + "/api/v1/s3");
    private static final HandlerContextKey<Boolean> IS_ROUTED = new HandlerContextKey<>("AlluxioRouted");

    // The SDK chooses the credentials after this call, and the endpoint before the next one.
    @Override
    public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
        if (!(request instanceof GetObjectRequest)) {
            return request;
        }
        var get = (GetObjectRequest) request;
        if (!PreloadedFolders.contain(get.getBucketName(), get.getKey())) {
            return request;
        }
        // The engine may retry with the same request, which must then go to S3.
        var copy = request.clone();
        copy.addHandlerContext(IS_ROUTED, true);
        copy.setRequestCredentialsProvider(new AWSStaticCredentialsProvider(new BasicAWSCredentials("presto", "presto")));
        return copy;
    }

    @Override
    public void beforeRequest(Request<?> request) {
        if (!isRouted(request)) {
            return;
        }
        String bucket = ((GetObjectRequest) request.getOriginalRequest()).getBucketName();
        if (request.getEndpoint().getAuthority().startsWith(bucket + ".")) {
            request.setResourcePath(bucket + "/" + request.getResourcePath());
        }
        request.setEndpoint(ALLUXIO);
    }

    // The SDK's retries would return to Alluxio, and the engine would believe its 403 or 404. It retries other errors.
    @Override
    public void afterAttempt(HandlerAfterAttemptContext attempt) {
        if (attempt.getException() != null && isRouted(attempt.getRequest())) {
            PreloadedFolders.pause();
            throw new SdkClientException("Alluxio did not answer: " + attempt.getException());
        }
    }

    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        if (isRouted(request) && response.getAwsResponse() instanceof S3Object) {
            var object = (S3Object) response.getAwsResponse();
            var body = object.getObjectContent();
            object.setObjectContent(new S3ObjectInputStream(new AlluxioBody(body), body.getHttpRequest()));
        }
    }

    private static boolean isRouted(Request<?> request) {
        return request.getOriginalRequest().getHandlerContext(IS_ROUTED) != null;
    }
}
