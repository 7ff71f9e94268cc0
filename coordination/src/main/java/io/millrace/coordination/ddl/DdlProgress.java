package io.millrace.coordination.ddl;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far each node has applied the log. An entry belongs to a data directory, not to a node name: an emptied directory counts as having
 * applied nothing, whatever its node reported before, and a renamed node counts once. Stateless; for any thread.
 */
public final class DdlProgress {
    private static final String ROOT = "/ddl/applied";
    private static final JsonCodec<Entry> CODEC = JsonCodec.of("ddl-applied", 1, Entry.class);

    private final Znodes znodes;
    private final WriterFence fence;

    /** The node that has applied least. */
    record Slowest(String node, long index) {}

    private record Entry(@Stored("installation") String installationId, long index) {}

    public DdlProgress(Znodes znodes, WriterFence fence) {
        this.znodes = znodes;
        this.fence = fence;
    }

    /**
     * Reports that this node has stored the effect of all statements up to this one, and will never read them again.
     *
     * @throws RetriableException perhaps not written; call again
     */
    public void publish(long index) {
        znodes.ensurePath(ROOT);
        String path = path(fence.node());
        String text = CODEC.text(new Entry(fence.installationId(), index));
        ZnodeOp write = znodes.exists(path)
                ? new ZnodeOp.SetData(path, text, Znodes.ANY_VERSION)
                : new ZnodeOp.Create(path, text, CreateMode.PERSISTENT);
        try {
            fence.writeOnce(List.of(write));
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            throw new RetriableException("perhaps not written: " + path, e);
        }
    }

    /** Whether this data directory has ever published. */
    public boolean isPublished() {
        String path = path(fence.node());
        return znodes.read(path).filter(found -> isOwn(CODEC.parse(found.text(), path))).isPresent();
    }

    private boolean isOwn(Entry entry) {
        return entry.installationId().equals(fence.installationId());
    }

    /** Of all nodes that the cluster knows, stopped ones included. A node without an entry counts as having applied nothing. */
    Slowest slowest() {
        return ofAllNodes().min(Comparator.comparingLong(Slowest::index))
                .orElseThrow(() -> new RetriableException("this node's own fence is not seen yet"));
    }

    /** Returns the names of the nodes, stopped ones included, that have not reported this statement as applied. */
    public Set<String> nodesBefore(long index) {
        return ofAllNodes().filter(node -> node.index() < index).map(Slowest::node).collect(Collectors.toSet());
    }

    private Stream<Slowest> ofAllNodes() {
        // The nodes first: an entry that is read for one of them is no older than the node's last start.
        List<KnownWriter> nodes = KnownWriter.list(znodes);
        Map<String, Long> applied = new HashMap<>();
        znodes.readExisting(znodes.children(ROOT), name -> ROOT + "/" + name).forEach((name, znode) -> {
            Entry entry = CODEC.parse(znode.text(), ROOT + "/" + name);
            applied.merge(entry.installationId(), entry.index(), Math::max);
        });
        return nodes.stream()
                .map(node -> new Slowest(node.node(), applied.getOrDefault(node.installationId(), DdlLog.START)));
    }

    static String path(String node) {
        return ROOT + "/" + ZnodeName.escape(node);
    }
}
