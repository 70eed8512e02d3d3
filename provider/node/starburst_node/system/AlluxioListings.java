import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.interceptor.*;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.*;

/** An interceptor for version 2 of the AWS SDK. It completes Alluxio's listings: see {@link RootMount}. */
public class AlluxioListings implements ExecutionInterceptor {
    private static S3Client client;

    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        if (!listsRootMount(context)) {
            return context.httpRequest();
        }
        return context.httpRequest().toBuilder().putRawQueryParameter("max-keys", RootMount.ALL_KEYS).build();
    }

    @Override
    public SdkResponse modifyResponse(Context.ModifyResponse context, ExecutionAttributes attributes) {
        if (!listsRootMount(context)) {
            return context.response();
        }
        var list = (ListObjectsV2Request) context.request();
        var listing = (ListObjectsV2Response) context.response();
        RootMount.rejectTruncated(Boolean.TRUE.equals(listing.isTruncated()), list.prefix());
        // The original has the credentials for Alluxio.
        var request = ListObjectsV2Request.builder().bucket(list.bucket()).prefix(list.prefix())
                .delimiter(list.delimiter()).startAfter(list.startAfter()).build();
        var entries = RootMount.complete(
                request, entries(List.of(listing)), () -> entries(s3().listObjectsV2Paginator(request)));
        var files = new ArrayList<S3Object>();
        var folders = new ArrayList<CommonPrefix>();
        entries.forEach((key, file) -> {
            if (file == null) {
                folders.add(CommonPrefix.builder().prefix(key).build());
            } else {
                files.add(file);
            }
        });
        return listing.toBuilder().contents(files).commonPrefixes(folders).keyCount(entries.size()).build();
    }

    private static boolean listsRootMount(Context.ModifyHttpRequest context) {
        return context.request() instanceof ListObjectsV2Request list
                && AlluxioReads.isAlluxio(context.httpRequest())
                && ("s3://" + list.bucket() + "/" + list.prefix()).startsWith(RootMount.SETTINGS.getString("root"));
    }

    private static Map<String, S3Object> entries(Iterable<ListObjectsV2Response> pages) {
        var entries = new LinkedHashMap<String, S3Object>();
        for (var page : pages) {
            page.contents().forEach(file -> entries.put(file.key(), file));
            page.commonPrefixes().forEach(folder -> entries.put(folder.prefix(), null));
        }
        return entries;
    }

    private static synchronized S3Client s3() {
        if (client == null) {
            var settings = RootMount.SETTINGS;
            var builder = S3Client.builder().forcePathStyle(true).region(Region.of(settings.getString("region")));
            if (!settings.getString("endpoint").isEmpty()) {
                builder.endpointOverride(URI.create(settings.getString("endpoint")));
            }
            String accessKey = System.getenv().getOrDefault("S3_ACCESS", "");
            if (!accessKey.isEmpty()) {
                var keys = AwsBasicCredentials.create(accessKey, System.getenv("S3_SECRET"));
                builder.credentialsProvider(StaticCredentialsProvider.create(keys));
            }
            // Trino's own choice. Trino 483 also has the SDK's default client, but not all of its libraries.
            client = builder.httpClientBuilder(ApacheHttpClient.builder()).build();
        }
        return client;
    }
}
