package io.millrace.database.table.definition;

import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.tier.StoragePolicies;
import java.util.function.BooleanSupplier;

/**
 * What a table with parts needs of the node, to open its replica, write to it and have it merged.
 *
 * @param macros name the shard and the replica that this node is
 * @param hasAllDefinitions false until the tables have the statements that this node missed while it was stopped or cut off
 */
public record StorageServices(Replicas replicas, BlockInserter inserter, MergeServices merging,
        TableRetention retention, Macros macros, PeerCalls calls, Topologies topologies,
        BooleanSupplier hasAllDefinitions) {

    public ReplicaContext context() {
        return inserter.context();
    }

    public ClusterQueue orders() {
        return new ClusterQueue(context().znodes(), context().fence());
    }

    public StoragePolicies policies() {
        return retention.tiers().policies();
    }

    public Placements placements() {
        return replicas.placements();
    }

    /** True also if the shards are not known, as in rescue mode, where no other shard can be reached. */
    public boolean isOneShard() {
        return topologies.known().map(Topology::isOneShard).orElse(true);
    }

    public String nodeName() {
        return context().fence().node();
    }

    public Ticker ticker() {
        return context().ticker();
    }

    public RescueMode rescue() {
        return context().fence().rescue();
    }
}
