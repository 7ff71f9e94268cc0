package io.millrace.database.table.remote;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ShadowRules;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;

import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.remote.FragmentReply.PlacementMark;
import io.millrace.database.table.remote.FragmentReply.Stale;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.PendingSwap;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Takes one snapshot of each table that a fragment reads, when the replica has all its rows (steps 2 and 3). Owned by the fragment's
 * thread.
 */
final class WholeSnapshots implements AutoCloseable {
    private final StorageServices storage;
    private final Supplier<Catalog> catalog;
    private final Supplier<Optional<String>> backlog;
    private final FragmentRequest request;
    private final QueryContext context;
    private final Deadline deadline;
    private final Map<UUID, MergeTreeSource> taken = new HashMap<>();
    private final Map<UUID, PlacementMark> marks = new HashMap<>();
    private final CurrentNames names;

    WholeSnapshots(ShardReads reads, Supplier<Optional<String>> backlog,
            FragmentRequest request, QueryContext context) {
        this.catalog = reads::catalog;
        this.names = reads.currentNames();
        this.backlog = backlog;
        this.storage = reads.storage();
        this.request = request;
        this.context = context;
        this.deadline = Deadline.after(storage.ticker(), request.maxWait());
    }

    Map<UUID, PlacementMark> marks() {
        return Map.copyOf(marks);
    }

    /**
     * The table as it is now, for all later reads.
     *
     * @throws StaleReplicaException unless the request accepts that
     * @throws RetriableException    the replica is new and still being filled, or has ON CLUSTER statements to run
     */
    MergeTreeSource of(MergeTreeSource table) {
        return taken.computeIfAbsent(table.replica().tableId(), _ -> take(table));
    }

    private MergeTreeSource take(MergeTreeSource table) {
        Optional<LogRanges> ranges = LogRanges.in(request.work().parameters());
        if (ranges.isPresent()) {
            return ranges.get().cut(table, storage, context);
        }
        String name = table.definition().fullName();
        if (!await(table.replica().firstFill()::isReadable)) {
            throw new RetriableException("it is still copying table " + name);
        }
        if (isCutOff()) {
            return withoutEndOfLog("has no connection to ZooKeeper", table);
        }
        if (!await(() -> backlog.get().isEmpty())) {
            throw new RetriableException("it " + backlog.get().orElse("had ON CLUSTER statements to run"));
        }
        try {
            return takeBetweenMoves(table);
        } catch (TableGoneException e) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " is gone from ZooKeeper", e);
        } catch (RetriableException e) {
            return withoutEndOfLog("cannot read the log of " + name + " (" + e.getMessage() + ")", table);
        }
    }

    private MergeTreeSource takeBetweenMoves(MergeTreeSource table) {
        TableReplica replica = table.replica();
        if (names.isReplaced(table.definition())) {
            return withoutEndOfLog("has not applied the statement that replaces " + table.definition().fullName(),
                    table);
        }
        while (true) {
            context.checkRunning();
            PlacementMark before = markOf(replica);
            long applied = replica.view().appliedIndex();
            long end = replica.log().hasNothingAbove(applied) ? applied : replica.changes().endOfLog();
            if (end > applied
                    && !await(() -> replica.awaitApplied(end, Deadline.after(storage.ticker(), Duration.ZERO)))) {
                return withoutEndOfLog("is behind in the log of " + table.definition().fullName(), table);
            }
            Optional<Stale> lack = awaitParts(table, end, before.moves() > 0);
            MergeTreeSource fixed = lack.isPresent() ? despite(lack.get(), table) : table.fixed(context);
            try {
                if (markOf(replica).moves() == before.moves()) {
                    marks.put(replica.tableId(), before);
                    return fixed;
                }
            } catch (RuntimeException e) {
                release(fixed);
                throw e;
            }
            release(fixed);
        }
    }

    private PlacementMark markOf(TableReplica replica) {
        return storage.placements()
                .read(replica.tableId())
                .map(found -> new PlacementMark(
                        isReprocessed(replica, found.value()) ? PlacementMark.REPROCESSED : found.version(),
                        found.value().moves()))
                .orElse(PlacementMark.NONE);
    }

    private boolean isReprocessed(TableReplica replica, Placement placement) {
        return hasMovedWithoutKey(placement)
                && storage.context().znodes().exists(replica.path().structure(PendingSwap.STRUCTURE));
    }

    /** Without an enforced key, REPROCESS may put a row into another shard. It counts that as a move. */
    private static boolean hasMovedWithoutKey(Placement placement) {
        return placement.moves() > 0 && !placement.isEnforced();
    }

    /** Empty if all blocks up to this one are here. */
    private Optional<Stale> awaitParts(MergeTreeSource table, long lastBlock, boolean haveRowsMoved) {
        TableReplica replica = table.replica();
        if (replica.showsUpTo(lastBlock)) {
            return Optional.empty();
        }
        await(() -> {
            List<PartRecord> missing = ReplicaCatchUp.missing(replica.storage(), lastBlock);
            return missing.isEmpty() ? !replica.storage().swap().isPending()
                    : !isWorthWaiting(replica, missing);
        });
        String name = table.definition().fullName();
        List<PartRecord> missing = ReplicaCatchUp.missing(replica.storage(), lastBlock);
        if (missing.isEmpty()) {
            return replica.storage().swap().isPending()
                    ? Optional
                            .of(new Stale("still has the rows of " + name + " that a refresh replaces", Long.MAX_VALUE))
                    : Optional.empty();
        }
        long rows = missing.stream().mapToLong(part -> part.fact().rowCount()).sum();
        return Optional.of(new Stale("lacks up to " + rows + " rows of " + name + ", in " + missing.size()
                + " parts from the replicas " + missing.stream().map(PartRecord::origin).distinct().sorted().toList()
                + (haveRowsMoved ? ", and may have rows that have just moved to another shard" : ""),
                rows));
    }

    /** The parts of an overwrite become local together, so one that is overdue holds up the others. */
    private boolean isWorthWaiting(TableReplica replica, List<PartRecord> missing) {
        Set<PartId> overdue = overdue(replica);
        List<PartFact> late = missing.stream()
                .map(PartRecord::fact)
                .filter(part -> overdue.contains(part.partId()))
                .toList();
        return late.size() < missing.size() && late.stream().noneMatch(replica.storage().index()::isOfOverwrite);
    }

    /** The parts that are not worth a wait. Else each query would wait for a part whose only copy is on a dead node. */
    private Set<PartId> overdue(TableReplica replica) {
        long maxDelaySeconds = context.settings().get(QuerySettings.MAX_REPLICA_DELAY_FOR_DISTRIBUTED_QUERIES);
        long nowNs = storage.ticker().nanoTime();
        return storage.replicas()
                .fetches()
                .stream()
                .filter(fetch -> fetch.table().tableId().equals(replica.tableId()))
                .filter(fetch -> replica.changes().isUnavailable(fetch.part().partId(), request.maxWait())
                        || (maxDelaySeconds > 0
                                && Duration.ofNanos(nowNs - fetch.queuedAtNs()).toSeconds() >= maxDelaySeconds))
                .map(fetch -> fetch.part().partId())
                .collect(Collectors.toSet());
    }

    private MergeTreeSource withoutEndOfLog(String why, MergeTreeSource table) {
        if (request.acceptsStale() && ShadowRules.isBeingReprocessed(table.replica().tableId(), catalog.get())) {
            throw mayCountTwice("This node " + why + ", and REPROCESS may have replaced", table);
        }
        return despite(
                new Stale(
                        why + ", so it may lack the latest changes, or have rows that have just moved to another shard",
                        Long.MAX_VALUE),
                table);
    }

    private static UserException mayCountTwice(String cause, MergeTreeSource table) {
        return new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                cause + " some rows of " + table.definition().fullName()
                        + ". Those rows may be in another shard now, and would count twice. Try again later");
    }

    private MergeTreeSource despite(Stale stale, MergeTreeSource table) {
        if (!request.acceptsStale()) {
            throw new StaleReplicaException(stale);
        }
        TableStorage parts = table.replica().storage();
        if ((parts.index().showsOverwrittenRows() || parts.swap().isPending())
                && mayHaveChangedShards(table.replica())) {
            throw mayCountTwice("This node lacks the parts that replace", table);
        }
        context.notice("The answer may be incomplete: node " + storage.nodeName() + " of shard "
                + storage.macros().shard() + " " + stale.reason());
        return table.fixed(context);
    }

    private boolean mayHaveChangedShards(TableReplica replica) {
        return isCutOff() || storage.placements()
                .read(replica.tableId())
                .filter(found -> hasMovedWithoutKey(found.value()))
                .isPresent();
    }

    private boolean isCutOff() {
        return storage.rescue().isOn() || !storage.context().znodes().sessionState().isConnected();
    }

    private boolean await(BooleanSupplier condition) {
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        return retry.await(deadline, condition, context::checkRunning) || condition.getAsBoolean();
    }

    private static void release(MergeTreeSource fixed) {
        fixed.only().ifPresent(PartSnapshot::close);
    }

    @Override
    public void close() {
        taken.values().forEach(WholeSnapshots::release);
    }
}
