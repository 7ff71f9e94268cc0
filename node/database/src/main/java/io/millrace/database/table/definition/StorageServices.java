package io.millrace.database.table.definition;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a table with parts needs of the node, to open its replica, write to it and have it merged.
 *
 * @param macros name the shard and the replica that this node is
 * @param hasAllDefinitions false until the tables have the statements that this node missed while it was stopped or cut off
 * @param backlogGuards gives each block a guard that holds it back until the shard has run the ON CLUSTER statements that it has missed
 */
public record StorageServices(Replicas replicas, BlockInserter inserter, MergeServices merging,
        TableRetention retention, Macros macros, PeerCalls calls, Topologies topologies,
        BooleanSupplier hasAllDefinitions, Supplier<CommitGuard> backlogGuards) {
    /** For a node that runs no ON CLUSTER statements. */
    public StorageServices(Replicas replicas, BlockInserter inserter, MergeServices merging, TableRetention retention,
            Macros macros, PeerCalls calls, Topologies topologies, BooleanSupplier hasAllDefinitions) {
        this(replicas, inserter, merging, retention, macros, calls, topologies, hasAllDefinitions,
                () -> CommitGuard.NONE);
    }

    public ReplicaContext context() {
        return inserter.context();
    }

    public CurrentCatalog currentOf(Supplier<Catalog> applied) {
        return new CurrentCatalog(new DdlLog(context().znodes(), context().fence()), context().fence(), applied);
    }

    /** Before a statement sends rows through views. It waits for a minute at most, and leaves the refusal in rescue mode to others. */
    public void awaitDefinitions() {
        Retry retry = Retry.every(Duration.ofMillis(20));
        Deadline deadline = Deadline.after(ticker(), Duration.ofMinutes(1));
        while (!hasAllDefinitions.getAsBoolean() && !rescue().isOn()) {
            if (Allowance.isCurrentOver() || !retry.pause(deadline)) {
                throw new UserException(ErrorCode.TABLE_IS_READ_ONLY, "The rows were not inserted, they may be sent"
                        + " again: this node has no connection to ZooKeeper, or is catching up with DDL statements");
            }
        }
    }

    /** @throws UserException TABLE_IS_READ_ONLY (242) if this node has drained itself, and new rows would be stuck on it */
    public void requireAtWork() {
        context().links().state().insertRefusal().ifPresent(trouble -> {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "The rows were not inserted. Send them to another node: node " + nodeName() + " " + trouble.text());
        });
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
