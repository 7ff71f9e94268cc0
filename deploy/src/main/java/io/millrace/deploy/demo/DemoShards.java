package io.millrace.deploy.demo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The demo's nodes as shards of equal size, the first nodes in the first shard. Each list has an element for each node. Pure. */
record DemoShards(int shardCount, int replicaCount) {

    int nodeCount() {
        return shardCount * replicaCount;
    }

    /** The rows of all shards, taking for each shard the replica that has the most. */
    long total(List<Long> counts) {
        return IntStream.range(0, shardCount).mapToLong(shard -> Collections.max(of(shard, counts))).sum();
    }

    /** The same, with this node's rows for its shard. */
    long totalWith(int node, List<Long> counts) {
        return total(counts) - Collections.max(of(node / replicaCount, counts)) + counts.get(node);
    }

    /**
     * What is wrong with the rows of a cluster that should have ingested all events, in sentences.
     *
     * @param totals what each node counts in the Distributed table
     */
    List<String> faults(List<NodeState> nodes, List<Long> totals, long events) {
        List<String> faults = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).differenceFrom(of(i / replicaCount, nodes).getFirst()).ifPresent(faults::add);
            if (totals.get(i) != events) {
                faults.add(nodes.get(i).name() + " counts " + Screen.number(totals.get(i)) + " rows in all shards, not "
                        + Screen.number(events));
            }
        }
        long stored = total(nodes.stream().map(NodeState::rowCount).toList());
        if (stored != events) {
            faults.add("the shards have " + Screen.number(stored) + " rows, not " + Screen.number(events));
        }
        return faults;
    }

    private <T> List<T> of(int shard, List<T> byNode) {
        return byNode.subList(shard * replicaCount, (shard + 1) * replicaCount);
    }
}
