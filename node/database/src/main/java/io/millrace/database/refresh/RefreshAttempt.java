package io.millrace.database.refresh;

import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.system.RoundState;
import io.millrace.database.table.WeakOutputs;
import io.millrace.database.table.distributed.RefreshShare;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.StagedInsert;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaChanges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 2 to 4 of one refresh. One thread runs it; any thread may cancel it or read its counts. */
final class RefreshAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(RefreshAttempt.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long FETCH_TIME_MS = 10_000;

    /** Sends the transaction of step 3 with these operations. Both methods return false if the claim has ended. */
    interface Commit {
        boolean send(boolean hasRunQuery, RoundState round, Supplier<List<ZnodeOp>> ops);

        /** Stores the round's state, but leaves the slot due and the claim in place. */
        boolean sendAndKeepClaim(RoundState round, Supplier<List<ZnodeOp>> ops);
    }

    private final RefreshServices shared;
    private final TableEntry view;
    private final RefreshState last;
    private final Query query;
    private final QueryContext context;
    private final AtomicLong writtenRows = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    RefreshAttempt(RefreshServices shared, TableEntry view, RefreshState last) {
        this.last = last;
        this.shared = shared;
        this.view = view;
        this.query = view.query().orElseThrow();
        this.context = BackgroundInsert.context(StatementSettings.clauseOf(query), shared.services(), view.database(),
                shared.resources());
    }

    void cancel() {
        context.cancel();
    }

    boolean isCancelled() {
        return context.allowance().isCancelled();
    }

    RefreshStatus.Counts counts() {
        return new RefreshStatus.Counts(context.readRows(), context.readBytes(), writtenRows.get(), writtenBytes.get());
    }

    /** Returns whether it was committed. */
    boolean run(Commit commit) {
        try (Allowance allowance = context.allowance()) {
            return allowance.during(() -> refresh(commit));
        } catch (UserException e) {
            // With APPEND it feeds the views of its target.
            throw new ViewErrors(shared.services().server().definers().of(view),
                    shared.catalog().applied().get()).shown(e);
        }
    }

    private boolean refresh(Commit commit) {
        Failpoints failpoints = shared.node().failpoints();
        failpoints.reach(RefreshFailpoints.AFTER_CLAIM);
        if (view.isIncremental()) {
            return shared.rounds()
                    .get()
                    .orElseThrow(() -> new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                            "This node runs without the feature for INCREMENTAL views"))
                    .run(new RoundCall(commit));
        }
        RefreshShare share = RefreshShare.of(view, shared.catalog().applied().get(),
                shared.storage().topologies().current());
        if (share == RefreshShare.NOTHING) {
            return commit.send(false, RoundState.NONE, List::of);
        }
        InsertPlan plan = shared.tables().inserts().planner().planRefresh(view);
        WeakOutputs.requireNone(view, plan.flow().catalog(), context.settings());
        WeakOutputs.requireNone(plan, context.settings());
        TableEntry target = plan.table().entry();
        boolean isSwap = !view.refresh().orElseThrow().isAppend();
        Optional<TableMerges> merges = shared.storage().merging().merges().find(target.uuid());
        try (StagedInsert insert = new StagedInsert(plan, isSwap, BackgroundInsert.options(query, context),
                shared.tables().inserts().shards(), context.allowance())) {
            if (share == RefreshShare.ROWS) {
                BackgroundInsert.read(query, context.as(shared.services().server().definers().of(view)),
                        new CaughtUpTables(shared.tables(), shared.storage()), block -> write(insert, block)); // step 2
            }
            failpoints.reach(RefreshFailpoints.AFTER_QUERY);
            if (isSwap) {
                shared.storage().replicas().find(target.uuid()).ifPresent(this::awaitPeers);
            }
            long lastOldIndex = merges.map(table -> table.sync(TIMEOUT)).orElse(0L);
            if (!send(ops -> commit.send(true, RoundState.NONE, ops), List.of(insert), target)) { // step 3
                return false;
            }
            try {
                failpoints.reach(RefreshFailpoints.AFTER_COMMIT);
                insert.committed(deadline()); // step 4
                if (isSwap) {
                    merges.ifPresent(table -> table.drops()
                            .forgetPartition(Optional.empty(), lastOldIndex, List.of(), TIMEOUT));
                }
                failpoints.reach(RefreshFailpoints.AFTER_APPLY);
            } catch (RetriableException | TableGoneException | UserException e) {
                LOG.info("The refresh of {} is committed, but this node may not show it yet: {}", view.name(),
                        e.getMessage());
            }
            return true;
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "The refresh does not fit in one ZooKeeper transaction. Use fewer partitions in " + target.name(),
                    e);
        }
    }

    private void write(StagedInsert insert, Block rows) {
        insert.write(rows);
        writtenRows.addAndGet(rows.rowCount());
        writtenBytes.addAndGet(rows.sizeBytes());
    }

    /** Steps 3 and 4 for a round of an incremental view. */
    private final class RoundCall implements IncrementalRounds.Call {

        private final Commit commit;
        private final TableEntry result = shared.catalog().applied().get().require(view.target().orElseThrow());

        RoundCall(Commit commit) {
            this.commit = commit;
        }

        @Override
        public TableEntry view() {
            return view;
        }

        @Override
        public QueryContext context() {
            return context;
        }

        @Override
        public RoundState last() {
            return last.round();
        }

        @Override
        public StagedInsert stage(InsertPlan plan, boolean isSwap) {
            WeakOutputs.requireNone(plan, context.settings());
            return new StagedInsert(plan, isSwap, BackgroundInsert.options(query, context),
                    shared.tables().inserts().shards(), context.allowance());
        }

        @Override
        public void write(StagedInsert insert, Block rows) {
            RefreshAttempt.this.write(insert, rows);
        }

        @Override
        public boolean commit(RoundState next, List<StagedInsert> inserts) {
            return commitBy(ops -> commit.send(true, next, ops), inserts);
        }

        @Override
        public boolean commitAndGoOn(RoundState next, List<StagedInsert> inserts) {
            return commitBy(ops -> commit.sendAndKeepClaim(next, ops), inserts);
        }

        private boolean commitBy(Predicate<Supplier<List<ZnodeOp>>> transaction, List<StagedInsert> inserts) {
            shared.node().failpoints().reach(RefreshFailpoints.AFTER_QUERY);
            if (!send(transaction, inserts, result)) {
                return false;
            }
            try {
                shared.node().failpoints().reach(RefreshFailpoints.AFTER_COMMIT);
                inserts.forEach(insert -> insert.committed(deadline()));
            } catch (RetriableException | TableGoneException | UserException e) {
                LOG.info("The round of {} is committed, but this node may not show it yet: {}", view.name(),
                        e.getMessage());
            }
            return true;
        }
    }

    /** If swaps came faster than a replica fetches them, it would show its old rows for ever. */
    private void awaitPeers(TableReplica table) {
        long leftMs = Math.clamp(last.success().endMs() + FETCH_TIME_MS - shared.nowMs(), 0, FETCH_TIME_MS);
        Deadline deadline = Deadline.after(shared.node().ticker(), Duration.ofMillis(leftMs));
        Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(200));
        while (leftMs > 0 && !isFetched(table) && retry.pause(deadline)) {
            context.checkRunning();
        }
    }

    private static boolean isFetched(TableReplica table) {
        List<PartId> parts = table.storage().partSet().stream().map(PartRecord::partId).toList();
        ReplicaChanges changes = table.changes();
        return changes.livePeers().stream().allMatch(peer -> changes.localPartsOf(peer).containsAll(parts));
    }

    private boolean send(Predicate<Supplier<List<ZnodeOp>>> transaction, List<StagedInsert> inserts,
            TableEntry target) {
        return Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(500))
                .call(deadline(), List.of(RetriableException.class), () -> {
                    context.checkRunning();
                    requireTarget(shared.catalog().require(), target);
                    inserts.forEach(StagedInsert::beforeCommit);
                    return transaction.test(() -> {
                        List<ZnodeOp> ops = inserts.stream().flatMap(insert -> insert.ops().stream()).toList();
                        shared.node().failpoints().reach(RefreshFailpoints.BEFORE_COMMIT);
                        return ops;
                    });
                }, (last, _) -> last);
    }

    private void requireTarget(Catalog current, TableEntry target) {
        boolean isSame = current.tables()
                .filter(table -> table.uuid().equals(view.uuid()) && !table.isDetached())
                .flatMap(table -> table.target().flatMap(current::attached).stream())
                .anyMatch(table -> table.uuid().equals(target.uuid()));
        if (!isSame) {
            throw new UserException(ErrorCode.ABORTED,
                    "View " + view.name() + " no longer writes to the table that was " + target.name());
        }
    }

    private Deadline deadline() {
        return Deadline.after(shared.node().ticker(), TIMEOUT);
    }
}
