import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.client.builder.AwsClientBuilder.EndpointConfiguration;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.services.s3.AmazonS3;
import com.amazonaws.services.s3.AmazonS3ClientBuilder;
import com.amazonaws.services.s3.model.*;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A request handler for version 1 of the AWS SDK. It completes Alluxio's listings: see {@link RootMount}. */
public class AlluxioListingsV1 extends RequestHandler2 {
    private static AmazonS3 client;

    @Override
    public void beforeRequest(Request<?> request) {
        if (AlluxioRoutes.isRouted(request) && AlluxioRoutes.isListing(request.getOriginalRequest())) {
            request.getParameters().remove("max-keys");
            request.addParameter("max-keys", RootMount.ALL_KEYS);
        }
    }

    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        if (AlluxioRoutes.isRouted(request) && response.getAwsResponse() instanceof ObjectListing) {
            var list = (ListObjectsRequest) request.getOriginalRequest();
            var listing = (ObjectListing) response.getAwsResponse();
            RootMount.rejectTruncated(listing.isTruncated(), list.getPrefix());
            var direct = direct(list.getBucketName(), list.getPrefix(), list.getDelimiter(), list.getMarker());
            complete(direct, listing.getObjectSummaries(), listing.getCommonPrefixes());
        } else if (AlluxioRoutes.isRouted(request) && response.getAwsResponse() instanceof ListObjectsV2Result) {
            var list = (ListObjectsV2Request) request.getOriginalRequest();
            var listing = (ListObjectsV2Result) response.getAwsResponse();
            RootMount.rejectTruncated(listing.isTruncated(), list.getPrefix());
            var direct = direct(list.getBucketName(), list.getPrefix(), list.getDelimiter(), list.getStartAfter());
            complete(direct, listing.getObjectSummaries(), listing.getCommonPrefixes());
            listing.setKeyCount(listing.getObjectSummaries().size() + listing.getCommonPrefixes().size());
        }
    }

    private static ListObjectsV2Request direct(String bucket, String prefix, String delimiter, String startAfter) {
        var request = new ListObjectsV2Request().withBucketName(bucket).withPrefix(prefix);
        request.addHandlerContext(AlluxioRoutes.IS_DIRECT, true);
        return request.withDelimiter(delimiter).withStartAfter(startAfter);
    }

    // A handler can change a response only in place.
    private static void complete(ListObjectsV2Request request, List<S3ObjectSummary> files, List<String> folders) {
        var parameters = Arrays.asList(request.getPrefix(), request.getDelimiter(), request.getStartAfter());
        var entries = RootMount.complete(parameters, entries(files, folders), () -> listS3(request));
        files.clear();
        folders.clear();
        entries.forEach((key, file) -> {
            if (file == null) {
                folders.add(key);
            } else {
                files.add(file);
            }
        });
    }

    private static Map<String, S3ObjectSummary> listS3(ListObjectsV2Request request) {
        var entries = new LinkedHashMap<String, S3ObjectSummary>();
        ListObjectsV2Result page;
        do {
            page = s3().listObjectsV2(request);
            entries.putAll(entries(page.getObjectSummaries(), page.getCommonPrefixes()));
            request.setContinuationToken(page.getNextContinuationToken());
        } while (page.isTruncated());
        return entries;
    }

    private static Map<String, S3ObjectSummary> entries(List<S3ObjectSummary> files, List<String> folders) {
        var entries = new LinkedHashMap<String, S3ObjectSummary>();
        files.forEach(file -> entries.put(file.getKey(), file));
        folders.forEach(folder -> entries.put(folder, null));
        return entries;
    }

    private static synchronized AmazonS3 s3() {
        if (client == null) {
            var settings = RootMount.SETTINGS;
            // As for the engine's own client, the SDK derives the region of a custom endpoint.
            String region = settings.getString("endpoint").isEmpty() ? settings.getString("region") : null;
            var endpoint = new EndpointConfiguration(settings.getString("v1-endpoint"), region);
            var builder = AmazonS3ClientBuilder.standard().enablePathStyleAccess().withEndpointConfiguration(endpoint);
            String accessKey = System.getenv().getOrDefault("S3_ACCESS", "");
            if (!accessKey.isEmpty()) {
                var keys = new BasicAWSCredentials(accessKey, System.getenv("S3_SECRET"));
                builder.withCredentials(new AWSStaticCredentialsProvider(keys));
            }
            client = builder.build();
        }
        return client;
    }
}
