import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.core.interceptor.*;
import software.amazon.awssdk.http.*;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
import software.amazon.awssdk.http.auth.spi.signer.*;
import software.amazon.awssdk.identity.spi.*;

/** Sends single attempts of a call to another server than S3. Only a signer can change a request for one attempt. */
record Redirect<T extends Identity>(AuthScheme<T> scheme, Call call) implements AuthScheme<T>, HttpSigner<T> {
    // Catalogs that may use Alluxio have this s3.application-id.
    static final String PRELOAD = "starburst-preload";

    interface Call {
        /** Returns the request to the other server, or nothing if this attempt goes to S3. */
        Optional<SdkHttpRequest> beginAttempt(SdkHttpRequest request, Identity identity);
    }

    /** For `beforeExecution`, because older SDKs choose the signer right afterwards. */
    static void install(ExecutionAttributes attributes, Call call) {
        attributes.getOptionalAttribute(SdkInternalExecutionAttribute.AUTH_SCHEMES).ifPresent(schemes -> {
            var wrapped = new HashMap<>(schemes);
            wrapped.computeIfPresent("aws.auth#sigv4", (name, scheme) -> new Redirect<>(scheme, call));
            attributes.putAttribute(SdkInternalExecutionAttribute.AUTH_SCHEMES, wrapped);
        });
    }

    /** An interceptor serves all catalogs of a plugin, and tells them apart by their `s3.application-id`. */
    static boolean isFrom(String application, SdkHttpRequest request) {
        return (request.firstMatchingHeader("User-Agent").orElse("") + " ").contains(" app/" + application + " ");
    }

    /** Only S3 may fail a call. So a redirected attempt fails with status 500, which the SDK retries. */
    static SdkHttpResponse retryable(SdkHttpResponse response, boolean isRedirected) {
        return isRedirected && !response.isSuccessful() ? response.toBuilder().statusCode(500).build() : response;
    }

    @Override
    public String schemeId() {
        return scheme.schemeId();
    }

    @Override
    public IdentityProvider<T> identityProvider(IdentityProviders providers) {
        return scheme.identityProvider(providers);
    }

    @Override
    public HttpSigner<T> signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends T> request) {
        return call.beginAttempt(request.request(), request.identity())
                .map(redirected -> SignedRequest.builder().request(redirected).build())
                .orElseGet(() -> scheme.signer().sign(request));
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(AsyncSignRequest<? extends T> request) {
        return scheme.signer().signAsync(request);
    }
}
