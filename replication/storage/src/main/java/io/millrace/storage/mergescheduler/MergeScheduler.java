package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.merge.MergeCandidate;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this replica merges a table partition in the background. It asks ZooKeeper only when the policy wants a merge.
 * A table has one for its cold parts and one for the others, so that neither waits for the other's failures. Used by the merge threads,
 * which may visit one table partition at the same time.
 */
final class MergeScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(MergeScheduler.class);
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final Duration LATER = Duration.ofSeconds(15);
    /** During heavy inserts only small merges run, until a table partition has this many parts. */
    private static final int PATIENT_PARTS = 50;
    private static final long SMALL_BYTES = 1 << 20;
    /** One thread stays free of larger merges, so that new parts do not pile up behind them. */
    private static final long LARGE_BYTES = 64 << 20;
    /** Not at once: a merge that cannot begin would be chosen again and again. */
    private static final Duration NEXT_LOOK = Duration.ofMillis(100);
    /** How long an offered merge waits for sources that are still being fetched, and how long its executor waits for the log. */
    private static final Duration CATCH_UP = Duration.ofSeconds(2);

    private record BackOff(int failureCount, Deadline end) {}

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final Supplier<MergeRecipe> recipe;
    private final MergeClaims claims;
    private final MergeRunner runner;
    private final boolean isCold;
    private final ExecutorTurn turn;
    private final MergeOffers offers;
    /** The sources of the background merges that run here or were offered to others. Guarded by itself. */
    private final Set<PartId> chosen = new HashSet<>();
    private final Map<String, BackOff> backOffs = new ConcurrentHashMap<>();
    /** Sources of failed merges and of those that another replica has just committed, and until when they are left out. */
    private final Map<PartId, Deadline> setAside = new ConcurrentHashMap<>();

    MergeScheduler(MergeContext context, TableReplica replica, Supplier<MergeRecipe> recipe, MergeClaims claims,
            MergeRunner runner, boolean isCold) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.recipe = recipe;
        this.claims = claims;
        this.runner = runner;
        this.isCold = isCold;
        this.turn = new ExecutorTurn(context, replica, isCold ? "merges of cold parts" : "merges");
        this.offers = new MergeOffers(context, replica, turn);
    }

    /** Runs at most one merge. Returns when to visit again; empty if only a change of the parts can bring work. */
    Optional<Duration> visit(String partition) {
        if (!claims.isRunning()) {
            return Optional.empty();
        }
        setAside.values().removeIf(Deadline::isPassed);
        BackOff backOff = backOffs.get(partition);
        if (backOff != null && !backOff.end().isPassed()) {
            return Optional.of(Duration.ofNanos(backOff.end().remainingNs()));
        }
        List<PartRecord> parts = index.inPartition(partition);
        if (ownCount(parts) < 2 && parts.stream().noneMatch(this::isCovered)) {
            backOffs.remove(partition);
            turn.expectNothing(partition);
            turn.giveBack(partition);
            return Optional.empty();
        }
        int failureCount = backOff == null ? 0 : backOff.failureCount();
        try {
            return Optional.of(mergeSome(partition, parts, failureCount));
        } catch (SupersededException e) {
            throw e;
        } catch (RetriableException | UnknownOutcomeException | ConflictException e) {
            LOG.info("Merging partition {} of {} is postponed: {}", partition, replica.path(), e.getMessage());
            return Optional.of(backOff(partition, failureCount + 1, LATER));
        } catch (RuntimeException e) {
            if (!claims.isRunning()) {
                LOG.debug("A merge of {} was cancelled", replica.path(), e);
                return Optional.empty();
            }
            // A failed merge has changed nothing, so even a bug in a rule must not stop ingestion.
            LOG.warn("Merging partition {} of {} failed and will be tried again", partition, replica.path(), e);
            return Optional.of(backOff(partition, failureCount + 1, LONGEST_PAUSE));
        }
    }

    private Duration backOff(String partition, int failureCount, Duration longest) {
        Duration pause = Retry.doubling(SOON, longest).pauseAfter(failureCount - 1L);
        backOffs.put(partition, new BackOff(failureCount, context.deadline(pause)));
        return pause;
    }

    private int ownCount(List<PartRecord> parts) {
        return (int) parts.stream().filter(part -> part.fact().isCold() == isCold).count();
    }

    /** Whether this scheduler could repair the part. A cold part needs no replica, and so no repair. */
    private boolean isCovered(PartRecord part) {
        if (part.state() != PartState.KNOWN || part.fact().isCold()) {
            return false;
        }
        List<PartRecord> cover = index.wholeCover(part.partId());
        return !cover.isEmpty() && cover.stream().anyMatch(each -> each.fact().isCold()) == isCold;
    }

    private boolean isWithinReach(PartFact part) {
        return part.isCold() == isCold
                && part.coldDisk().filter(disk -> context.replicas().store().coldParts().disk(disk).isAway()).isEmpty();
    }

    private Duration mergeSome(String partition, List<PartRecord> parts, int failureCount) {
        if (replica.view().phase() != ReplicaPhase.FOLLOWING || !replica.view().reason().isEmpty()) {
            return SOON;
        }
        if (!claims.views().isEmpty()) {
            runner.readViewCursors();
        }
        List<PartRecord> covered = parts.stream().filter(this::isCovered).toList();
        for (PartRecord part : covered) {
            // Every other try after a failure is left to ordinary merges, so that a repair that cannot succeed does not block them.
            boolean mayRepair = failureCount % 2 == 0 || select(parts, Long.MAX_VALUE, failureCount).isEmpty();
            if (mayRepair && !claims.isClaimed(part.partId())
                    && replica.changes().isUnavailable(part.partId(), context.limits().repairAfter())) {
                LOG.warn("No live replica has part {} of {}; merging its sources again", part.fact().name(),
                        replica.path());
                return run(RunningMerge.Reason.REPAIR, List.of(part.fact()));
            }
        }
        List<PartFact> sources = select(parts, Long.MAX_VALUE, failureCount);
        if (sources.isEmpty()) {
            turn.expectNothing(partition);
            return covered.isEmpty() ? pauseByAge(parts) : SOON;
        }
        sources = within(patientBytes(waitingCount(parts)), sources, parts, failureCount);
        if (sources.isEmpty() || !turn.take(partition, sources)) {
            return SOON;
        }
        long localBytes = localBytes();
        // Another replica has got the parts later, and may not find the table partition settled yet.
        List<NodeInfo> takers = isSettledPartition(sources) ? List.of()
                : offers.takers(sources, sizeBytes(sources) <= localBytes);
        if (takers.isEmpty()) {
            sources = within(localBytes, sources, parts, failureCount);
        }
        if (sources.isEmpty()) {
            return SOON;
        }
        if (!choose(sources)) {
            return Duration.ZERO; // another thread was quicker
        }
        if (!takers.isEmpty()) {
            offer(sources, takers);
            return Duration.ZERO;
        }
        try {
            return mergeOrSetAside(partition, sources, failureCount);
        } finally {
            forget(sources);
        }
    }

    /** The best merge up to this size, given the best of all. */
    private List<PartFact> within(long mostBytes, List<PartFact> best, List<PartRecord> parts, int failureCount) {
        return sizeBytes(best) > mostBytes ? select(parts, mostBytes, failureCount) : best;
    }

    private boolean choose(List<PartFact> sources) {
        List<PartId> ids = sources.stream().map(PartFact::partId).toList();
        synchronized (chosen) {
            return ids.stream().noneMatch(chosen::contains) && chosen.addAll(ids);
        }
    }

    private boolean isChosen(PartId part) {
        synchronized (chosen) {
            return chosen.contains(part);
        }
    }

    private void forget(List<PartFact> sources) {
        synchronized (chosen) {
            sources.forEach(part -> chosen.remove(part.partId()));
        }
    }

    private void revisit(String partition) {
        context.mergeQueue().plan(new MergeQueue.Visit(replica.tableId(), partition, false), NEXT_LOOK);
    }

    private void offer(List<PartFact> sources, List<NodeInfo> takers) {
        offers.offer(sources, takers, isCommitted -> {
            if (isCommitted) {
                sources.forEach(part -> setAside.put(part.partId(), context.deadline(CATCH_UP)));
            }
            forget(sources);
            revisit(sources.getFirst().tablePartition());
        });
    }

    /** Runs a merge that the executor has chosen, if this replica would and can make it. Returns whether it is committed. */
    boolean mergeOffered(List<PartId> ids, Allowance allowance) {
        Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(100));
        if (ids.isEmpty() || !retry.await(context.deadline(CATCH_UP),
                () -> !claims.isRunning() || ids.stream().allMatch(id -> index.describe(id).isPresent()), () -> {})) {
            return false;
        }
        List<VisiblePart> here = ids.stream().flatMap(id -> index.describe(id).stream()).toList();
        List<PartFact> sources = here.stream().map(VisiblePart::fact).toList();
        MergeRecipe current = recipe.get();
        long estimateBytes = MergePolicy.memoryBytes(here);
        if (here.size() < ids.size() || !claims.isRunning()
                || !here.stream().allMatch(part -> isMergeable(part, current))
                || sizeBytes(sources) > Math.min(localBytes(), current.settings().maxResultBytes())
                || estimateBytes > context.limits().totalBytes() || !context.planned().tryReserve(estimateBytes)) {
            return false;
        }
        try {
            return merge(RunningMerge.Reason.BACKGROUND, sources, allowance) == MergeRunner.Outcome.COMMITTED;
        } catch (SupersededException e) {
            context.replicas().faults().fault("merging parts", e);
            return false;
        } catch (RuntimeException e) {
            // The executor tries it too, and deals with a failure that is not this node's.
            LOG.info("An offered merge of {} has failed: {}", replica.path(), e.toString());
            return false;
        } finally {
            context.planned().release(estimateBytes);
        }
    }

    /**
     * Some rows fail every merge: they are too wide, or an expression rejects them. The policy would choose them again and again, until
     * inserts are refused. So each repeated failure leaves the older half of its sources out for a while.
     */
    private Duration mergeOrSetAside(String partition, List<PartFact> sources, int failureCount) {
        List<VisiblePart> here = sources.stream().flatMap(part -> index.describe(part.partId()).stream()).toList();
        long estimateBytes = MergePolicy.memoryBytes(here);
        if (!context.planned().tryReserve(estimateBytes)) {
            return SOON;
        }
        try {
            if (!isCold && sizeBytes(sources) > SMALL_BYTES) {
                revisit(partition); // there may be a merge for another thread
            }
            return run(RunningMerge.Reason.BACKGROUND, sources);
        } catch (UserException e) {
            if (failureCount == 0 || e.code() == ErrorCode.ABORTED || e.code() == ErrorCode.NOT_ENOUGH_SPACE
                    || !isWithinReach(sources.getFirst())) {
                throw e;
            }
            here.forEach(part -> part.stored().mergeNotes().noteRepeatedFailure());
            List<PartFact> older = sources.subList(0, sources.size() / 2);
            older.forEach(part -> setAside.put(part.partId(), context.deadline(LONGEST_PAUSE)));
            LOG.warn("Merging partition {} of {} failed again; parts {} to {} are left out for {} s: {}", partition,
                    replica.path(), older.getFirst().name(), older.getLast().name(), LONGEST_PAUSE.toSeconds(),
                    e.describe());
            return backOff(partition, failureCount + 1, SOON);
        } finally {
            context.planned().release(estimateBytes);
        }
    }

    /** The policy accepts more merges as parts get older, but ever more slowly. */
    private Duration pauseByAge(List<PartRecord> parts) {
        long ageMs = context.replicas().clock().millis()
                - parts.stream().mapToLong(PartRecord::changedAtMs).max().orElseThrow();
        return Duration.ofMillis(Math.clamp(ageMs / 4, SOON.toMillis(), LONGEST_PAUSE.toMillis()));
    }

    /**
     * The parts that wait for a merge. Those that are being merged or are too large for another do not count: they would make a long history
     * or a busy table look crowded, and its merges narrow. Near the limit for inserts all count.
     */
    private int waitingCount(List<PartRecord> parts) {
        MergeSettings settings = recipe.get().settings();
        int all = ownCount(parts);
        return all >= settings.insertLimit() / 2 ? all
                : ownCount(parts.stream()
                        .filter(part -> part.fact().sizeBytes() <= settings.maxResultBytes() / 2
                                && !isChosen(part.partId()))
                        .toList());
    }

    /** The largest merge that is worth its cost now. */
    private long patientBytes(int partCount) {
        boolean isPatient = partCount < PATIENT_PARTS && partCount < recipe.get().settings().insertLimit() / 2;
        return isPatient && context.load().isHeavy(context.nowNs()) ? SMALL_BYTES : Long.MAX_VALUE;
    }

    /** The largest merge that this node has room and a thread for. */
    private long localBytes() {
        long mostBytes = context.roomBytes() / 2; // the other half of the room is for inserts
        long largeCount = context.history()
                .running()
                .stream()
                .filter(merge -> merge.reason() != RunningMerge.Reason.REQUESTED && merge.sourceBytes() > LARGE_BYTES)
                .filter(merge -> merge.sources().getFirst().isCold() == isCold)
                .count();
        return largeCount >= Math.max(1, context.limits().threadCount() - 1) ? Math.min(mostBytes, LARGE_BYTES)
                : mostBytes;
    }

    /** After a failure it prefers a merge that needs less memory. A wide merge is the last choice. */
    private List<PartFact> select(List<PartRecord> parts, long maxResultBytes, int failureCount) {
        MergeRecipe current = recipe.get();
        List<List<VisiblePart>> runs = new ArrayList<>();
        runs.add(new ArrayList<>());
        for (PartRecord part : parts) {
            Optional<VisiblePart> here = index.describe(part.partId());
            if (!runs.getLast().isEmpty() && !mayJoin(runs.getLast().getLast().fact(), part.fact())) {
                runs.add(new ArrayList<>());
            }
            if (here.isPresent() && isMergeable(here.get(), current)) {
                runs.getLast().add(here.get());
            } else if (!runs.getLast().isEmpty()) {
                runs.add(new ArrayList<>());
            }
        }
        int waitingCount = waitingCount(parts);
        long nowMs = context.replicas().clock().millis();
        long lastInsertMs = parts.isEmpty() ? nowMs : parts.getLast().changedAtMs();
        LongFunction<List<VisiblePart>> within = memoryBytes -> new MergePolicy(current.settings(), maxResultBytes,
                memoryBytes)
                .select(runs, MergeCandidate::of, waitingCount, lastInsertMs, nowMs);
        List<VisiblePart> sources = List.of();
        for (int halvings = Math.min(failureCount, 4); halvings >= 0 && sources.isEmpty(); halvings--) {
            sources = within.apply(context.limits().memoryBytes() >> halvings);
        }
        if (sources.isEmpty()) {
            sources = within.apply(context.limits().totalBytes());
        }
        return sources.stream().map(VisiblePart::fact).toList();
    }

    private boolean mayJoin(PartFact first, PartFact second) {
        return first.coldDisk().equals(second.coldDisk()) && claims.jobsAllowMerge(first, second)
                && !claims.crossesViewCursor(first, second);
    }

    private boolean isMergeable(VisiblePart here, MergeRecipe current) {
        PartFact part = here.fact();
        return isWithinReach(part) && !here.stored().mergeNotes().isUnsorted() && claims.isFree(part)
                && !isChosen(part.partId())
                && !runner.waitsForQuorum(part) && !current.settings().prefersNotToMerge(part)
                && !setAside.containsKey(part.partId())
                && !index.mutations().isStuck(part) && part.schemaVersion() <= current.layout().schemaVersion();
    }

    /** How many live replicas come before this one. */
    long rank(String partition) {
        return turn.rank(partition);
    }

    private Duration run(RunningMerge.Reason reason, List<PartFact> sources) {
        String partition = sources.getFirst().tablePartition();
        try (Allowance allowance = new Allowance(context.memory(), context.limits().totalBytes(), 0, false)) {
            switch (merge(reason, sources, allowance)) {
                case COMMITTED -> backOffs.remove(partition);
                case OVERTAKEN -> turn.giveBack(partition);
                case NOT_NOW -> {
                    return SOON;
                }
            }
            return Duration.ZERO;
        }
    }

    private MergeRunner.Outcome merge(RunningMerge.Reason reason, List<PartFact> sources, Allowance allowance) {
        MergeRule extraRule = reason == RunningMerge.Reason.BACKGROUND && isSettledPartition(sources)
                ? recipe.get().settledRule()
                : MergeRule.KEEP_ALL;
        return runner.run(reason, sources.stream().map(PartFact::partId).toList(), extraRule, allowance);
    }

    /** A part that arrives from now on is newer than all sources, so nothing older can be left out. */
    private boolean isSettledPartition(List<PartFact> sources) {
        long ageMs = recipe.get().settings().forceAfterMs();
        long nowMs = context.replicas().clock().millis();
        List<PartRecord> all = index.inPartition(sources.getFirst().tablePartition());
        return ageMs > 0 && all.size() == sources.size()
                && all.stream().allMatch(part -> nowMs - part.changedAtMs() >= ageMs);
    }

    private static long sizeBytes(List<PartFact> parts) {
        return parts.stream().mapToLong(PartFact::sizeBytes).sum();
    }
}
