package io.millrace.coordination.shard;

import io.millrace.coordination.member.NodeInfo;
import java.util.List;

/**
 * The nodes that have the same macro {@code shard}.
 *
 * @param name   the macro. Store this, never the number
 * @param number from 1, in the natural order of the names, so it changes when shards come and go; 0 if the shard is emptied
 * @param weight its share of new rows, at least 1
 * @param nodes  stopped ones too, in the natural order of their names
 * @param isSealed whether a rebalance has found this leaving shard empty, and is about to take it out. Its outboxes take no more rows
 */
public record Shard(String name, int number, int weight, ShardState state, List<ShardNode> nodes, boolean isSealed) {
    public static final int DEFAULT_WEIGHT = 1;
    public static final int MAX_WEIGHT = 100;

    public Shard {
        if (weight < 1) {
            throw new IllegalArgumentException("shard=" + name + " weight=" + weight);
        }
        nodes = List.copyOf(nodes);
    }

    /** A shard that is not sealed. */
    public Shard(String name, int number, int weight, ShardState state, List<ShardNode> nodes) {
        this(name, number, weight, state, nodes, false);
    }

    public boolean isEmptied() {
        return number == 0;
    }

    public List<NodeInfo> liveNodes() {
        return nodes.stream().flatMap(node -> node.live().stream()).toList();
    }
}
