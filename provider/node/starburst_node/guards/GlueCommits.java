import com.amazonaws.AmazonServiceException;
import com.amazonaws.AmazonWebServiceRequest;
import com.amazonaws.Request;
import com.amazonaws.Response;
import com.amazonaws.handlers.HandlerAfterAttemptContext;
import com.amazonaws.handlers.HandlerContextKey;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.protocol.json.JsonClientMetadata;
import com.amazonaws.protocol.json.SdkJsonProtocolFactory;
import com.amazonaws.services.glue.model.ConcurrentModificationException;
import com.amazonaws.services.glue.model.GetTableRequest;
import com.amazonaws.services.glue.model.GetTableResult;
import com.amazonaws.services.glue.model.Table;
import com.amazonaws.services.glue.model.UpdateTableRequest;
import com.amazonaws.services.glue.model.transform.GetTableRequestProtocolMarshaller;
import java.util.Map;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;

/**
 * A request handler for version 1 of the AWS SDK. It lets AWS Glue update an Iceberg table only if the table is
 * unchanged since the thread read it. After a CommitFailedException, Iceberg commits again or deletes the commit's
 * files, so that exception is only for a commit that Glue cannot have stored.
 */
public class GlueCommits extends RequestHandler2 {
    private static final String LOCATION = "metadata_location";
    private static final ThreadLocal<Table> LAST_READ = new ThreadLocal<>();
    private static final HandlerContextKey<Boolean> IS_COMMIT = new HandlerContextKey<>("GlueCommit");
    private static final HandlerContextKey<Boolean> IS_REDUNDANT = new HandlerContextKey<>("GlueRedundant");
    private static final HandlerContextKey<Boolean> MAY_BE_STORED = new HandlerContextKey<>("GlueMayBeStored");

    @Override
    public void afterResponse(Request<?> request, Response<?> response) {
        if (response.getAwsResponse() instanceof GetTableResult) {
            LAST_READ.set(((GetTableResult) response.getAwsResponse()).getTable());
        }
    }

    @Override
    public AmazonWebServiceRequest beforeExecution(AmazonWebServiceRequest request) {
        if (!(request instanceof UpdateTableRequest)) {
            return request;
        }
        var update = (UpdateTableRequest) request;
        String name = update.getTableInput().getName();
        Map<String, String> written = update.getTableInput().getParameters();
        // Views have `table_type` too.
        if (written == null || !written.containsKey(LOCATION)) {
            return request;
        }
        Table read = LAST_READ.get();
        boolean isRead = read != null && read.getName().equals(name) && read.getParameters() != null;
        String base = isRead ? read.getParameters().get(LOCATION) : null;
        if (written.get(LOCATION).equals(base)) {
            // An update of the statistics, which always reads the table first.
            update.addHandlerContext(IS_REDUNDANT, written.equals(read.getParameters()));
        } else if (base != null && base.equals(written.get("previous_" + LOCATION))) {
            update.addHandlerContext(IS_COMMIT, true);
        } else {
            // If the table came from the engine's cache, this failure also evicts it.
            throw new CommitFailedException("The table %s may have changed in AWS Glue", name);
        }
        return update.withVersionId(read.getVersionId());
    }

    // PrestoDB 0.287 writes the same statistics again after a commit, and a conflict there would fail a statement that
    // has succeeded. A handler cannot skip a request, so this one becomes a read.
    @Override
    public void beforeRequest(Request<?> request) {
        if (Boolean.TRUE.equals(request.getHandlerContext(IS_REDUNDANT))) {
            var update = (UpdateTableRequest) request.getOriginalRequest();
            var get = new GetTableRequest().withCatalogId(update.getCatalogId()).withDatabaseName(update.getDatabaseName());
            var json = new SdkJsonProtocolFactory(new JsonClientMetadata().withProtocolVersion("1.1"));
            var read = new GetTableRequestProtocolMarshaller(json).marshall(get.withName(update.getTableInput().getName()));
            request.getHeaders().putAll(read.getHeaders());
            request.setContent(read.getContent());
        }
    }

    @Override
    public void afterAttempt(HandlerAfterAttemptContext attempt) {
        Exception error = attempt.getException();
        boolean isRefused = error instanceof AmazonServiceException && ((AmazonServiceException) error).getStatusCode() < 500;
        if (!isRefused && attempt.getRequest().getHandlerContext(IS_COMMIT) != null) {
            attempt.getRequest().addHandlerContext(MAY_BE_STORED, true);
        }
    }

    @Override
    public void afterError(Request<?> request, Response<?> response, Exception error) {
        // The SDK's retry may have conflicted with its own first attempt.
        if (request.getHandlerContext(MAY_BE_STORED) != null) {
            throw new CommitStateUnknownException(error);
        }
        if (request.getHandlerContext(IS_COMMIT) != null && error instanceof ConcurrentModificationException) {
            throw new CommitFailedException(error, "Another writer has changed the table in AWS Glue");
        }
    }
}
