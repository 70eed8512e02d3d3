package io.trino.filesystem.cache;

import io.opentelemetry.api.trace.Tracer;
import io.trino.filesystem.TrinoFileSystem;
import io.trino.filesystem.TrinoFileSystemFactory;
import io.trino.filesystem.TrinoInputFile;
import io.trino.filesystem.tracing.TracingFileSystemCache;
import io.trino.spi.security.ConnectorIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Replaces Trino's class of this name, through which every connector reaches its cache on disk or in memory. The
 * connectors' keys have only a file's path, so two buckets would share their files.
 */
public final class CacheFileSystemFactory implements TrinoFileSystemFactory {
    // S3 gives times in whole seconds, and by its own clock.
    private static final Duration MINIMUM_AGE = Duration.ofSeconds(3);
    private final TrinoFileSystemFactory files;
    private final TrinoFileSystemCache cache;
    private final CacheKeyProvider ofConnector;

    public CacheFileSystemFactory(Tracer tracer, TrinoFileSystemFactory files, TrinoFileSystemCache cache, CacheKeyProvider ofConnector) {
        this.files = files;
        this.cache = new TracingFileSystemCache(tracer, cache);
        this.ofConnector = ofConnector;
    }

    @Override
    public TrinoFileSystem create(ConnectorIdentity identity) {
        return new CacheFileSystem(files.create(identity), cache, this::key);
    }

    private Optional<String> key(TrinoInputFile file) throws IOException {
        // Hive's key has the size and the time, so a file that is overwritten within its second would keep it.
        if (ofConnector instanceof DefaultCacheKeyProvider && file.lastModified().plus(MINIMUM_AGE).isAfter(Instant.now())) {
            return Optional.empty();
        }
        // The path stays in front, because the cache in memory forgets a deleted file by that prefix.
        return ofConnector.getCacheKey(file).map(key -> key + " " + file.location());
    }
}
