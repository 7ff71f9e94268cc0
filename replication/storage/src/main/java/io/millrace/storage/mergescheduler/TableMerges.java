package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Merges and drops of one table on this node. For any thread; a call does its work on the caller's thread.
 *
 * <p>Calls that change parts throw {@link UserException} (ABORTED if merges are stopped or the table closes, TIMEOUT_EXCEEDED,
 * and what the allowance throws), {@link RetriableException} if the change was not made, and
 * {@link UnknownOutcomeException} if it may have been.
 */
public final class TableMerges implements AutoCloseable {
    /** Changes that come within this time cause one check of the table partition. */
    private static final Duration LOOK_DELAY = Duration.ofMillis(100);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STOP_POLL = Duration.ofMillis(5);

    private final MergeContext context;
    private final TableReplica replica;
    private final Supplier<MergeRecipe> recipe;
    private final Consumer<TableMerges> onClose;
    private final MergeClaims claims = new MergeClaims();
    private final MergeRunner runner;
    private final MergeScheduler scheduler;
    private final MergeScheduler coldScheduler;
    private final MutationScheduler mutations;

    TableMerges(MergeContext context, TableReplica replica, Supplier<MergeRecipe> recipe,
            Consumer<TableMerges> onClose) {
        this.context = context;
        this.replica = replica;
        this.recipe = recipe;
        this.onClose = onClose;
        this.runner = new MergeRunner(context, replica, recipe, claims);
        this.scheduler = new MergeScheduler(context, replica, recipe, claims, runner, false);
        this.coldScheduler = new MergeScheduler(context, replica, recipe, claims, runner, true);
        this.mutations = new MutationScheduler(replica,
                new MutationWork(context, replica, recipe, claims, runner, scheduler),
                new MutationPurge(context, replica, claims));
    }

    /**
     * Merges each table partition of the request into one part, in several rounds if needed.
     *
     * @param allowance the statement's: it limits the memory and cancels
     * @return whether there was anything to merge
     */
    public boolean optimize(OptimizeRequest request, Allowance allowance) {
        return new Optimization(context, replica, recipe, claims, runner, request, allowance).run();
    }

    /**
     * Rewrites one part, or merges neighbours, with the table's rule and then {@code extraRule}.
     *
     * @return false if that is not possible now: a part is being merged, is gone, or is not on this and another live replica yet
     */
    public boolean merge(List<PartId> sources, MergeRule extraRule, Allowance allowance) {
        return runner.run(RunningMerge.Reason.REQUESTED, sources, extraRule,
                allowance) == MergeRunner.Outcome.COMMITTED;
    }

    /**
     * Drops the parts that match, also those that are not here. It sees every insert that was committed before the call, and no merge
     * brings the rows back. Many thousands of parts take several log entries. Works while merges are stopped.
     *
     * @param which  may be asked several times about a part
     * @param reason for people who read the log
     * @return the dropped parts
     */
    public List<PartFact> drop(Predicate<PartFact> which, String reason, Duration timeout) {
        return publisher(timeout).drop(which, () -> {}, false, reason);
    }

    /**
     * For TTL, which goes on beside a job.
     *
     * @param confirmation as {@link MergeRecipe#confirm}
     */
    public List<PartFact> drop(Predicate<PartFact> which, Runnable confirmation, String reason, Duration timeout) {
        return publisher(timeout).drop(which, confirmation, true, reason);
    }

    /**
     * Replaces a part with a copy on another disk. Works while merges are stopped. The current {@link Allowance} can cancel it.
     *
     * @param disk     a cold disk; empty for the local one
     * @param onCopied is called often with roughly how many bytes of the part's file are copied; it may wait, or throw to cancel
     * @throws UserException also S3_ERROR and NOT_ENOUGH_SPACE
     */
    public Relocation.Outcome relocate(PartId part, Optional<String> disk, LongConsumer onCopied) {
        return new Relocation(context, replica, claims, runner, disk, onCopied).run(part);
    }

    public TableMutations mutations() {
        return new TableMutations(context, replica, claims);
    }

    /** For a merge that starts now. */
    public MergeRecipe recipe() {
        return recipe.get();
    }

    /** Rewrites the parts that have these skip indexes or projections without them. */
    public void clear(Set<String> indexes, Set<String> projections, Optional<String> partition, Duration maxWait,
            Allowance allowance) {
        new IndexClearing(context, this, replica.storage().index(), indexes, projections, allowance).run(partition,
                maxWait);
    }

    public RepairCommits repairs() {
        return new RepairCommits(this::publisher, runner);
    }

    public PartDrops drops() {
        return new PartDrops(context, replica, this);
    }

    /** As {@link #merge} for one part, by a recipe of the caller's. */
    public boolean rewrite(PartId part, MergeRecipe by, Allowance allowance) {
        return runner.run(RunningMerge.Reason.REQUESTED, List.of(part), by, allowance) == MergeRunner.Outcome.COMMITTED;
    }

    /** Applies all that was committed before this call. Returns the applied log index. */
    public long sync(Duration timeout) {
        publisher(timeout).sync();
        return replica.view().appliedIndex();
    }

    /** Makes the merges and drops of all replicas {@linkplain MergeRecipe#confirm confirm} again before they commit. */
    public void revokeConfirmations(Duration timeout) {
        publisher(timeout).raiseStructureVersions();
    }

    private MergePublisher publisher(Duration timeout) {
        return new MergePublisher(context, replica, timeout, claims::requireWanted);
    }

    /** Whether this replica is the first choice for background work in the table partition. May ask ZooKeeper. */
    public boolean isExecutorOf(String partition) {
        return scheduler.rank(partition) == 0;
    }

    /**
     * For other background work, which the replicas share as they share merges.
     *
     * @param work what the log calls it
     */
    public ExecutorTurn newTurn(String work) {
        return new ExecutorTurn(context, replica, work);
    }

    /** Cancels the running merges and starts no others on this node, until {@link #start}. Other replicas take over. */
    public void stop() {
        claims.setStopped(true);
        awaitIdle();
    }

    public void start() {
        claims.setStopped(false);
        reconsider();
    }

    public boolean isStopped() {
        return !claims.isRunning();
    }

    /** Keeps merges from starting that the job's cursor would not let commit. Empty when the job has ended. */
    public void follow(String job, Optional<JobCursor> cursor) {
        if (claims.follow(job, cursor)) {
            reconsider();
        }
    }

    /** The cursors of incremental views that this node's background merges have last met. Does no I/O. */
    public List<ViewCursor> viewCursors() {
        return claims.views();
    }

    /** Whether a job has still to read the part, as far as this node knows. */
    public boolean isAwaitedByJob(PartFact part) {
        return !claims.jobsAllowDrop(part);
    }

    /** Looks at all table partitions again. Call it when the merge settings have changed. */
    public void reconsider() {
        replica.storage().index().mergeablePartitions().forEach(this::changed);
        changed(TableStorage.MUTATIONS);
    }

    /** The number of active parts in the table partition that has most, without cold ones. Cheap enough to ask before each insert. */
    public int mostPartsInPartition() {
        return replica.storage().index().mostPartsInPartition();
    }

    void changed(String partition) {
        context.load().add(replica.storage().takeInsertedBytes(), context.nowNs());
        if (partition.equals(TableStorage.MUTATIONS)) {
            planMutations(Duration.ZERO);
            return;
        }
        plan(partition, false, LOOK_DELAY);
        if (replica.storage().index().hasColdParts(partition)) {
            plan(partition, true, LOOK_DELAY);
        }
        if (mutations.hasWork()) {
            planMutations(LOOK_DELAY);
        }
    }

    /** Whether it has committed this background merge, which another replica has chosen. */
    boolean mergeOffered(List<PartId> sources, Allowance allowance) {
        return scheduler.mergeOffered(sources, allowance);
    }

    void visit(MergeQueue.Visit visit) {
        if (visit.partition().equals(TableStorage.MUTATIONS)) {
            mutations.visit().ifPresent(this::planMutations);
        } else {
            (visit.isCold() ? coldScheduler : scheduler).visit(visit.partition())
                    .ifPresent(delay -> plan(visit.partition(), visit.isCold(), delay));
        }
    }

    /** Mutations leave one merge thread free, if there are several. The only one must not wait for S3. */
    private void planMutations(Duration delay) {
        plan(TableStorage.MUTATIONS, context.limits().threadCount() == 1 && replica.storage().index().hasColdParts(),
                delay);
    }

    private void plan(String partition, boolean isCold, Duration delay) {
        (isCold ? context.coldMergeQueue() : context.mergeQueue())
                .plan(new MergeQueue.Visit(replica.tableId(), partition, isCold), delay);
    }

    void cancel() {
        claims.close();
    }

    private void awaitIdle() {
        Deadline deadline = context.deadline(STOP_TIMEOUT);
        while (claims.hasClaims()) {
            if (deadline.isPassed() || !deadline.sleep(STOP_POLL)) {
                return; // a merge waits for another server, and sees the cancellation afterwards
            }
        }
    }

    /** Cancels the running merges and waits briefly for them. */
    @Override
    public void close() {
        cancel();
        onClose.accept(this);
        awaitIdle();
    }
}
