package io.millrace.database.system;

import io.millrace.coordination.shard.Topology;
import java.util.List;

/** The warning for a node that runs, or was started anew, in a shard that no longer takes rows. */
public final class EmptiedShardWarning {
    private static final String FORMAT = "This node's shard {} was emptied by a rebalance, and takes no rows. Stop its nodes and"
            + " remove them with SYSTEM DROP REPLICA, or use the shard again with `millrace admin rebalance start --keep {}`";

    private EmptiedShardWarning() {}

    public static List<ShardWarning> of(Topology topology) {
        return topology.isOwnEmptied() ? List.of(ShardWarning.of(FORMAT, topology.ownShard(), topology.ownShard()))
                : List.of();
    }
}
