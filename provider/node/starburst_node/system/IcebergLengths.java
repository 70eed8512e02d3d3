import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.interceptor.*;
import software.amazon.awssdk.http.*;
import software.amazon.awssdk.identity.spi.*;
import software.amazon.awssdk.services.s3.model.*;

/**
 * An interceptor for version 2 of the AWS SDK, on coordinators. Trino caches the content of Iceberg's metadata files,
 * but asks S3 for their lengths in every query. This class repeats S3's answer to the same credentials.
 */
public class IcebergLengths implements ExecutionInterceptor {
    // Each commit writes files with new names.
    private static final Pattern IMMUTABLE =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}(\\.gz)?\\.(metadata\\.json|avro)$");
    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final int MAX_FILES = 10_000;
    private static final ExecutionAttribute<Head> HEAD = new ExecutionAttribute<>("IcebergLength");
    private static final Map<String, Answer> ANSWERS = new ConcurrentHashMap<>();
    private static volatile Instant pausedUntil = Instant.MIN;
    private static HttpServer server;

    private record Answer(Long length, Instant modified, String etag, Instant expires) {}

    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        if (context.request() instanceof HeadObjectRequest request && request.sseCustomerKey() == null
                && IMMUTABLE.matcher(request.key()).find()) {
            var head = new Head();
            attributes.putAttribute(HEAD, head);
            Redirect.install(attributes, head);
        }
    }

    // A catalog's HTTP proxy may refuse the loopback address.
    @Override
    public SdkHttpResponse modifyHttpResponse(Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        var head = attributes.getAttribute(HEAD);
        return Redirect.retryable(context.httpResponse(), head != null && head.answer != null);
    }

    @Override
    public SdkResponse modifyResponse(Context.ModifyResponse context, ExecutionAttributes attributes) {
        if (context.request() instanceof DeleteObjectRequest || context.request() instanceof DeleteObjectsRequest) {
            ANSWERS.clear();
        }
        var head = attributes.getAttribute(HEAD);
        return head == null ? context.response() : head.complete((HeadObjectResponse) context.response());
    }

    /** An interceptor cannot skip the HTTP exchange. So it goes to this server, which answers 200 to everything. */
    private static synchronized int localPort() throws IOException {
        if (server == null) {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
            server.createContext("/", exchange -> {
                // An idle connection would take a place in the client's pool.
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(200, -1);
                exchange.close();
            });
            server.start();
        }
        return server.getAddress().getPort();
    }

    private static final class Head implements Redirect.Call {
        // Null for a catalog with an application ID of its own.
        private String key;
        // Null if this attempt goes to S3.
        private Answer answer;

        @Override
        public Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity) {
            var now = Instant.now();
            boolean isRetryOfLocalAttempt = answer != null;
            if (isRetryOfLocalAttempt) {
                pausedUntil = now.plus(LIFETIME);
            }
            answer = null;
            if (now.isBefore(pausedUntil) || !(identity instanceof AwsCredentialsIdentity credentials)
                    || !(Redirect.isFrom("Trino", request) || Redirect.isFrom(Redirect.PRELOAD, request))) {
                return Optional.empty();
            }
            key = credentials.accessKeyId() + " " + request.getUri();
            var known = ANSWERS.get(key);
            if (known == null || now.isAfter(known.expires())) {
                return Optional.empty();
            }
            try {
                var local = SdkHttpFullRequest.builder().method(SdkHttpMethod.HEAD).protocol("http").host("127.0.0.1")
                        .port(localPort()).encodedPath("/").build();
                answer = known;
                return Optional.of(local);
            } catch (IOException noServer) {
                return Optional.empty();
            }
        }

        HeadObjectResponse complete(HeadObjectResponse response) {
            if (answer != null) {
                return response.toBuilder()
                        .contentLength(answer.length()).lastModified(answer.modified()).eTag(answer.etag()).build();
            }
            if (key != null) {
                if (ANSWERS.size() >= MAX_FILES) {
                    ANSWERS.clear();
                }
                var expires = Instant.now().plus(LIFETIME);
                ANSWERS.put(key, new Answer(response.contentLength(), response.lastModified(), response.eTag(), expires));
            }
            return response;
        }
    }
}
