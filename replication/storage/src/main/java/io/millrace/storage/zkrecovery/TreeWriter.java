package io.millrace.storage.zkrecovery;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces all that is below a root. Each transaction checks the version of {@code /cluster/id}, so of two writers only the later one gets
 * on, and a request of an earlier one that arrives late does nothing. After any failure a new writer begins again. Owned by one thread.
 */
public final class TreeWriter {
    /** Leaves room for a long root in each path. */
    private static final int BATCH_BYTES = 250_000;
    private static final int CLEAR_ATTEMPTS = 20;

    private final Znodes znodes;
    private final int version;

    private TreeWriter(Znodes znodes, int version) {
        this.znodes = znodes;
        this.version = version;
    }

    /**
     * From now on no node begins to use the tree.
     *
     * @param seen what the decision to replace the tree is based on
     * @throws ConflictException that has changed
     */
    public static TreeWriter claim(Znodes znodes, Optional<Versioned<ClusterRoot>> seen, ClusterRoot mark) {
        znodes.ensurePath("/cluster");
        try {
            znodes.multi(List.of(seen
                    .<ZnodeOp> map(root -> new ZnodeOp.SetData(ClusterRoot.PATH, mark.encode(), root.version()))
                    .orElseGet(
                            () -> new ZnodeOp.Create(ClusterRoot.PATH, mark.encode(), ZnodeOp.CreateMode.PERSISTENT))));
        } catch (ZnodeConflictException e) {
            throw overtaken(e);
        }
        return new TreeWriter(znodes, seen.map(root -> root.version() + 1).orElse(0));
    }

    /** Deletes ephemeral znodes too: a ZooKeeper that was restored has those of sessions that are long over. */
    public void clear() {
        for (int attempt = 1;; attempt++) {
            List<String> paths = new ArrayList<>();
            SavedTree.walk(znodes, (path, _) -> paths.add(path));
            paths.removeAll(NewTree.KEPT);
            try {
                send(paths.reversed().stream().map(path -> List.of(new ZnodeOp.Delete(path, Znodes.ANY_VERSION))));
                return;
            } catch (ZnodeConflictException e) {
                // Usually a session has ended, and taken its znodes along.
                if (attempt == CLEAR_ATTEMPTS) {
                    throw new ConflictException("somebody keeps changing " + e.path() + " in ZooKeeper", e);
                }
            }
        }
    }

    public void write(NewTree tree) {
        send(tree.ops());
    }

    /** From now on nodes use the tree. */
    public void finish(String clusterId) {
        send(Stream
                .of(List.of(new ZnodeOp.SetData(ClusterRoot.PATH, new ClusterRoot.Live(clusterId).encode(), version))));
    }

    private void send(Stream<List<ZnodeOp>> groups) {
        Batch batch = new Batch();
        groups.forEachOrdered(batch::add);
        batch.flush();
    }

    private final class Batch {
        private final List<ZnodeOp> ops = new ArrayList<>();
        private long sizeBytes;

        void add(List<ZnodeOp> group) {
            long groupBytes = group.stream().mapToLong(ZnodeOp::sizeBytes).sum();
            if (sizeBytes + groupBytes > BATCH_BYTES) {
                flush();
            }
            ops.addAll(group);
            sizeBytes += groupBytes;
        }

        void flush() {
            ops.addFirst(new ZnodeOp.Check(ClusterRoot.PATH, version));
            try {
                znodes.multi(List.copyOf(ops));
            } catch (ZnodeConflictException e) {
                throw e.opIndex() == 0 ? overtaken(e) : e;
            }
            ops.clear();
            sizeBytes = 0;
        }
    }

    private static ConflictException overtaken(ZnodeConflictException cause) {
        return new ConflictException(
                "another recovery, or a node that has started, has written " + ClusterRoot.PATH + " meanwhile", cause);
    }
}
