package io.millrace.coordination.embedded;

import io.millrace.coordination.disk.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/**
 * ZooKeeper's files, with the syncs that are needed if all servers lose power at once. ZooKeeper itself syncs only the bytes of its transaction
 * logs. After a power failure it could miss a whole log, or refuse to start because its only snapshot is empty.
 */
public final class DurableSnapLog extends FileTxnSnapLog {
    private static final int LOG_HEADER_BYTES = 16;

    private final Path directory;
    /** Whether the next transaction begins a log file. Only one thread at a time writes the log. */
    private volatile boolean beginsLog = true;
    private volatile boolean hasUnsyncedName;

    public DurableSnapLog(Path root) throws IOException {
        super(root.toFile(), root.toFile());
        directory = getSnapDir().toPath();
        DurableFiles.forceParents(directory);
        deleteTornLogs();
    }

    /** ZooKeeper cannot start with a log that ends within its header. Such a log was never synced, and has no transaction. */
    private void deleteTornLogs() throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "log.*")) {
            for (Path log : logs) {
                if (Files.size(log) < LOG_HEADER_BYTES) {
                    Files.delete(log);
                }
            }
        }
    }

    @Override
    public File save(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, boolean isSynced) throws IOException {
        File snapshot = super.save(tree, sessions, true);
        DurableFiles.force(directory);
        return snapshot;
    }

    @Override
    public void rollLog() throws IOException {
        super.rollLog();
        beginsLog = true;
    }

    /** A follower that is ahead of its leader cuts its log, and then begins a new file. */
    @Override
    public boolean truncateLog(long zxid) {
        beginsLog = true;
        return super.truncateLog(zxid);
    }

    @Override
    public boolean append(Request request) throws IOException {
        boolean isWritten = super.append(request);
        if (isWritten && beginsLog) {
            beginsLog = false;
            hasUnsyncedName = true;
        }
        return isWritten;
    }

    @Override
    public void commit() throws IOException {
        super.commit();
        if (hasUnsyncedName) {
            DurableFiles.force(directory);
            hasUnsyncedName = false;
        }
    }
}
