package io.trino.filesystem.tracing;

import io.opentelemetry.api.trace.Tracer;
import io.trino.filesystem.FileIterator;
import io.trino.filesystem.Location;
import io.trino.filesystem.TrinoFileSystem;
import io.trino.filesystem.TrinoFileSystemFactory;
import io.trino.spi.connector.ConnectorSession;
import io.trino.spi.security.ConnectorIdentity;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Predicate;

/**
 * Replaces Trino's class of this name, which creates every file system of a connector. Iceberg's DROP and
 * remove_orphan_files would delete everything below a table's location, including other tables. Here they reach only the
 * two folders that Iceberg writes to.
 */
public final class TracingFileSystemFactory implements TrinoFileSystemFactory {
    // The connector that this thread has just created uses this factory. `NestedFolders` takes it from here.
    public static final ThreadLocal<TrinoFileSystemFactory> CREATED = new ThreadLocal<>();
    private final Tracer tracer;
    private final TrinoFileSystemFactory files;

    public TracingFileSystemFactory(Tracer tracer, TrinoFileSystemFactory files) {
        this.tracer = tracer;
        this.files = files;
        CREATED.set(this);
    }

    @Override
    public TrinoFileSystem create(ConnectorIdentity identity) {
        return guarded(new TracingFileSystem(tracer, files.create(identity)));
    }

    @Override
    public TrinoFileSystem create(ConnectorSession session) {
        return guarded(new TracingFileSystem(tracer, files.create(session)));
    }

    private static TrinoFileSystem guarded(TrinoFileSystem files) {
        return proxy(TrinoFileSystem.class, (proxy, method, arguments) -> {
            String name = method.getName();
            if (name.equals("deleteDirectory") && isCalledBy(TracingFileSystemFactory::isIcebergs)) {
                deleteTable(files, (Location) arguments[0]);
                return null;
            }
            if (name.equals("listFiles") && isCalledBy(frame -> isIcebergs(frame) && frame.getMethodName().equals("executeTableExecute"))) {
                return listTable(files, (Location) arguments[0]);
            }
            try {
                return method.invoke(files, arguments);
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            }
        });
    }

    private static void deleteTable(TrinoFileSystem files, Location table) throws IOException {
        files.deleteDirectory(table.appendPath("data"));
        files.deleteDirectory(table.appendPath("metadata"));
        if (!files.listFiles(table).hasNext()) {
            files.deleteDirectory(table);
        }
    }

    /** Other procedures list folders that are not Iceberg tables. */
    private static FileIterator listTable(TrinoFileSystem files, Location table) throws IOException {
        FileIterator metadata = files.listFiles(table.appendPath("metadata"));
        if (!metadata.hasNext()) {
            return files.listFiles(table);
        }
        FileIterator data = files.listFiles(table.appendPath("data"));
        return proxy(FileIterator.class, (proxy, method, arguments) -> {
            FileIterator rest = metadata.hasNext() ? metadata : data;
            return method.getName().equals("hasNext") ? rest.hasNext() : rest.next();
        });
    }

    private static boolean isIcebergs(StackWalker.StackFrame frame) {
        return frame.getClassName().startsWith("io.trino.plugin.iceberg.");
    }

    private static boolean isCalledBy(Predicate<StackWalker.StackFrame> caller) {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(caller));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
