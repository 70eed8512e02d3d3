import java.net.URI;
import java.time.Instant;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.http.apache.ProxyConfiguration;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

public class Lengths {
    private static final String UUID = "0f8fad5b-d9cb-469f-a165-70867728950e";
    private static final String METADATA = "table/metadata/00001-" + UUID + ".metadata.json";

    public static void main(String[] arguments) throws Exception {
        Stubs.run(() -> {
            Stubs.write("software/amazon/awssdk/global/handlers/execution.interceptors", IcebergLengths.class.getName());
            var s3 = SecondSdk.client(Stubs.s3, "node", "Trino");
            onlyImmutableFilesAreRemembered(s3);
            otherCatalogsAskS3();
            s3.deleteObject(delete -> delete.bucket("bucket").key(METADATA));
            Stubs.expect("s3");
            head(s3, METADATA, "s3");
            aProxyIsTriedOnce();
            return null;
        });
    }

    private static void onlyImmutableFilesAreRemembered(S3Client s3) {
        for (String key : new String[] {METADATA, "table/metadata/snap-1-1-" + UUID + ".avro"}) {
            head(s3, key, "s3");
            head(s3, key);
        }
        for (int count = 0; count < 2; count++) {
            head(s3, "table/metadata/v1.metadata.json", "s3");
            isDenied(s3, "denied/" + METADATA);
        }
    }

    private static void otherCatalogsAskS3() {
        head(SecondSdk.client(Stubs.s3, "node", "starburst-preload"), METADATA);
        head(SecondSdk.client(Stubs.s3, "node", "own"), METADATA, "s3");
        isDenied(SecondSdk.client(Stubs.s3, "other", "Trino"), METADATA);
    }

    /** The stub of S3 is also the proxy. It refuses the unsigned request to the loopback address. */
    private static void aProxyIsTriedOnce() {
        var proxy = ProxyConfiguration.builder().endpoint(URI.create(Stubs.s3)).useSystemPropertyValues(false).build();
        var s3 = SecondSdk.client(Stubs.s3, "node", "Trino", ApacheHttpClient.builder().proxyConfiguration(proxy));
        head(s3, METADATA, "s3", "s3");
        head(s3, METADATA, "s3");
    }

    private static void head(S3Client s3, String key, String... servers) {
        var answer = s3.headObject(head -> head.bucket("bucket").key(key));
        assert answer.contentLength() == Stubs.DATA.length : answer;
        assert answer.lastModified().equals(Instant.parse("2027-01-01T00:00:00Z")) : answer;
        Stubs.expect(servers);
    }

    private static void isDenied(S3Client s3, String key) {
        try {
            s3.headObject(head -> head.bucket("bucket").key(key));
            assert false : "no error";
        } catch (S3Exception error) {
            assert error.statusCode() == 403 : error;
        }
        Stubs.expect("s3");
    }
}
