package io.millrace.storage.mergescheduler;

import io.millrace.coordination.commit.ChangeOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.TableChange;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.oncluster.ClusterTask;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits one merge or drop to the table's log. Used once, by one thread. */
final class MergePublisher {
    private static final Logger LOG = LoggerFactory.getLogger(MergePublisher.class);
    private static final Duration POLL = Duration.ofMillis(200);
    /** This limit and the next keep a transaction well below ZooKeeper's limit of 1 MB. */
    private static final int MAX_DROPPED_PARTS = 10_000;
    private static final int MAX_DROPPED_PARTITIONS = 1000;

    /**
     * What a replacement of parts does besides storing their rows anew.
     *
     * @param change what has changed rows beyond the engine's rule. It breaks the cursors of incremental views
     * @param isRequested whether a statement waits for it. It then breaks a view's cursor that is in its way, where a background merge gives up
     */
    record Effect(boolean hasMutations, Optional<ViewCursor.Cause> change, boolean isRequested) {
        static final Effect NONE = new Effect(false, Optional.empty(), false);
    }

    /** A part that is made again changes no row if it has the content of the lost one. */
    static Optional<ViewCursor.Cause> changeByRepair(PartFact lost, Optional<PartFact> made) {
        return made.filter(part -> part.contentChecksum().equals(lost.contentChecksum())).isPresent() ? Optional.empty()
                : Optional.of(ViewCursor.Cause.REPAIR);
    }

    /** The failpoints of a replacement. */
    record Stops(String afterWrite, String afterCheck, String afterCommit, String afterApply) {
        static final Stops OF_A_MERGE = new Stops(MergeFailpoints.AFTER_WRITE, MergeFailpoints.AFTER_CHECK,
                MergeFailpoints.AFTER_COMMIT, MergeFailpoints.AFTER_APPLY);
    }

    private final MergeContext context;
    private final TableReplica replica;
    private final Duration timeout;
    private final Deadline deadline;
    private final Runnable checkpoint;
    /** Whether an entry was sent that is not known to be refused. */
    private boolean mayBeLogged;

    /** @param checkpoint throws to cancel */
    MergePublisher(MergeContext context, TableReplica replica, Duration timeout, Runnable checkpoint) {
        this.context = context;
        this.replica = replica;
        this.timeout = timeout;
        this.deadline = context.deadline(timeout);
        this.checkpoint = checkpoint;
    }

    /**
     * Steps 2 to 4 of a merge. Takes ownership of the prepared result, whatever happens.
     *
     * @throws SourcesGoneException nothing was committed
     */
    void replace(String token, List<PartFact> sources, Optional<PartFact> result, Effect effect,
            Runnable confirmation) {
        replace(token, sources, result, effect, confirmation, Stops.OF_A_MERGE);
    }

    void replace(String token, List<PartFact> sources, Optional<PartFact> result, Effect effect,
            Runnable confirmation, Stops stops) {
        String partition = sources.getFirst().tablePartition();
        List<PartId> prepared = ids(result.stream().toList());
        LogEntry entry = result.isPresent()
                ? new LogEntry.PartsReplaced(token, replica.replica(), ids(sources), result.get())
                : new LogEntry.PartsDropped(token, replica.replica(), ids(sources), "a merge left no rows");
        long logIndex;
        try {
            context.reach(stops.afterWrite());
            logIndex = repeat(() -> {
                Map<String, Integer> versions = catchUp(
                        effect.hasMutations() ? List.of(partition, TableStorage.MUTATIONS) : List.of(partition)); // step 2
                requireNeighbours(replica.storage().index(), sources);
                Versioned<LogHead> head = headAllowing(marks -> mayReplace(marks, sources, result),
                        SourcesGoneException::new);
                List<ZnodeOp> ofHead = opsOf(head, afterReplacing(head.value(), sources, effect));
                confirmation.run();
                context.reach(stops.afterCheck());
                return append(entry, versions, ofHead); // step 3
            });
        } catch (RuntimeException | Error e) {
            if (mayBeLogged) {
                replica.changes().settleLater(prepared);
            } else {
                replica.changes().discard(prepared);
            }
            throw e;
        }
        replica.changes().logged(logIndex, prepared);
        context.reach(stops.afterCommit());
        awaitVisible(logIndex); // step 4
        context.reach(stops.afterApply());
    }

    /** A job finds its place in a copy with the same rows too, such as the result of a repair. */
    private static boolean mayReplace(JobMarks jobs, List<PartFact> sources, Optional<PartFact> result) {
        PartFact first = sources.getFirst();
        return jobs.allowsMerge(first.minBlock(), sources.getLast().maxBlock())
                || (sources.size() == 1 && jobs.allowsRepair(first.minBlock())
                        && result.filter(copy -> copy.contentChecksum().equals(first.contentChecksum())).isPresent());
    }

    private static LogHead afterReplacing(LogHead head, List<PartFact> sources, Effect effect) {
        if (effect.change().isPresent()) {
            return head.withViewsBrokenBy(effect.change().get());
        }
        Predicate<ViewCursor> isCrossed = cursor -> sources.size() > 1
                && cursor.isCrossedBy(sources.getFirst().minBlock(), sources.getLast().maxBlock());
        if (!effect.isRequested() && head.views().stream().anyMatch(isCrossed)) {
            throw new SourcesGoneException();
        }
        return head.withViews(head.views()
                .stream()
                .map(cursor -> isCrossed.test(cursor) ? cursor.brokenBy(ViewCursor.Cause.OPTIMIZE)
                        : cursor)
                .toList());
    }

    /** The operations that give the head its next value, and that fail if it has changed since it was read. */
    private List<ZnodeOp> opsOf(Versioned<LogHead> head, LogHead next) {
        return next.equals(head.value()) ? List.of(new ZnodeOp.Check(replica.path().log(), head.version()))
                : LogHead.replace(replica.path(), head, next);
    }

    /** The operations for an entry that changes rows. They break the cursors of views, and fail if the marks of jobs change after they have allowed it. */
    private List<ZnodeOp> opsOfChange(ViewCursor.Cause change, Predicate<JobMarks> allows,
            Supplier<RuntimeException> refusal) {
        Versioned<LogHead> head = headAllowing(allows, refusal);
        return opsOf(head, head.value().withViewsBrokenBy(change));
    }

    private Versioned<LogHead> headAllowing(Predicate<JobMarks> allows, Supplier<RuntimeException> refusal) {
        Versioned<LogHead> head = new Tables(context.replicas().znodes()).head(replica.path())
                .orElseThrow(() -> new TableGoneException(replica.path()));
        if (!allows.test(head.value().jobs())) {
            throw refusal.get();
        }
        return head;
    }

    /** @throws SourcesGoneException unless the sources are exactly the parts of the set in their block range */
    static void requireNeighbours(PartIndex index, List<PartFact> sources) {
        PartFact first = sources.getFirst();
        List<PartRecord> found = index.between(first.tablePartition(), first.minBlock(),
                sources.getLast().maxBlock() + 1);
        if (!found.stream().map(PartRecord::partId).toList().equals(ids(sources))) {
            throw new SourcesGoneException();
        }
    }

    /**
     * Returns the dropped parts.
     *
     * @param isByRule a job's copies of the rows go by the same rule, as by TTL
     */
    List<PartFact> drop(Predicate<PartFact> which, Runnable confirmation, boolean isByRule, String reason) {
        context.reach(MergeFailpoints.BEFORE_CHOICE);
        sync();
        List<PartFact> dropped = new ArrayList<>();
        List<PartFact> matching = replica.storage().partSet().stream().map(PartRecord::fact).filter(which).toList();
        for (List<String> partitions : partitionsOf(matching).stream()
                .gather(Gatherers.windowFixed(MAX_DROPPED_PARTITIONS))
                .toList()) {
            List<PartFact> some;
            do {
                some = repeat(() -> tryDrop(partitions, which, confirmation, isByRule, reason));
                dropped.addAll(some);
                context.reach(MergeFailpoints.AFTER_DROP);
            } while (some.size() == MAX_DROPPED_PARTS);
        }
        return dropped;
    }

    private Optional<List<PartFact>> tryDrop(List<String> partitions, Predicate<PartFact> which, Runnable confirmation,
            boolean isByRule,
            String reason) {
        Map<String, Integer> versions = catchUp(partitions); // step 1
        List<PartFact> parts = replica.storage()
                .partSet()
                .stream()
                .map(PartRecord::fact)
                .filter(part -> versions.containsKey(part.tablePartition()))
                .filter(which)
                .limit(MAX_DROPPED_PARTS)
                .toList();
        checkpoint.run(); // a closed table looks empty
        if (parts.isEmpty()) {
            return Optional.of(parts);
        }
        List<ZnodeOp> ofHead = opsOfChange(isByRule ? ViewCursor.Cause.EXPIRY : ViewCursor.Cause.DROP,
                marks -> isByRule ? parts.stream().allMatch(part -> marks.allowsDrop(part.maxBlock()))
                        : marks.cursors().isEmpty(),
                () -> new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                        "The parts are not dropped, because a job uses the table; see system.jobs"));
        confirmation.run();
        context.reach(MergeFailpoints.AFTER_CHOICE);
        String token = "drop-" + context.replicas().partIds().get();
        Optional<Long> logIndex = append(new LogEntry.PartsDropped(token, replica.replica(), ids(parts), reason),
                versions, Stream.concat(ClusterTask.marks().stream(), ofHead.stream()).toList()); // step 2
        logIndex.ifPresent(this::awaitVisible);
        return logIndex.map(_ -> parts);
    }

    /** Logs the event, if any. Between the decision and the entry, no mutation is submitted, killed or applied by a merge. */
    OptionalLong decide(Supplier<Optional<MutationEvent>> decision) {
        OptionalLong logIndex = repeat(() -> {
            Map<String, Integer> versions = catchUp(List.of(TableStorage.MUTATIONS));
            Optional<MutationEvent> event = decision.get();
            return event.isEmpty() ? Optional.of(OptionalLong.empty())
                    : append(entryOf(event.get()), versions,
                            event.get() instanceof MutationEvent.Submitted ? opsOfSubmission()
                                    : opsOfChange(ViewCursor.Cause.MUTATION, _ -> true, IllegalStateException::new))
                            .map(OptionalLong::of);
        });
        logIndex.ifPresent(ClusterTask::logged);
        logIndex.ifPresent(this::awaitVisible);
        return logIndex;
    }

    /** A job has no way to change the rows that it has read. */
    private List<ZnodeOp> opsOfSubmission() {
        List<ZnodeOp> ofHead = opsOfChange(ViewCursor.Cause.MUTATION, marks -> marks.cursors().isEmpty(),
                () -> new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                        "The mutation is not submitted, because a job uses the table; see system.jobs"));
        return Stream.concat(ClusterTask.marks().stream(), ofHead.stream()).toList();
    }

    /** Logs an event that is true whatever other replicas do meanwhile. */
    void report(MutationEvent event) {
        awaitVisible(repeat(() -> append(entryOf(event), Map.of())));
    }

    private LogEntry entryOf(MutationEvent event) {
        return new LogEntry.MutationChanged("mutation-" + context.replicas().partIds().get(), replica.replica(), event);
    }

    void declareLost(PartFact missing, PartId lost, String reason, Runnable confirmation) {
        LogEntry entry = new LogEntry.PartLost("lost-" + context.replicas().partIds().get(), replica.replica(), lost,
                reason);
        awaitVisible(repeat(() -> {
            Map<String, Integer> versions = catchUp(List.of(missing.tablePartition()));
            requireNeighbours(replica.storage().index(), List.of(missing));
            if (replica.storage().index().describe(missing.partId()).isPresent()) {
                throw new SourcesGoneException();
            }
            List<ZnodeOp> ofHead = opsOfChange(ViewCursor.Cause.LOSS, marks -> marks.allowsRepair(missing.minBlock()),
                    SourcesGoneException::new);
            confirmation.run();
            return append(entry, versions, ofHead);
        }));
    }

    void raiseStructureVersions() {
        repeat(() -> Optional.of(new Tables(context.replicas().znodes()).raiseStructureVersions(replica.path())));
    }

    /** Applies all that was committed before this call, also if this node's ZooKeeper server lags. */
    void sync() {
        repeat(() -> Optional.of(context.replicas().fence().readSettled(() -> {
            try {
                context.replicas().fence().writeOnce(List.of()); // reads after a write see all earlier writes
            } catch (UnknownOutcomeException e) {
                throw new RetriableException("the connection to ZooKeeper was lost", e);
            }
            return catchUp(List.of());
        })));
    }

    /** Reads the structure versions and applies every entry that they count. One session ensures that the log is not older. */
    private Map<String, Integer> catchUp(List<String> partitions) {
        if (replica.view().phase() != ReplicaPhase.FOLLOWING) {
            throw new RetriableException("the replica of " + replica.path() + " is " + replica.view().phase());
        }
        Tables tables = new Tables(context.replicas().znodes());
        Map<String, Integer> versions = new HashMap<>();
        long end = context.replicas().fence().readSettled(() -> {
            partitions
                    .forEach(partition -> versions.put(partition, tables.structureVersion(replica.path(), partition)));
            return replica.changes().endOfLog();
        });
        while (replica.view().appliedIndex() < end) {
            checkpoint.run();
            Deadline poll = context.deadline(POLL);
            if (!replica.awaitApplied(end, poll) && (deadline.isPassed() || !poll.isPassed())) {
                throw new RetriableException("the replica of " + replica.path() + " has applied the log up to "
                        + replica.view().appliedIndex() + " of " + end);
            }
        }
        return versions;
    }

    /** The entry's log index; empty if a structure version has moved. */
    private Optional<Long> append(LogEntry entry, Map<String, Integer> versions) {
        return append(entry, versions, List.of());
    }

    private Optional<Long> append(LogEntry entry, Map<String, Integer> versions, List<ZnodeOp> alongside) {
        checkpoint.run();
        Committer committer = context.replicas().committer();
        ChangeOutcome outcome;
        mayBeLogged = true;
        try {
            outcome = committer
                    .append(new TableChange(replica.position(), entry, versions, OptionalInt.empty(), List.of(),
                            alongside));
        } finally {
            committer.forget(entry.token());
        }
        mayBeLogged = outcome instanceof ChangeOutcome.Appended;
        return switch (outcome) {
            case ChangeOutcome.Appended appended -> Optional.of(appended.logIndex());
            case ChangeOutcome.StructureMoved _,ChangeOutcome.SchemaMoved _ -> Optional.empty();
            case ChangeOutcome.TableGone _ -> throw new TableGoneException(replica.path());
        };
    }

    /** Repeats an attempt that returns empty or fails transiently, until the deadline. */
    private <T> T repeat(Supplier<Optional<T>> attempt) {
        Retry retry = Retry.doubling(Duration.ofMillis(5), POLL);
        while (true) {
            checkpoint.run();
            RetriableException failure;
            try {
                Optional<T> done = attempt.get();
                if (done.isPresent()) {
                    return done.get();
                }
                failure = new RetriableException("other merges or drops keep changing the parts of " + replica.path());
            } catch (RetriableException e) {
                failure = e;
            } catch (SupersededException e) {
                throw e;
            } catch (ConflictException e) {
                throw new UserException(ErrorCode.ABORTED, "The table was dropped: " + e.getMessage(), e);
            }
            if (!retry.pause(deadline)) {
                throw failure;
            }
        }
    }

    private void awaitVisible(long logIndex) {
        if (!replica.awaitApplied(logIndex, context.deadline(timeout))) {
            LOG.info("Entry {} of {} is committed, but not applied here yet", logIndex, replica.path());
        }
    }

    private static List<PartId> ids(List<PartFact> parts) {
        return parts.stream().map(PartFact::partId).toList();
    }

    private static List<String> partitionsOf(List<PartFact> parts) {
        return parts.stream().map(PartFact::tablePartition).distinct().toList();
    }
}
