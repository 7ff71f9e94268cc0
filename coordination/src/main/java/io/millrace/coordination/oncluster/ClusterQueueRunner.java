package io.millrace.coordination.oncluster;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeOp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the ON CLUSTER statements of this node's shard: steps 2 to 5. The thread {@code orders} repeats {@link #step}, and each statement's
 * follow-up work has a thread of its own. The public methods are for any thread.
 */
public final class ClusterQueueRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterQueueRunner.class);
    private static final Duration BUSY = Duration.ofMillis(100);
    /** The queue is also polled, because a watch may be lost. */
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration IDLE_IN_ONE_SHARD = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    /** Tries after a transient failure. Those during which ZooKeeper was unreachable do not count. */
    private static final int MAX_TRIES = 3;
    /** Five minutes for a statement that the shard has missed: its tables are still opening, and no client is waiting to resend it. */
    private static final int MAX_BACKLOG_TRIES = 300;
    private static final int MAX_MESSAGE_CHARS = 2000;
    private static final String NOT_LOOKED = "was stopped or cut off from ZooKeeper, and has not looked for ON CLUSTER"
            + " statements since";
    /** No znode has this version, and it is not the one that matches all. */
    private static final int NEVER_SETTLED = -2;

    private final ClusterQueue orders;
    private final String shard;
    private final Topologies topologies;

    private final Threads threads;
    private final Failpoints failpoints;
    private final FaultHandler faults;
    private final Loop loop;

    /** Counts the times that ZooKeeper was unreachable. Initiators do not wait for a shard without a session. */
    private final AtomicLong absences = new AtomicLong();
    /** Failed tries, by statement number. */
    private final Map<Long, Integer> failures = new ConcurrentHashMap<>();
    private final Map<Long, Task> rests = new ConcurrentHashMap<>();
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    /** The value of {@link #absences} up to which the backlog has been run. */
    private volatile long absencesMadeUp = -1;
    /** The ZooKeeper session in which the backlog was last found to be run. */
    private volatile long sessionMadeUp;
    /** This shard had made the changes of all statements when this was the number of the newest. */
    private volatile int settledNumber = NEVER_SETTLED;
    private volatile long backlogEnd;
    private volatile OptionalLong firstDue = OptionalLong.empty();
    private volatile @Nullable ClusterWork work;

    // Owned by the thread {@code orders}.
    private final Map<Long, String> lanes = new HashMap<>();
    private final Retry retries = Retry.doubling(BUSY, IDLE);
    private long absencesSeen = -1;
    private long sessionSeen;
    private Runnable afterChanges = () -> {};

    public ClusterQueueRunner(ClusterQueue orders, String shard, Topologies topologies, Threads threads,
            Loops loops, Failpoints failpoints, FaultHandler faults) {
        this.orders = orders;
        this.shard = shard;
        this.topologies = topologies;

        this.threads = threads;
        this.failpoints = failpoints;
        this.faults = faults;
        this.loop = loops.create(
                LoopSpec.of("orders", "running ON CLUSTER statements", OnFailure.STOP_NODE, IDLE).startingAtOnce(),
                this::run);
    }

    /**
     * Call this before the node takes rows or applies DDL: a shard may have become the only one while it was stopped.
     *
     * @throws RetriableException not known now
     */
    public boolean lookForBacklog() {
        int newest = orders.newestNumber();
        firstDue = orders.firstDue(shard).stream().mapToLong(QueueEntry::number).findFirst();
        if (firstDue.isEmpty()) {
            settledNumber = newest;
        }
        return firstDue.isPresent();
    }

    /** @param onChanges called when {@link #lastDdlIndex} may have risen; must not block */
    public void start(ClusterWork meaning, Runnable onChanges) {
        work = meaning;
        afterChanges = onChanges;
        orders.znodes().addSessionListener(state -> {
            if (!state.isConnected()) {
                absences.incrementAndGet();
            }
            loop.wake();
        });
        loop.start();
    }

    /** Why this node must take no rows and answer no other node now. The text follows "node n1 " in a message. */
    public Optional<String> backlog() {
        OptionalLong first = firstDue;
        if (absencesMadeUp == absences.get() || (first.isEmpty() && isOneShard())) {
            return Optional.empty();
        }
        return Optional.of(first.isPresent()
                ? "first runs the ON CLUSTER statements that its shard has missed (see system.distributed_ddl_queue)"
                : NOT_LOOKED);
    }

    /**
     * Waits until there is no {@link #backlog}, and returns it if there still is.
     *
     * @param goesOn polled during the wait; may throw
     */
    public Optional<String> awaitBacklog(Duration maxWait, BooleanSupplier goesOn) {
        Deadline deadline = Deadline.after(orders.fence().ticker(), maxWait);
        Retry retry = Retry.doubling(Duration.ofMillis(2), BUSY);
        Optional<String> why = backlog();
        while (why.isPresent() && goesOn.getAsBoolean() && retry.pause(deadline)) {
            why = backlog();
        }
        return why;
    }

    /**
     * Returns a guard that keeps one block out of this shard until the shard has run the statements that it has missed, because those would
     * change the block's rows too. Asking {@link #backlog} beforehand is not enough: a process that has stood still learns only later that
     * its session has ended. The only shard of a cluster needs the guard too, since another may have joined in that time. While no statement
     * is pending, the guard costs no round trip.
     */
    public CommitGuard newBacklogGuard() {
        return new BacklogGuard();
    }

    /** Owned by the committing thread. */
    private final class BacklogGuard implements CommitGuard {
        /** Whether ZooKeeper's leader has answered that a statement may be pending. By then this node knows which session it has. */
        private boolean mayBePending;

        @Override
        public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
            if (firstDue.isEmpty() && isRescued()) {
                return List.of();
            }
            if (!mayBePending) {
                return List.of(new ZnodeOp.Check(QueueEntry.HEAD, settledNumber));
            }
            // The initiator of a statement that is no backlog still waits for this shard, so the block may count as having come first.
            Optional<String> why = sessionMadeUp == orders.znodes().sessionId() ? backlog() : Optional.of(NOT_LOOKED);
            if (why.isPresent()) {
                throw new RetriableException("this node " + why.get());
            }
            return List.of();
        }

        @Override
        public void failed(String path) {
            mayBePending |= path.equals(QueueEntry.HEAD);
        }
    }

    /**
     * The last DDL statement that this node may apply now. Ask after reading the statements.
     *
     * @throws RetriableException not known now
     */
    public long lastDdlIndex() {
        if (firstDue.isEmpty() && isRescued()) {
            return Long.MAX_VALUE;
        }
        return orders.firstDue(shard).map(entry -> orderOf(entry).ddlIndex()).orElse(Long.MAX_VALUE);
    }

    /** Periodic cleanup; see {@link ClusterQueue#sweep}. */
    public void sweep(Predicate<String> mayReturn) {
        orders.sweep(() -> topologies.fresh().shards().stream().map(Shard::name).collect(Collectors.toSet()),
                mayReturn);
    }

    private void run(Loop running) {
        try {
            if (watches.isEmpty()) {
                watches.add(orders.znodes().watch(QueueEntry.queuePath(shard), loop::wake));
                watches.add(topologies.watch(loop::wake));
            }
            running.pauseFor(step());
            retries.reset();
        } catch (SupersededException e) {
            throw e;
        } catch (RetriableException | ConflictException | UnknownOutcomeException e) {
            // A client waits, so this tries again sooner than the loop would.
            running.report(String.valueOf(e.getMessage()));
            running.pauseFor(retries.nextPause());
        }
    }

    /** Does what is due, and returns how long to wait. */
    Duration step() {
        long absencesBefore = absences.get();
        long session = orders.znodes().sessionId();
        // Once this node is listed as live, initiators wait for its shard, so what they log later is not backlog. Without a connection, the
        // list is the last one known.
        boolean isListed = orders.znodes().sessionState().isConnected() && isLive(orders.fence().instanceId());
        int newest = isRescued() ? NEVER_SETTLED : orders.newestNumber();
        List<QueueEntry> queue = orders.queue(shard);
        List<QueueEntry> due = queue.stream().filter(QueueEntry::isDue).toList();
        OptionalLong first = due.stream().mapToLong(QueueEntry::number).findFirst();
        if (!first.equals(firstDue)) {
            firstDue = first;
            afterChanges.run();
        }
        if (due.isEmpty()) {
            settledNumber = newest;
        }
        if (!isListed) {
            absencesSeen = -1; // the entry of an earlier session may have been taken for this one's
            absencesMadeUp = -1;
        } else if (absencesSeen != absencesBefore || sessionSeen != session) {
            absencesSeen = absencesBefore;
            sessionSeen = session;
            backlogEnd = due.isEmpty() ? 0 : due.getLast().number();
        }
        if (first.orElse(Long.MAX_VALUE) > backlogEnd) {
            absencesMadeUp = absencesSeen;
            sessionMadeUp = sessionSeen;
        }
        startRests(queue.stream().filter(entry -> !entry.isDue()).toList());
        if (!due.isEmpty()) {
            return isListed && change(due.getFirst()) ? Duration.ZERO : BUSY;
        }
        return queue.isEmpty() && isListed && isOneShard() ? IDLE_IN_ONE_SHARD : IDLE;
    }

    /** Steps 2 to 4. Returns false if this node cannot claim the statement now. */
    private boolean change(QueueEntry entry) {
        ClusterStatement order = orderOf(entry);
        String node = orders.fence().node();
        if (work().ddlIndex() < order.ddlIndex() || (order.isForEachReplica() && isLeftToOthers(entry, node))) {
            return false;
        }
        Optional<StatementClaim> taken = StatementClaim.take(orders, entry, this::isLive);
        taken.ifPresent(claim -> attempt(claim, () -> {
            failpoints.reach(OnClusterFailpoints.AFTER_CLAIM);
            // The changes that a dead replica made to its own files do not count for this replica.
            ShardProgress before = order.isForEachReplica() ? claim.progress().at(0, OptionalLong.empty())
                    : claim.progress();
            AtomicReference<ShardProgress> made = new AtomicReference<>(before);
            if (before.nextChange() != ShardProgress.ALL_CHANGED && !before.doneBy().contains(node)) {
                work().change(order, changes -> made.set(make(changes, claim, before)));
            }
            ShardProgress after = Objects.requireNonNull(made.get()).doneBy(node);
            if (order.isForEachReplica() && !liveReplicas().allMatch(each -> after.doneBy().contains(each.name()))) {
                claim.passOn(after.at(0, OptionalLong.empty()));
            } else {
                claim.release(after); // step 4
                failpoints.reach(OnClusterFailpoints.AFTER_RELEASE);
            }
        }));
        return taken.isPresent();
    }

    private boolean isLeftToOthers(QueueEntry entry, String node) {
        List<String> doneBy = orders.progress(entry.number(), List.of(shard))
                .getOrDefault(shard, ShardProgress.NONE)
                .doneBy();
        return doneBy.contains(node) && liveReplicas().anyMatch(each -> !doneBy.contains(each.name()));
    }

    /** Step 3. */
    private ShardProgress make(List<Runnable> changes, StatementClaim claim, ShardProgress start) {
        ShardProgress progress = start;
        for (int i = start.nextChange(); i < changes.size(); i++) {
            boolean isLast = i + 1 == changes.size();
            progress = new ClusterTask(claim, progress, isLast ? ShardProgress.ALL_CHANGED : i + 1).run(changes.get(i));
            failpoints.reach(OnClusterFailpoints.AFTER_CHANGE);
            if (!isLast) {
                claim.note(progress);
            }
        }
        return progress;
    }

    private void startRests(List<QueueEntry> entries) {
        rests.values().removeIf(rest -> !rest.isAlive());
        lanes.keySet().retainAll(entries.stream().map(QueueEntry::number).collect(Collectors.toSet()));
        Set<String> busy = new HashSet<>();
        for (QueueEntry entry : entries) {
            String lane = lanes.computeIfAbsent(entry.number(), _ -> orderOf(entry).lane());
            if ((lane.isEmpty() || busy.add(lane)) && !rests.containsKey(entry.number())) {
                StatementClaim.take(orders, entry, this::isLive)
                        .ifPresent(claim -> rests.put(entry.number(),
                                threads.startLight("order-" + entry.number(), () -> rest(claim))));
            }
        }
    }

    /** Step 5. */
    private void rest(StatementClaim claim) {
        try {
            attempt(claim, () -> {
                work().rest(orderOf(claim.entry()), claim.progress().logIndex());
                failpoints.reach(OnClusterFailpoints.BEFORE_RESULT);
                claim.end(DdlResult.OK);
                failpoints.reach(OnClusterFailpoints.AFTER_RESULT);
                failures.remove(claim.entry().number());
            });
        } catch (SupersededException e) {
            faults.fault("running an ON CLUSTER statement", e);
        } catch (RetriableException | ConflictException | UnknownOutcomeException e) {
            LOG.debug("Order {} is looked at again later: {}", claim.entry().number(), e.getMessage());
        }
    }

    /** Ends the statement if the work fails permanently. Throws if it is to be retried. */
    private void attempt(StatementClaim claim, Runnable body) {
        long number = claim.entry().number();
        long absencesBefore = absences.get();
        try {
            body.run();
        } catch (SupersededException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) { // as in a local statement, even a bug fails only the statement
            boolean wasCutOff = absences.get() != absencesBefore || !orders.znodes().sessionState().isConnected();
            int maxTries = number <= backlogEnd ? MAX_BACKLOG_TRIES : MAX_TRIES;
            if (loop.isStopping() || wasCutOff
                    || (work().mayPass(e) && failures.merge(number, 1, Integer::sum) < maxTries)) {
                throw new RetriableException("order " + number + " was interrupted: " + e.getMessage(), e);
            }
            DdlResult result = work().describe(e);
            claim.end(new DdlResult(result.errorCode(), shortened(result.message())));
            failures.remove(number);
            LOG.warn("ON CLUSTER statement {} has failed in shard {}: {}", number, shard, result.message());
        }
    }

    /** Through UTF-8, so that half a character does not reach the znode. */
    private static String shortened(String message) {
        return new String(
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)).getBytes(StandardCharsets.UTF_8),
                StandardCharsets.UTF_8);
    }

    private ClusterStatement orderOf(QueueEntry entry) {
        return orders.read(entry.number())
                .orElseThrow(() -> new RetriableException("order " + entry.number() + " was removed just now"))
                .order();
    }

    private ClusterWork work() {
        return Objects.requireNonNull(work, "not started");
    }

    /** In rescue mode, no ON CLUSTER statement arrives. */
    private boolean isRescued() {
        return orders.fence().rescue().isOn();
    }

    /** Goes by the last topology that this node has seen, so no write may depend on it. */
    private boolean isOneShard() {
        return isRescued() || topologies.current().isOneShard();
    }

    private boolean isLive(String instanceId) {
        return liveReplicas().anyMatch(node -> node.instanceId().equals(instanceId));
    }

    private Stream<NodeInfo> liveReplicas() {
        return topologies.current().own().liveNodes().stream();
    }

    /** What is under way is left to the other replicas, or to the next start. */
    @Override
    public void close() {
        loop.signalStop();
        Optional.ofNullable(work).ifPresent(ClusterWork::cancel);
        Deadline deadline = Deadline.after(orders.fence().ticker(), STOP_TIMEOUT);
        loop.stop(STOP_TIMEOUT);
        watches.forEach(Watch::close);
        try {
            for (Task each : rests.values()) {
                each.join(Duration.ofNanos(Math.max(1, deadline.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
