import com.facebook.presto.common.RuntimeStats;
import com.facebook.presto.hive.HdfsContext;
import com.facebook.presto.hive.HdfsEnvironment;
import com.facebook.presto.hive.HiveBasicStatistics;
import com.facebook.presto.hive.HiveColumnConverterProvider;
import com.facebook.presto.hive.MetastoreClientConfig;
import com.facebook.presto.hive.authentication.NoHdfsAuthentication;
import com.facebook.presto.hive.metastore.ExtendedHiveMetastore;
import com.facebook.presto.hive.metastore.InMemoryCachingHiveMetastore;
import com.facebook.presto.hive.metastore.MetastoreContext;
import com.facebook.presto.hive.metastore.PartitionStatistics;
import com.facebook.presto.hive.metastore.glue.GlueHiveMetastore;
import com.facebook.presto.hive.metastore.glue.GlueHiveMetastoreConfig;
import com.facebook.presto.iceberg.HiveTableOperations;
import com.facebook.presto.spi.PrestoException;
import com.facebook.presto.spi.WarningCollector;
import com.facebook.presto.spi.security.ConnectorIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.types.Types;

/** Commits with the Iceberg connector of PrestoDB 0.287, without and with the handler. Run it in an empty folder. */
public class Commits {
    // The requests of an insert: four reads, the commit, two reads, and the update of the statistics.
    private static final int COMMIT = 5;
    private static final int STATISTICS = 8;
    @SuppressWarnings("deprecation")
    private static final HdfsContext USER = new HdfsContext(new ConnectorIdentity("user", Optional.empty(), Optional.empty()));
    private static final MetastoreContext CONTEXT = new MetastoreContext("user", "query", Optional.empty(), Optional.empty(),
            Optional.empty(), false, HiveColumnConverterProvider.DEFAULT_COLUMN_CONVERTER_PROVIDER, WarningCollector.NOOP,
            new RuntimeStats());
    private static HdfsEnvironment files;
    private static FakeGlue glue;
    private static ExtendedHiveMetastore tested;
    private static ExtendedHiveMetastore other;
    private static String name;

    public static void main(String[] arguments) {
        try {
            run();
        } catch (Throwable error) {
            error.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static void run() throws Exception {
        Logger.getLogger("").setLevel(Level.SEVERE);
        var hadoop = new Configuration(false);
        hadoop.set("fs.file.impl", RawLocalFileSystem.class.getName());
        files = new HdfsEnvironment((context, uri) -> hadoop, new MetastoreClientConfig(), new NoHdfsAuthentication());
        glue = new FakeGlue();
        tested = metastore("/tested");
        other = metastore("/other");
        // Without the handler, each of the two updates loses the other writer's commit.
        for (int request : List.of(COMMIT, STATISTICS)) {
            raceAt(request);
            expect("mine");
        }

        Path handlers = Path.of("com/amazonaws/global/handlers/request.handler2s");
        Files.createDirectories(handlers.getParent());
        Files.writeString(handlers, GlueCommits.class.getName());
        tested = metastore("/tested");
        for (int request = 1; request <= STATISTICS; request++) {
            raceAt(request);
            expect("mine", "theirs");
        }
        aThrottledCommitIsRepeatedAfterAConflict();
        aCommitThatAlwaysLosesFails();
        aStoredCommitKeepsItsFiles();
        statisticsDoNotOverwriteACommit();
        aCachedTableIsReadAgain();
        viewsAndHiveTablesAreUntouched();
    }

    private static void raceAt(int request) {
        createTable();
        glue.before.put(request, () -> insert(other, "theirs"));
        insert(tested, "mine");
    }

    private static void aThrottledCommitIsRepeatedAfterAConflict() throws Exception {
        createTable();
        glue.faults.put(COMMIT, FakeGlue.Fault.THROTTLED);
        glue.before.put(COMMIT + 1, () -> insert(other, "theirs"));
        insert(tested, "mine");
        expect("mine", "theirs");
    }

    private static void aCommitThatAlwaysLosesFails() throws Exception {
        createTable();
        open(other).updateProperties().set("commit.retry.num-retries", "0").commit();
        glue.before.put(COMMIT, () -> insert(other, "theirs"));
        fails(CommitFailedException.class, () -> insert(tested, "mine"));
        expect("theirs");
    }

    private static void aStoredCommitKeepsItsFiles() throws Exception {
        for (var fault : List.of(FakeGlue.Fault.RESPONSE_LOST, FakeGlue.Fault.ERROR_AFTER_STORING)) {
            createTable();
            glue.faults.put(COMMIT, fault);
            glue.before.put(COMMIT + 1, () -> insert(other, "theirs"));
            fails(CommitStateUnknownException.class, () -> insert(tested, "mine"));
            expect("mine", "theirs");
        }
        for (int request = COMMIT + 1; request <= STATISTICS; request++) {
            createTable();
            glue.faults.put(request, FakeGlue.Fault.DENIED);
            fails(PrestoException.class, () -> insert(tested, "mine"));
            expect("mine");
        }
    }

    private static void statisticsDoNotOverwriteACommit() throws Exception {
        createTable();
        analyze(tested, 1);
        insert(tested, "mine");
        assert tested.getTableStatistics(CONTEXT, "sales", name).getBasicStatistics().getRowCount().getAsLong() == 1;
        glue.reset();
        glue.before.put(3, () -> insert(other, "theirs"));
        fails(PrestoException.class, () -> analyze(tested, 2));
        expect("mine", "theirs");

        // The statistics have changed since the commit, so its second update is sent.
        createTable();
        glue.before.put(COMMIT + 1, () -> analyze(other, 1));
        glue.before.put(STATISTICS, () -> insert(other, "theirs"));
        fails(PrestoException.class, () -> insert(tested, "mine"));
        expect("mine", "theirs");
    }

    private static void aCachedTableIsReadAgain() throws Exception {
        createTable();
        var cached = InMemoryCachingHiveMetastore.memoizeMetastore(tested, false, 100, 100);
        CompletableFuture.runAsync(() -> {
            open(cached).refresh();
            cached.getTableStatistics(CONTEXT, "sales", name);
        }).join();
        insert(other, "theirs");
        insert(cached, "mine");
        expect("mine", "theirs");
    }

    private static void viewsAndHiveTablesAreUntouched() {
        for (var parameters : List.of(Map.of("table_type", "iceberg", "presto_view", "true"), Map.of("EXTERNAL", "TRUE"))) {
            createTable();
            var table = com.facebook.presto.hive.metastore.Table.builder(tested.getTable(CONTEXT, "sales", name).get());
            tested.replaceTable(CONTEXT, "sales", name, table.setParameters(parameters).build(), null);
            tested.updateTableStatistics(CONTEXT, "sales", name, same -> same);
            assert glue.updates.size() == 2 && glue.updates.stream().noneMatch(update -> update.has("VersionId"));
        }
    }

    private static ExtendedHiveMetastore metastore(String path) {
        var config = new GlueHiveMetastoreConfig().setGlueEndpointUrl(glue.url + path).setGlueRegion("us-east-1");
        return new GlueHiveMetastore(files, config.setAwsAccessKey("test").setAwsSecretKey("test"), Runnable::run);
    }

    private static void createTable() {
        name = "orders_" + System.nanoTime();
        String location = "file:" + Path.of(name).toAbsolutePath();
        var schema = new Schema(Types.NestedField.optional(1, "id", Types.LongType.get()));
        var metadata = TableMetadata.newTableMetadata(schema, PartitionSpec.unpartitioned(), location, Map.of());
        new HiveTableOperations(other, CONTEXT, files, USER, "sales", name, "user", location).commit(null, metadata);
        glue.reset();
    }

    private static Table open(ExtendedHiveMetastore metastore) {
        // The connector locks a table's name within the JVM, and the other writer stands for another JVM.
        String database = metastore == other ? "sales_link" : "sales";
        return new BaseTable(new HiveTableOperations(metastore, CONTEXT, files, USER, database, name), name);
    }

    /** Commits as the connector's `finishInsert` does. */
    private static void insert(ExtendedHiveMetastore metastore, String path) {
        var file = DataFiles.builder(PartitionSpec.unpartitioned()).withPath(path).withFormat("parquet");
        var transaction = open(metastore).newTransaction();
        transaction.newFastAppend().appendFile(file.withFileSizeInBytes(1).withRecordCount(1).build()).commit();
        transaction.commitTransaction();
    }

    private static void analyze(ExtendedHiveMetastore metastore, long rows) {
        var statistics = new PartitionStatistics(new HiveBasicStatistics(1, rows, 1, 1), Map.of());
        metastore.updateTableStatistics(CONTEXT, "sales", name, old -> statistics);
    }

    /** Reads the manifests, so it fails if Iceberg has deleted one. */
    private static void expect(String... paths) throws Exception {
        var found = new ArrayList<String>();
        try (var tasks = open(other).newScan().planFiles()) {
            tasks.forEach(task -> found.add(task.file().path().toString()));
        }
        found.sort(null);
        assert glue.before.isEmpty() : "the other writer did not commit at " + glue.before.keySet();
        assert found.equals(List.of(paths)) : found + " after " + glue.requests + " requests";
    }

    private static void fails(Class<? extends RuntimeException> expected, Runnable statement) {
        try {
            statement.run();
        } catch (RuntimeException error) {
            if (expected.isInstance(error)) {
                return;
            }
            throw error;
        }
        throw new AssertionError("expected " + expected.getSimpleName());
    }
}
