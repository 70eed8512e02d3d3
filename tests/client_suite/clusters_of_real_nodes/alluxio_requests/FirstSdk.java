import com.amazonaws.AmazonServiceException;
import com.amazonaws.SdkClientException;
import com.amazonaws.auth.AWSStaticCredentialsProvider;
import com.amazonaws.auth.BasicAWSCredentials;
import com.amazonaws.client.builder.AwsClientBuilder.EndpointConfiguration;
import com.amazonaws.services.s3.AmazonS3;
import com.amazonaws.services.s3.AmazonS3Client;
import com.amazonaws.services.s3.model.GetObjectRequest;
import java.io.IOException;
import java.util.Arrays;

public class FirstSdk {
    public static void main(String[] arguments) throws Exception {
        Stubs.run(() -> {
            Stubs.write("com/amazonaws/global/handlers/request.handler2s", AlluxioRoutes.class.getName());
            var s3 = AmazonS3Client.builder().enablePathStyleAccess()
                    .withEndpointConfiguration(new EndpointConfiguration(Stubs.s3, "us-east-1"))
                    .withCredentials(new AWSStaticCredentialsProvider(new BasicAWSCredentials("node", "secret")))
                    .build();
            onlyReadsGoToAlluxio(s3);
            return null;
        });
    }

    private static void onlyReadsGoToAlluxio(AmazonS3 s3) throws Exception {
        read(s3, new GetObjectRequest("bucket", "hot/file"), "alluxio");
        read(s3, new GetObjectRequest("bucket", "hotter/file"), "s3");
        s3.putObject("bucket", "hot/new", "row");
        s3.getObjectMetadata("bucket", "hot/new");
        s3.listObjectsV2("bucket", "hot/");
        Stubs.expect("s3", "s3", "s3");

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

    private static void read(AmazonS3 s3, GetObjectRequest request, String... servers) throws IOException {
        try (var object = s3.getObject(request)) {
            assert Arrays.equals(object.getObjectContent().readAllBytes(), Stubs.DATA);
        }
        Stubs.expect(servers);
    }
}
