package io.millrace.backup.load;

import io.millrace.backup.load.LoadMessage.Outcome;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.keyvalue.KeeperPut;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Rows that are ready to be added to the tables that stay, on all shards or none: steps 6 and 7. Owned by the statement's thread. Close it
 * in any case; the logs then decide about the copies.
 */
public final class Addition implements AutoCloseable {
    private final StorageServices storage;
    private final BackupWatch watch;
    private final LoadCalls holders;
    private final Map<UUID, Optional<Placement>> sharded;
    private final List<KeeperPut> keys;
    private final Consumer<Map<String, List<Outcome>>> awaitReplicas;

    /**
     * @param sharded       the tables whose shards have rows of their own, each with the placement that its new rows obey, if any
     * @param awaitReplicas gets what was added, by shard
     */
    Addition(StorageServices storage, BackupWatch watch, LoadCalls holders, Map<UUID, Optional<Placement>> sharded,
            List<KeeperPut> keys, Consumer<Map<String, List<Outcome>>> awaitReplicas) {
        this.storage = storage;
        this.watch = watch;
        this.holders = holders;
        this.sharded = Map.copyOf(sharded);
        this.keys = List.copyOf(keys);
        this.awaitReplicas = awaitReplicas;
    }

    /**
     * The operations that add the rows, for one transaction; none if no table stays. Ask again after a conflict.
     *
     * @throws UserException a participant is gone, so nothing can be added
     */
    public List<ZnodeOp> ops() {
        List<ZnodeOp> ops = new ArrayList<>();
        // First, so that the transaction fails if rows move while the participants look at their parts.
        sharded.forEach((table, obeyed) -> ops.addAll(placementOps(table, obeyed)));
        holders.send(new LoadMessage.Offer());
        for (LoadMessage.TokenGiven holder : holders.answers(LoadMessage.TokenGiven.class).values()) {
            ops.add(holder.fenceToken().check());
            holder.logs().forEach(log -> ops.addAll(log.plan(storage.context().znodes())));
        }
        keys.forEach(put -> ops.addAll(put.plan(false)));
        return ops;
    }

    private List<ZnodeOp> placementOps(UUID table, Optional<Placement> obeyed) {
        Optional<Versioned<Placement>> found = storage.placements()
                .awaitThawed(table, Deadline.after(storage.ticker(), Placements.LONGEST_FREEZE.multipliedBy(2)));
        if (found.isEmpty()) { // checks that there is still none
            return List.of(storage.placements().create(table, Placement.KEYLESS),
                    new ZnodeOp.Delete(Placements.path(table), Znodes.ANY_VERSION));
        }
        Placement now = found.get().value();
        boolean isObeyed = storage.topologies().current().isOneShard()
                || obeyed.filter(other -> RestoredPlacements.areAlike(other, now)).isPresent();
        return List.of(now.isGuarded() && !isObeyed
                ? Placements.write(table, now.withEnforced(false), found.get().version())
                : Placements.check(table, found.get().version()));
    }

    /** After the transaction: waits until the live replicas have the rows. They are restored by now, so a failure is only a notice. */
    public void finish() {
        try {
            holders.send(new LoadMessage.Apply());
            awaitReplicas.accept(holders.outcomes());
        } catch (UserException e) {
            watch.notice("The rows are added, but some replicas may not show them yet. Cause: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        holders.close();
    }
}
