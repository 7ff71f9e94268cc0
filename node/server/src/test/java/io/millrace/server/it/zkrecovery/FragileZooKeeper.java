package io.millrace.server.it.zkrecovery;

import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.IndexedStatement;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ddl.NodeRemoval;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.server.main.SavedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A ZooKeeper that comes back at the same address with other data. */
public final class FragileZooKeeper implements AutoCloseable {
    private final Path directory;
    private final int port;
    private EmbeddedZooKeeper server;

    public FragileZooKeeper(Path directory) throws IOException {
        this.directory = directory;
        this.server = EmbeddedZooKeeper.start(directory, "127.0.0.1", 0);
        this.port = server.port();
    }

    /** The configuration of a node. A client leaves its session only after the timeout, so that is short. */
    public String keys(String root) {
        return "zookeeper: {root: %s, session_timeout_ms: 4000, node: [{host: 127.0.0.1, port: %d}]}\n".formatted(root,
                port);
    }

    /** Restarts the server with the same data, and returns a copy of it. */
    SavedDirectory save() throws IOException {
        server.close();
        SavedDirectory saved = SavedDirectory.of(directory);
        start();
        return saved;
    }

    void restore(SavedDirectory saved) throws IOException {
        server.close();
        saved.restoreAs(directory);
        start();
    }

    public void empty() throws IOException {
        server.close();
        SavedDirectory.delete(directory);
        start();
    }

    private void start() throws IOException {
        server = EmbeddedZooKeeper.start(directory, "127.0.0.1", port);
    }

    /** Appends a copy of the first DDL statement that creates this table, without the checks of a node. */
    void logAgain(String root, String table) {
        Duration timeout = Duration.ofSeconds(30);
        try (Znodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(server.connectString()).withBasePath(root),
                Ticker.SYSTEM)) {
            DdlLog log = new DdlLog(znodes, WriterFence.open(znodes, Ticker.SYSTEM, "old", "disk", "run", timeout));
            LoggedStatement first = log.read(DdlLog.START, 100)
                    .stream()
                    .map(IndexedStatement::statement)
                    .filter(each -> each.statement().startsWith("CREATE") && each.statement().contains(table + " UUID"))
                    .findFirst()
                    .orElseThrow();
            var _ = log.append(LoggedStatement.of("again", "old", first.statement(), first.attributes()),
                    Deadline.after(Ticker.SYSTEM, timeout));
            new NodeRemoval(znodes).remove("old");
        }
    }

    /** As {@code deleteall} does, in one transaction: no client loses its connection. */
    void deleteAll(String root, String path) {
        try (Znodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(server.connectString()).withBasePath(root),
                Ticker.SYSTEM)) {
            while (znodes.exists(path)) {
                List<ZnodeOp> deletions = new ArrayList<>();
                collect(znodes, path, deletions);
                try {
                    znodes.multi(deletions);
                } catch (ZnodeConflictException changedMeanwhile) {
                    // The next round lists what is there now.
                }
            }
        }
    }

    private static void collect(Znodes znodes, String path, List<ZnodeOp> deletions) {
        znodes.children(path)
                .forEach(child -> collect(znodes, (path.equals("/") ? "" : path) + "/" + child, deletions));
        deletions.add(new ZnodeOp.Delete(path, Znodes.ANY_VERSION));
    }

    @Override
    public void close() {
        server.close();
    }
}
