import com.amazonaws.AmazonServiceException;
import com.amazonaws.SdkClientException;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.client.builder.AwsClientBuilder.EndpointConfiguration;
import com.amazonaws.services.s3.AmazonS3;
import com.amazonaws.services.s3.AmazonS3Client;
import com.amazonaws.services.s3.model.GetObjectRequest;
import com.amazonaws.services.s3.model.ListObjectsRequest;
import com.amazonaws.services.s3.model.ListObjectsV2Request;
import com.amazonaws.services.s3.model.S3ObjectSummary;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

public class FirstSdk {
    public static void main(String[] arguments) throws Exception {
        Stubs.run(() -> {
            String handlers = AlluxioRoutes.class.getName() + "\n" + AlluxioListingsV1.class.getName();
            Stubs.write("com/amazonaws/global/handlers/request.handler2s", handlers);
            String mapping = """
                    {"mappings": [{"prefix": "s3://bucket/root/", "endpoint": "%s", "accessKey": "a", "secretKey": "b"}]}
                    """.formatted(Stubs.alluxio);
            System.setProperty("starburst.mapping", Stubs.write("s3.json", mapping).toString());
            var s3 = AmazonS3Client.builder().enablePathStyleAccess()
                    .withEndpointConfiguration(new EndpointConfiguration(Stubs.s3, "us-east-1"))
                    .withCredentials(new AWSStaticCredentialsProvider(new BasicAWSCredentials("node", "secret")))
                    .build();
            inTieredCache(s3);
            belowRootMount(s3);
            return null;
        });
    }

    private static void inTieredCache(AmazonS3 s3) throws Exception {
        read(s3, new GetObjectRequest("bucket", "hot/file"), "alluxio");
        read(s3, new GetObjectRequest("bucket", "hotter/file"), "s3");
        s3.putObject("bucket", "hot/new", "row");
        s3.getObjectMetadata("bucket", "hot/new");
        Stubs.expect("s3", "s3");

        // The engine retries every error that has no status of S3.
        var missing = new GetObjectRequest("bucket", "hot/missing");
        try {
            read(s3, missing);
            assert false : "no error";
        } catch (SdkClientException expected) {
            assert !(expected instanceof AmazonServiceException) : expected;
        }
        read(s3, missing, "alluxio", "s3");
        Stubs.endPause();
        Stubs.failsWithoutWrongBytes(s3.getObject("bucket", "hot/broken").getObjectContent());
        read(s3, new GetObjectRequest("bucket", "hot/broken"), "alluxio", "s3");
    }

    private static void belowRootMount(AmazonS3 s3) {
        Listings.check("first/", (prefix, delimiter) -> {
            var listing = s3.listObjects(new ListObjectsRequest("bucket", "root/" + prefix, null, delimiter, null));
            return entries(listing.getObjectSummaries(), listing.getCommonPrefixes());
        });
        Listings.check("second/", (prefix, delimiter) -> {
            var request = new ListObjectsV2Request().withBucketName("bucket").withPrefix("root/" + prefix);
            var listing = s3.listObjectsV2(request.withDelimiter(delimiter));
            return entries(listing.getObjectSummaries(), listing.getCommonPrefixes());
        });
    }

    private static Stream<String> entries(List<S3ObjectSummary> files, List<String> folders) {
        return Stream.concat(files.stream().map(file -> file.getKey() + file.getSize()), folders.stream());
    }

    private static void read(AmazonS3 s3, GetObjectRequest request, String... servers) throws IOException {
        try (var object = s3.getObject(request)) {
            assert Arrays.equals(object.getObjectContent().readAllBytes(), Stubs.DATA);
        }
        Stubs.expect(servers);
    }
}
