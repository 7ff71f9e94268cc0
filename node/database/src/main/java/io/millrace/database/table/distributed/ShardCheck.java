package io.millrace.database.table.distributed;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ClusterNodes.ClusterNode;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses what would miss the rows of other shards or nodes, live or stopped. Without ZooKeeper it uses what it saw last. Any thread. */
public final class ShardCheck {
    public static final String TO_EACH_SHARD = ": send the statement to one node of each shard";
    private static final Logger LOG = LoggerFactory.getLogger(ShardCheck.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    private final StorageServices storage;
    private final ClusterNodes cluster;
    private volatile @Nullable Seen seen;

    private record Seen(List<ClusterNode> nodes, Deadline validUntil) {}

    public ShardCheck(StorageServices storage, Supplier<Catalog> catalog) {
        this.storage = storage;
        this.cluster = new ClusterNodes(storage.context().znodes(), storage.macros(), catalog);
    }

    /**
     * For each block and query: it may go by what was seen a moment ago.
     *
     * @throws UserException NOT_IMPLEMENTED (48) when there are several shards
     */
    public void requireOne(String what) {
        Seen last = seen;
        if (last == null || last.validUntil().isPassed() || shardsOf(last.nodes()).size() > 1) {
            requireOneNow(what, "");
        }
    }

    /**
     * @param advice empty, or {@link #TO_EACH_SHARD}
     * @throws UserException NOT_IMPLEMENTED (48) when there are several shards
     */
    public void requireOneNow(String what, String advice) {
        List<ClusterNode> nodes = nodes();
        List<String> shards = shardsOf(nodes);
        if (shards.size() > 1) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    what + " is not supported on a cluster with several shards " + shards + advice + stopped(nodes));
        }
    }

    /** @throws UserException NOT_IMPLEMENTED (48) when there are several nodes */
    public void requireOneNode(String what) {
        List<ClusterNode> nodes = nodes();
        if (nodes.size() > 1) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, what + " is not supported on a cluster of "
                    + nodes.size() + " nodes: send the statement to each node" + stopped(nodes));
        }
    }

    /** The same for a statement that acts on this node alone, if it has ON CLUSTER. */
    public void requireOneNodeFor(@Nullable String cluster, String what) {
        if (cluster != null) {
            requireOneNode(what + " ON CLUSTER");
        }
    }

    /** @throws RetriableException ZooKeeper cannot be asked, and never was */
    public List<ClusterNode> nodes() {
        Seen last = seen;
        if (last != null && !storage.context().znodes().sessionState().isConnected()) {
            return last.nodes();
        }
        try {
            return currentNodes();
        } catch (RetriableException e) {
            if (last == null) {
                throw e;
            }
            LOG.debug("The nodes cannot be listed now: {}", e.getMessage());
            return last.nodes();
        }
    }

    /** @throws RetriableException ZooKeeper cannot be asked */
    public List<ClusterNode> currentNodes() {
        List<ClusterNode> nodes = cluster.list();
        seen = new Seen(nodes, Deadline.after(storage.context().ticker(), MAX_AGE));
        return nodes;
    }

    /** In the order of their names. */
    public static List<String> shardsOf(List<ClusterNode> nodes) {
        return nodes.stream().flatMap(node -> node.shard().stream()).distinct().sorted().toList();
    }

    private static String stopped(List<ClusterNode> nodes) {
        return nodes.stream()
                .filter(node -> node.live().isEmpty())
                .map(node -> ". Node " + node.name() + " is stopped, and counts until SYSTEM DROP REPLICA '"
                        + node.name() + "' removes it for good")
                .collect(Collectors.joining());
    }
}
