package io.millrace.server.zkrecovery;

import io.millrace.coordination.shard.TopologyNode;
import io.millrace.storage.zkrecovery.NewTree;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A plan of the whole recovery, whether from the disks or from another ZooKeeper.
 *
 * @param seats    all nodes of the cluster, by name
 * @param topology its text, if any node has a copy
 * @param tree     for the cluster's next id
 */
record ClusterRecoveryPlan(List<TopologyNode> seats, Optional<String> topology, List<String> lines,
        List<String> warnings, ZkRecoveryPlan.Doubts doubts,
        Function<String, NewTree> tree) {}
