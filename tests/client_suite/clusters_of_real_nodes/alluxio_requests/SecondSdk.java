import java.net.URI;
import java.util.Arrays;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

public class SecondSdk {
    public static void main(String[] arguments) throws Exception {
        Stubs.run(() -> {
            Stubs.write("software/amazon/awssdk/global/handlers/execution.interceptors", AlluxioReads.class.getName());
            onlyReadsGoToAlluxio(client(Stubs.s3, "node", "starburst-preload"));
            withSecurityMapping(client(Stubs.alluxio, "presto", "Trino"));
            return null;
        });
    }

    private static void onlyReadsGoToAlluxio(S3Client s3) throws Exception {
        // More reads than may be open at once.
        for (int count = 0; count < 70; count++) {
            read(s3, "hot/a b+c", "alluxio");
        }
        read(s3, "hotter/file", "s3");
        read(client(Stubs.s3, "node", "Trino"), "hot/file", "s3");
        s3.putObject(put -> put.bucket("bucket").key("hot/new"), RequestBody.fromString("row"));
        s3.headObject(head -> head.bucket("bucket").key("hot/new"));
        s3.listObjectsV2(list -> list.bucket("bucket").prefix("hot/"));
        Stubs.expect("s3", "s3", "s3");

        read(s3, "hot/missing", "alluxio", "s3");
        read(s3, "hot/file", "s3");
        Stubs.endPause();
        Stubs.failsWithoutWrongBytes(s3.getObject(get -> get.bucket("bucket").key("hot/broken")));
        read(s3, "hot/broken", "alluxio", "s3");
        Stubs.endPause();
        read(s3, "hot/broken", "alluxio", "s3");
    }

    private static void withSecurityMapping(S3Client alluxio) {
        Stubs.failsWithoutWrongBytes(alluxio.getObject(get -> get.bucket("bucket").key("broken")));
        Stubs.expect("alluxio");
    }

    private static void read(S3Client s3, String key, String... servers) {
        assert Arrays.equals(s3.getObjectAsBytes(get -> get.bucket("bucket").key(key)).asByteArray(), Stubs.DATA);
        Stubs.expect(servers);
    }

    static S3Client client(String endpoint, String key, String application) {
        return client(endpoint, key, application, ApacheHttpClient.builder());
    }

    static S3Client client(String endpoint, String key, String application, ApacheHttpClient.Builder http) {
        return S3Client.builder().endpointOverride(URI.create(endpoint)).forcePathStyle(true).region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key, "secret")))
                .httpClientBuilder(http)
                .overrideConfiguration(settings -> settings.appId(application))
                .build();
    }
}
