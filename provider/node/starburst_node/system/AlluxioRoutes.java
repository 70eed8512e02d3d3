import com.amazonaws.AmazonWebServiceRequest;
import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.SdkClientException;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.handlers.HandlerAfterAttemptContext;
import com.amazonaws.handlers.HandlerContextKey;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.model.CopyObjectRequest;
import com.amazonaws.services.s3.model.DeleteObjectsRequest;
import com.amazonaws.services.s3.model.GetObjectRequest;
import com.amazonaws.services.s3.model.S3Object;
import com.amazonaws.services.s3.model.S3ObjectInputStream;
import com.amazonaws.util.json.Jackson;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;

/**
 * A request handler for version 1 of the AWS SDK. It sends reads of preloaded files, and all requests for the locations
 * in s3.json, to Alluxio's S3 proxy.
 */
public class AlluxioRoutes extends RequestHandler2 {
    static final HandlerContextKey<Boolean> IS_DIRECT = new HandlerContextKey<>("AlluxioBypassed");
    private static final File MAPPING = new File(System.getProperty("starburst.mapping", "/opt/starburst/presto/etc/s3.json"));
    private static final HandlerContextKey<URI> ENDPOINT = new HandlerContextKey<>("AlluxioEndpoint");
    private static final HandlerContextKey<Boolean> IS_PRELOADED = new HandlerContextKey<>("AlluxioPreloaded");
    private static JsonNode mappings;
    private static long readAt;

    // The SDK chooses the credentials after this call, and the endpoint before the next one.
    @Override
    public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
        boolean isForS3 = request.getClass().getName().startsWith("com.amazonaws.services.s3.");
        if (!isForS3 || request.getHandlerContext(IS_DIRECT) != null) {
            return request;
        }
        if (request instanceof GetObjectRequest && PreloadedFolders.contain(bucket(request), key(request))) {
            // The engine may retry with the same request, which must then go to S3.
            var copy = request.clone();
            copy.addHandlerContext(IS_PRELOADED, true);
            route(copy, "http://127.0.0.1:" + PreloadedFolders.PORT + "/api/v1/s3", "presto", "presto");
            return copy;
        }
        String location = "s3://" + bucket(request) + "/" + key(request);
        for (JsonNode mapping : mappings()) {
            if (mapping.has("prefix") && location.startsWith(mapping.get("prefix").asText())) {
                String endpoint = mapping.get("endpoint").asText();
                route(request, endpoint, mapping.get("accessKey").asText(), mapping.get("secretKey").asText());
            }
        }
        return request;
    }

    private static void route(AmazonWebServiceRequest request, String endpoint, String accessKey, String secretKey) {
        request.setRequestCredentialsProvider(new AWSStaticCredentialsProvider(new BasicAWSCredentials(accessKey, secretKey)));
        request.addHandlerContext(ENDPOINT, URI.create(endpoint));
    }

    @Override
    public void beforeRequest(Request<?> request) {
        URI endpoint = request.getOriginalRequest().getHandlerContext(ENDPOINT);
        if (endpoint == null) {
            return;
        }
        String bucket = bucket(request.getOriginalRequest());
        String path = request.getResourcePath() == null ? "" : request.getResourcePath();
        if (request.getEndpoint().getAuthority().startsWith(bucket + ".")) {
            request.setResourcePath(bucket + "/" + path);
        }
        request.setEndpoint(endpoint);
    }

    // The SDK's retries would return to Alluxio, and the engine would believe its 403 or 404. It retries other errors.
    @Override
    public void afterAttempt(HandlerAfterAttemptContext attempt) {
        if (attempt.getException() != null && attempt.getRequest().getOriginalRequest().getHandlerContext(IS_PRELOADED) != null) {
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

    static boolean isRouted(Request<?> request) {
        return request.getOriginalRequest().getHandlerContext(ENDPOINT) != null;
    }

    static boolean isListing(Object request) {
        return request.getClass().getSimpleName().startsWith("ListObjects");
    }

    private static synchronized JsonNode mappings() {
        if (mappings == null || System.nanoTime() - readAt > 1_000_000_000) {
            try {
                mappings = Jackson.getObjectMapper().readTree(MAPPING).get("mappings");
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
            readAt = System.nanoTime();
        }
        return mappings;
    }

    private static String bucket(Object request) {
        return get(request, request instanceof CopyObjectRequest ? "DestinationBucketName" : "BucketName");
    }

    private static String key(Object request) {
        if (request instanceof DeleteObjectsRequest) {
            return ((DeleteObjectsRequest) request).getKeys().stream().map(AlluxioRoutes::key).findFirst().orElse("");
        }
        return get(request, request instanceof CopyObjectRequest ? "DestinationKey" : isListing(request) ? "Prefix" : "Key");
    }

    // The request classes have no common interface.
    private static String get(Object request, String property) {
        try {
            Object value = request.getClass().getMethod("get" + property).invoke(request);
            return value == null ? "" : value.toString();
        } catch (ReflectiveOperationException absent) {
            return "";
        }
    }
}
