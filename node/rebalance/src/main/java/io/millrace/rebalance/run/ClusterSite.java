package io.millrace.rebalance.run;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.ShardRemains;
import io.millrace.database.table.distributed.TablePlacements;
import io.millrace.rebalance.move.MoveRequest;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.rebalance.run.Rebalance.RemovedShard;
import io.millrace.rebalance.run.RebalanceMessages.Survey;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The real cluster. For any thread. */
final class ClusterSite implements RebalanceSite {
    /** Whole parts move in commits of about this size, so that a stop loses little. */
    private static final long PARTS_PER_MOVE_BYTES = 4L << 30;
    private static final long EVERYTHING_BYTES = Long.MAX_VALUE / 4;
    /** A view adds parts until its source has left too, which may come later in the plan. So the next plan gets the rest. */
    private static final int MOST_EMPTYING_MOVES = 20;

    private final TableServices services;
    private final Supplier<Catalog> catalog;
    private final StorageServices storage;
    private final WorkCalls calls;

    ClusterSite(TableServices services, Supplier<Catalog> catalog) {
        this.services = services;
        this.catalog = catalog;
        this.storage = services.storage();
        this.calls = new WorkCalls(storage.calls());
    }

    @Override
    public ZnodeOp checkOfCatalog() {
        // A shard would look empty if all its rows were of tables that this node does not know yet.
        CurrentCatalog current = storage.currentOf(catalog);
        return current.log()
                .endsAt(current.require().ddlIndex())
                .orElseThrow(() -> new RetriableException("the DDL log has just got another statement"));
    }

    @Override
    public RebalancePlan plan(List<UUID> only, MoveWatch watch) {
        return plan(only, storage.topologies().fresh().shards(), shard -> shard.state() == ShardState.LEAVING, watch);
    }

    RebalancePlan plan(List<UUID> only, List<Shard> shards, Predicate<Shard> isLeaving, MoveWatch watch) {
        return new ClusterSurvey(services, catalog.get(), shards, isLeaving, calls, watch).plan(only);
    }

    @Override
    public long take(RebalanceStep step, MoveWatch watch) {
        switch (step.kind()) {
            case PLACE -> place(step);
            case REASSIGN -> reassign(step, watch);
            case ENFORCE -> enforce(step.table(), watch);
            case SLOTS, STRAYS -> {
                if (step.kind() == RebalanceStep.Kind.STRAYS) {
                    endEnforcement(step.table());
                }
                return move(step, new MoveRequest.Slots(Set.copyOf(step.slots())), watch);
            }
            case PARTS, ALL_PARTS -> {
                return moveParts(step, watch);
            }
        }
        return 0;
    }

    private void place(RebalanceStep step) {
        Catalog now = catalog.get();
        TableEntry table = tableOf(step, now);
        MoveRules rules = new MoveRules(now, services.contexts());
        Versioned<Placement> found = new TablePlacements(storage, now).ensure(table,
                rules.namedKeyOf(table).orElseThrow(ClusterSite::changed));
        Placement named = rules.withNamedKey(table, found.value());
        if (!named.equals(found.value())) {
            write(step.table(), found, named);
        }
    }

    private static TableEntry tableOf(RebalanceStep step, Catalog now) {
        return now.byUuid(step.table()).orElseThrow(ClusterSite::changed);
    }

    private static RetriableException changed() {
        return new RetriableException("the table has changed since the plan was made");
    }

    private Versioned<Placement> placementOf(UUID table) {
        return storage.placements()
                .awaitThawed(table, Deadline.after(storage.ticker(), Placements.LONGEST_FREEZE.multipliedBy(2)))
                .filter(placement -> placement.value().hasKey())
                .orElseThrow(ClusterSite::changed);
    }

    private Versioned<Placement> write(UUID table, Versioned<Placement> before, Placement after) {
        storage.context().fence().writeOnce(List.of(Placements.write(table, after, before.version())));
        return new Versioned<>(after, before.version() + 1);
    }

    /** A mover takes an enforced placement to mean that there are no strays. */
    private void endEnforcement(UUID table) {
        Versioned<Placement> found = placementOf(table);
        if (found.value().isEnforced()) {
            write(table, found, found.value().withEnforced(false));
        }
    }

    /** The freeze keeps rows from arriving between the check and the write. */
    private void reassign(RebalanceStep step, MoveWatch watch) {
        Versioned<Placement> before = placementOf(step.table());
        if (!before.value().slotsOf(step.from()).containsAll(step.slots())) {
            throw changed();
        }
        Versioned<Placement> frozen = write(step.table(), before, before.value().frozen(storage.nodeName()));
        try {
            if (tableOf(step, catalog.get()).kind() != TableKind.NULL) {
                storage.topologies()
                        .fresh()
                        .find(step.from())
                        .ifPresent(source -> requireEmpty(source, step.table(), watch));
            }
        } catch (RuntimeException e) {
            var _ = storage.placements().thaw(step.table(), frozen);
            throw e;
        }
        write(step.table(), frozen, before.value().withSlots(step.slots(), step.to()));
    }

    private void requireEmpty(Shard shard, UUID table, MoveWatch watch) {
        TableShare share = calls.ask(shard, new RebalanceMessages.SurveyTables(List.of(table)), Survey.class, watch)
                .shares()
                .get(table);
        if (share == null || share.rowCount() > 0) {
            throw changed();
        }
    }

    /** Step 4. A write against the placement either commits before the trial and is counted, or ends the trial. */
    private void enforce(UUID table, MoveWatch watch) {
        Versioned<Placement> found = placementOf(table);
        if (found.value().isEnforced()) {
            return;
        }
        Versioned<Placement> trial = found.value().isOnTrial() ? found : write(table, found, found.value().onTrial());
        ClusterSurvey.countSlots(calls, storage.topologies().fresh().shards(), table, trial.value(), watch)
                .forEach((shard, counts) -> {
                    if (counts.isMutating()) {
                        throw new RetriableException(
                                "shard " + shard + " has an unfinished mutation; see system.mutations there");
                    }
                    if (counts.rowsBySlot()
                            .keySet()
                            .stream()
                            .anyMatch(slot -> !trial.value().shardOf(slot).equals(shard))) {
                        throw new RetriableException("shard " + shard + " has got rows of other shards meanwhile");
                    }
                });
        write(table, trial, trial.value().withEnforced(true));
    }

    private long moveParts(RebalanceStep step, MoveWatch watch) {
        boolean isAll = step.kind() == RebalanceStep.Kind.ALL_PARTS;
        long movedBytes = 0;
        // A move takes a limited number of parts, so even a small step may need several.
        long enoughBytes = Math.max(1, step.sizeBytes() - (isAll ? 0 : step.sizeBytes() / 10));
        for (int moves = 0; movedBytes < enoughBytes && (!isAll || moves < MOST_EMPTYING_MOVES); moves++) {
            long leftBytes = step.sizeBytes() - movedBytes;
            long bytes = leftBytes > 2 * PARTS_PER_MOVE_BYTES
                    ? move(step, new MoveRequest.WholeParts(PARTS_PER_MOVE_BYTES), watch)
                    : 0;
            if (bytes == 0) {
                bytes = move(step, new MoveRequest.WholeParts(isAll ? EVERYTHING_BYTES : leftBytes), watch);
            }
            if (bytes == 0) {
                break;
            }
            movedBytes += bytes;
        }
        if (isAll && movedBytes == 0) {
            throw new RetriableException("no part of shard " + step.from() + " could move");
        }
        return movedBytes;
    }

    private long move(RebalanceStep step, MoveRequest.Rows rows, MoveWatch watch) {
        RebalanceMessages.Move move = new RebalanceMessages.Move(new MoveRequest(step.table(), step.to(), rows));
        return calls.ask(shard(step.from()), move, RebalanceMessages.Moved.class, watch).sizeBytes();
    }

    private Shard shard(String name) {
        return storage.topologies()
                .current()
                .find(name)
                .orElseThrow(() -> new RetriableException("shard " + name + " is gone"));
    }

    /** A node that is not listed may only be cut off from ZooKeeper, and come back with a commit. */
    @Override
    public void seal(String name, MoveWatch watch) {
        List<NodeInfo> nodes = shard(name).nodes()
                .stream()
                .map(node -> node.live()
                        .orElseThrow(
                                () -> new RetriableException("node " + node.name() + " of the leaving shard " + name
                                        + " is stopped. Start it, or remove it with SYSTEM DROP REPLICA '" + node.name()
                                        + "'")))
                .toList();
        storage.topologies().seal(name);
        calls.askEach(nodes, new RebalanceMessages.Seal(), RebalanceMessages.Sealed.class, watch);
    }

    @Override
    public RemovedShard remove(String name, ZnodeOp... conditions) {
        Shard shard = shard(name);
        Catalog now = catalog.get();
        ShardRemains remains = new ShardRemains(storage.context().znodes(), storage.placements(), storage.macros(), now,
                name);
        // A dropped table is closed, so its rows cannot move. UNDROP would bring it back without them.
        ShardRemains.named(now.dropped()
                .stream()
                .map(DroppedTable::table)
                .filter(table -> table.kind() == TableKind.MERGE_TREE && ShardPaths.isSharded(table)
                        && remains.mayHaveRowsOf(table)))
                .ifPresent(tables -> {
                    throw new RetriableException("shard " + name + " has rows of the dropped " + tables
                            + ", which UNDROP can bring back for some minutes. To skip the wait, UNDROP it and drop it with SYNC");
                });
        storage.topologies()
                .current()
                .shards()
                .stream()
                .filter(heir -> heir.state() == ShardState.ACTIVE && !heir.name().equals(name))
                .findFirst()
                .ifPresent(heir -> remains.giveBlockHashesTo(heir, storage.context()::newUuid));
        storage.topologies().remove(name, conditions);
        return new RemovedShard(name, shard.nodes().stream().map(ShardNode::name).toList());
    }
}
