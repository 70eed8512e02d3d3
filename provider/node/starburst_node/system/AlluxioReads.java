import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import software.amazon.awssdk.core.interceptor.*;
import software.amazon.awssdk.http.*;
import software.amazon.awssdk.identity.spi.Identity;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * An interceptor for version 2 of the AWS SDK. It sends the first attempt to read in a listed folder to Alluxio. Retries
 * and all other requests go to S3. It also guards the bodies that a security mapping requests from Alluxio.
 */
public class AlluxioReads implements ExecutionInterceptor {
    // The SDK's retry quota pays for 100 retries at once. If more reads failed together, queries would fail.
    private static final Semaphore OPEN_ATTEMPTS = new Semaphore(64);
    private static final ExecutionAttribute<Read> READ = new ExecutionAttribute<>("AlluxioRead");

    private static boolean isAlluxio(SdkHttpRequest request) {
        return request.host().equals("127.0.0.1") && request.port() == PreloadedFolders.PORT;
    }

    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        if (context.request() instanceof GetObjectRequest get && get.versionId() == null
                && get.sseCustomerKey() == null && PreloadedFolders.contain(get.bucket(), get.key())) {
            var read = new Read(get);
            attributes.putAttribute(READ, read);
            Redirect.install(attributes, read);
        }
    }

    @Override
    public SdkHttpResponse modifyHttpResponse(Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        return Redirect.retryable(context.httpResponse(), isDiverted(attributes));
    }

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (!isDiverted(attributes) && !isAlluxio(context.httpRequest())) {
            return context.responseBody();
        }
        return context.responseBody().map(body ->
                AbortableInputStream.create(new AlluxioBody(body), AbortableInputStream.create(body)));
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        attributes.getOptionalAttribute(READ).ifPresent(Read::endAttempt);
    }

    @Override
    public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes attributes) {
        attributes.getOptionalAttribute(READ).ifPresent(Read::endAttempt);
    }

    private static boolean isDiverted(ExecutionAttributes attributes) {
        return attributes.getOptionalAttribute(READ).filter(read -> read.isDiverted).isPresent();
    }

    private static final class Read implements Redirect.Call {
        private final GetObjectRequest get;
        private boolean isRetry;
        private boolean isDiverted;

        Read(GetObjectRequest get) {
            this.get = get;
        }

        @Override
        public Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity) {
            if (isDiverted) {
                PreloadedFolders.pause();
            }
            endAttempt();
            isDiverted = !isRetry && Redirect.isFrom(Redirect.PRELOAD, request) && OPEN_ATTEMPTS.tryAcquire();
            isRetry = true;
            if (!isDiverted) {
                return Optional.empty();
            }
            return Optional.of(request.toBuilder().protocol("http").host("127.0.0.1").port(PreloadedFolders.PORT)
                    .encodedPath("/api/v1/s3/" + get.bucket() + "/" + SdkHttpUtils.urlEncodeIgnoreSlashes(get.key()))
                    .clearQueryParameters()
                    // Alluxio takes only the user's name from this header.
                    .putHeader("Authorization", "AWS4-HMAC-SHA256 Credential=presto/")
                    .build());
        }

        void endAttempt() {
            if (isDiverted) {
                OPEN_ATTEMPTS.release();
            }
            isDiverted = false;
        }
    }
}
