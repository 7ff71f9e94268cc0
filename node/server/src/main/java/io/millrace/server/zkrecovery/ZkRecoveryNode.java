package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.database.table.LiveTables;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.identity.ClusterMemory;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a recovery needs of the node that it runs on, for one start of that node.
 *
 * @param session   the node's own, which rescue mode closes
 * @param adopted   present if this start has adopted a tree: the warnings for the operator
 * @param notReady  the reasons
 */
public record ZkRecoveryNode(NodeConfig config, ZooKeeperConfig zooKeeper, Znodes session, WriterFence fence,
        PartStore store, ClusterMemory memory,
        Supplier<Catalog> catalog, LiveTables tables, Replicas replicas, Optional<List<String>> adopted,
        Supplier<List<String>> notReady,
        NodeRestart restart,
        Failpoints failpoints) {

    String name() {
        return fence.node();
    }

    /** A session that skips the connection checks. The caller closes it. */
    Znodes connect() {
        return CuratorZnodes.connect(zooKeeper, Ticker.SYSTEM);
    }

    /** Whether that ZooKeeper has a tree that this node is yet to adopt. */
    boolean isToAdopt(Znodes znodes) {
        return !Adoption.due(znodes, memory, name(), catalog).isEmpty();
    }

    String zooKeeperText() {
        return config.zooKeeper() == null ? "the embedded ZooKeeper of node " + name()
                : FormerZooKeeper.text(zooKeeper);
    }
}
