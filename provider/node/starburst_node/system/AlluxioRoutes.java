import com.amazonaws.AmazonWebServiceRequest;
import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.handlers.HandlerContextKey;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.model.CopyObjectRequest;
import com.amazonaws.services.s3.model.DeleteObjectsRequest;
import com.amazonaws.services.s3.model.ObjectListing;
import com.amazonaws.util.SdkHttpUtils;
import com.amazonaws.util.json.Jackson;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.util.stream.Stream;

/** A request handler for version 1 of the AWS SDK. It sends the locations in s3.json to Alluxio's S3 proxy. */
public class AlluxioRoutes extends RequestHandler2 {
    private static final File MAPPING = new File("/opt/starburst/presto/etc/s3.json");
    private static final HandlerContextKey<URI> ENDPOINT = new HandlerContextKey<>("AlluxioEndpoint");
    private static JsonNode mappings;
    private static long readAt;

    // The SDK chooses the credentials after this call, and the endpoint before the next one.
    @Override
    public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
        if (!request.getClass().getName().startsWith("com.amazonaws.services.s3.")) {
            return request;
        }
        String location = "s3://" + bucket(request) + "/" + key(request);
        for (JsonNode mapping : mappings()) {
            if (mapping.has("prefix") && location.startsWith(mapping.get("prefix").asText())) {
                if (isListing(request) && isEmptyInAlluxio(mapping, request)) {
                    break;
                }
                var keys = new BasicAWSCredentials(mapping.get("accessKey").asText(), mapping.get("secretKey").asText());
                request.setRequestCredentialsProvider(new AWSStaticCredentialsProvider(keys));
                request.addHandlerContext(ENDPOINT, URI.create(mapping.get("endpoint").asText()));
            }
        }
        return request;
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

    // Alluxio URL-encodes the keys but not the marker, and the SDK decodes both. The next page would skip files.
    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        boolean isRouted = request.getOriginalRequest().getHandlerContext(ENDPOINT) != null;
        if (isRouted && response.getAwsResponse() instanceof ObjectListing) {
            var listing = (ObjectListing) response.getAwsResponse();
            var keys = listing.getObjectSummaries().stream().map(summary -> summary.getKey());
            Stream.concat(keys, listing.getCommonPrefixes().stream()).max(String::compareTo).ifPresent(listing::setNextMarker);
        }
    }

    // Alluxio lists a folder as empty if S3 fails. So only S3 may report an empty folder.
    private static boolean isEmptyInAlluxio(JsonNode mapping, Object request) {
        String query = "?delimiter=%2F&max-keys=1&prefix=" + SdkHttpUtils.urlEncode(key(request), false);
        try {
            var url = URI.create(mapping.get("endpoint").asText() + "/" + bucket(request) + query).toURL();
            var connection = url.openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(60_000);
            connection.setRequestProperty("Accept", "application/xml");
            connection.setRequestProperty("Authorization", "AWS4-HMAC-SHA256 Credential=presto/");
            try (var body = connection.getInputStream()) {
                String listing = new String(body.readAllBytes(), "UTF-8");
                return !listing.contains("<Contents>") && !listing.contains("<CommonPrefixes>");
            }
        } catch (IOException error) {
            return true;
        }
    }

    private static boolean isListing(Object request) {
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
