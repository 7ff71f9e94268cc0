package io.millrace.rebalance.run;

import java.util.List;

/**
 * What a rebalance would do from here.
 *
 * @param steps those of one table follow each other, and must be taken in this order
 * @param waits what has to end by itself before the rebalance can end
 */
public record RebalancePlan(List<RebalanceStep> steps, List<RefusedTable> refusals, List<String> waits,
        List<ShardChange> shards) {
    /** @param isNeeded whether it has any row or slot now */
    public record ShardChange(String name, int weight, boolean isLeaving, boolean isNeeded, long beforeBytes,
            long afterBytes,
            long freeBytes) {}

    public RebalancePlan {
        steps = List.copyOf(steps);
        refusals = List.copyOf(refusals);
        waits = List.copyOf(waits);
        shards = List.copyOf(shards);
    }

    /** The leaving shards that have nothing left. */
    List<String> removable() {
        return shards.stream().filter(shard -> shard.isLeaving() && !shard.isNeeded()).map(ShardChange::name).toList();
    }
}
