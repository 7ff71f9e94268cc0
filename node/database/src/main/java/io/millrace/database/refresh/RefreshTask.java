package io.millrace.database.refresh;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.session.UserErrors;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.system.RoundState;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One view on this node. Its loop repeats {@link #step}; everything else is for any thread. */
final class RefreshTask implements Loop.Step {
    static final String CANCELLED = "cancelled";

    private static final Logger LOG = LoggerFactory.getLogger(RefreshTask.class);
    /** A watch can be lost, and a clock can jump. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);
    private static final Duration SHORT_WAIT = Duration.ofMillis(500);
    /** The node that ran the last round of an incremental view has this long to begin the next, since it has the result's newest parts. */
    private static final long HEAD_START_MS = 300;
    private static final int MAX_ERROR_CHARS = 2000;

    private record Definition(TableEntry entry, Catalog catalog) {}

    private final RefreshServices shared;
    private final Loop loop;
    private final Retry retry = Retry.doubling(Duration.ofMillis(10), Duration.ofSeconds(2));
    private final Map<String, Watch> watches = new HashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private volatile long servedRequests;
    private volatile Definition definition;
    private volatile boolean isStopped;
    private volatile boolean isClosed;
    private volatile boolean isRemoved;
    private volatile boolean isBusy;
    private volatile boolean skipsSlot;
    private volatile @Nullable RefreshAttempt attempt;
    private volatile @Nullable RefreshView lastRead;
    /** Why the last step could not be made; empty if it was. */
    private volatile String obstacle = "";
    /** A back-off after a failure that may be local to this node, so that other nodes try first. */
    private Deadline rest;

    RefreshTask(RefreshServices shared, TableEntry entry, Catalog catalog) {
        this.shared = shared;
        this.loop = shared.node()
                .loops()
                .create(LoopSpec.of("schedule-" + entry.name(), "refreshing " + entry.name(), OnFailure.STOP_NODE,
                        LONGEST_WAIT).startingAtOnce().light(), this);
        this.definition = new Definition(entry, catalog);
        this.rest = Deadline.after(shared.node().ticker(), Duration.ZERO);
        this.isStopped = shared.services()
                .contexts()
                .get()
                .settings()
                .get(QuerySettings.STOP_REFRESHABLE_MATERIALIZED_VIEWS_ON_STARTUP);
    }

    void follow(TableEntry entry, Catalog catalog) {
        definition = new Definition(entry, catalog);
        loop.wake();
    }

    TableEntry entry() {
        return definition.entry();
    }

    void request() {
        requests.incrementAndGet();
        loop.wake();
    }

    /** Whether it is an incremental view with columns that only the round after the one that fills them shows to readers. */
    boolean hasNewColumns() {
        return entry().isIncremental() && entry().target()
                .flatMap(shared.catalog().applied().get()::attached)
                .filter(IncrementalResults::hasNewColumns)
                .isPresent();
    }

    boolean hasRequest() {
        return requests.get() > servedRequests;
    }

    void setStopped(boolean stopped) {
        isStopped = stopped;
        loop.wake();
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Whether an attempt may be running here. */
    boolean isBusy() {
        return isBusy;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** @param isSlotSkipped otherwise the slot stays due, and another node may take it */
    void cancel(boolean isSlotSkipped) {
        skipsSlot = isSlotSkipped;
        Optional.ofNullable(attempt).ifPresent(RefreshAttempt::cancel);
    }

    /** @param isGone the view was dropped or detached */
    void close(boolean isGone) {
        isRemoved = isGone;
        isClosed = true;
        cancel(false);
        loop.signalStop();
    }

    RefreshView read() {
        Definition now = definition;
        RefreshView view = RefreshView.read(now.entry(), now.catalog(), shared);
        lastRead = view;
        return view;
    }

    /** As of the last {@link #read}. */
    RefreshStatus status() {
        RefreshView view = lastRead;
        RefreshStatus.Counts counts = Optional.ofNullable(attempt)
                .map(RefreshAttempt::counts)
                .orElse(RefreshStatus.Counts.NONE);
        String error = obstacle;
        return view == null || !error.isEmpty()
                ? new RefreshStatus(entry(), RefreshStatus.Phase.SCHEDULING, 0, 0, 0, "", 0, error, 0, counts,
                        RoundState.NONE)
                : view.status(shared, isStopped, counts);
    }

    String obstacle() {
        return obstacle;
    }

    Loop loop() {
        return loop;
    }

    @Override
    public void run(Loop running) {
        try {
            running.pauseFor(step());
            obstacle = "";
            retry.reset();
            return;
        } catch (RetriableException | UnknownOutcomeException e) {
            LOG.debug("View {} is looked at again later: {}", entry().name(), e.getMessage());
            running.report(String.valueOf(e.getMessage()));
        } catch (CorruptionException | UserException e) {
            String error = UserErrors.of(e).describe();
            if (!error.equals(obstacle)) {
                LOG.error("View {} cannot be refreshed: {}", entry().name(), error);
            }
            obstacle = error;
            running.report(error);
        }
        running.pauseFor(retry.nextPause());
    }

    @Override
    public void end() {
        watches.values().forEach(Watch::close);
        if (isRemoved) {
            endAnyClaim();
        }
    }

    /** Fences a node that is paused just before its commit, and so does not see that the view is gone. */
    private void endAnyClaim() {
        RefreshZnode znode = RefreshZnode.of(entry(), definition.catalog(), shared.storage());
        try {
            znode.read()
                    .filter(found -> found.value().attempt().isRunning())
                    .ifPresent(found -> znode.replace(found, found.value().ended(shared.nowMs(), CANCELLED)));
        } catch (RetriableException | UnknownOutcomeException | CorruptionException e) {
            LOG.info("A running refresh of {} is left to the other nodes to end: {}", entry().name(), e.getMessage());
        }
    }

    /** Does what is due, and returns how long to wait. */
    Duration step() {
        RefreshView view = read();
        if (!watches.keySet().equals(view.paths())) {
            watches.values().forEach(Watch::close);
            watches.clear();
            view.paths().forEach(path -> watches.put(path, shared.node().znodes().watch(path, loop::wake)));
            return Duration.ZERO;
        }
        RefreshState state = view.state();
        long nowMs = shared.nowMs();
        if (state.attempt().isRunning()) {
            return endIfAbandoned(view);
        }
        if (isStopped || state.isStopped()) {
            return LONGEST_WAIT;
        }
        Optional<RefreshState> setBack = view.schedule().afterClockSetBack(state, nowMs);
        if (setBack.isPresent()) {
            var _ = view.write(setBack.get());
            return Duration.ZERO;
        }
        if (sharedSlots(view).takeOver(view)) {
            return Duration.ZERO;
        }
        if (!mayRun(view)) {
            return passRequestOn(view);
        }
        long dueMs = view.schedule().dueMs(state) + (isBehindLastNode(view) ? HEAD_START_MS : 0);
        if (!hasRequest() && (dueMs > nowMs || view.schedule().isBlocked(state))) {
            return view.schedule().isBlocked(state) ? LONGEST_WAIT
                    : Duration.ofMillis(Math.min(dueMs - nowMs, LONGEST_WAIT.toMillis()));
        }
        if (!hasRequest() && shared.node().ephemerals().isResigned()) {
            return SHORT_WAIT;
        }
        if (!rest.isPassed() || !shared.places().tryAcquire()) {
            return SHORT_WAIT;
        }
        isBusy = true;
        try {
            claim(view, nowMs);
            return Duration.ZERO;
        } finally {
            isBusy = false;
            shared.places().release();
        }
    }

    /**
    * Only the first shard runs an incremental view with TO. The rows for a topic wait in the outbox of the shard that has written them, and two
    * outboxes would not keep the order of the rounds.
    */
    private boolean mayRun(RefreshView view) {
        if (!view.entry().isIncremental()) {
            return true;
        }
        Topology topology = shared.storage().topologies().current();
        return !topology.isOwnEmptied() && (view.schedule().clause().changesTo().isEmpty()
                || topology.ownShard().equals(ShardRouter.active(topology).getFirst().name()));
    }

    private Duration passRequestOn(RefreshView view) {
        long requested = requests.get();
        if (requested > servedRequests && view.write(view.state().askedFor())) {
            servedRequests = requested;
        }
        return SHORT_WAIT;
    }

    private boolean isBehindLastNode(RefreshView view) {
        RefreshState.Attempt last = view.state().attempt();
        return view.entry().isIncremental() && last.number() > 0 && last.error().isEmpty()
                && !last.node().equals(shared.storage().nodeName());
    }

    private Duration endIfAbandoned(RefreshView view) {
        RefreshState.Attempt running = view.state().attempt();
        boolean isAlive = !running.instance().equals(shared.node().fence().instanceId())
                && shared.node()
                        .members()
                        .find(running.node())
                        .filter(node -> node.instanceId().equals(running.instance()))
                        .isPresent();
        if (isAlive) {
            return SHORT_WAIT;
        }
        String error = "Node " + running.node() + " stopped or lost ZooKeeper during the refresh";
        if (view.write(view.state().ended(shared.nowMs(), error))) {
            LOG.warn("View {}: {}", view.entry().name(), error);
        }
        return Duration.ZERO;
    }

    private void claim(RefreshView view, long nowMs) {
        long requested = requests.get();
        if (shared.catalog().require().attached(view.entry().name()).filter(view.entry()::equals).isEmpty()) {
            throw new RetriableException("the view is being changed");
        }
        RefreshAttempt next = new RefreshAttempt(shared, view.entry(), view.state());
        RefreshState claimed = view.state()
                .claimed(shared.storage().nodeName(), shared.node().fence().instanceId(), nowMs);
        shared.node().failpoints().reach(RefreshFailpoints.BEFORE_CLAIM);
        attempt = next; // before the flags are read, so that no STOP is missed
        if (isStopped || isClosed || !view.write(claimed)) { // step 1
            return;
        }
        try {
            shared.node()
                    .threads()
                    .runHeavy("refresh-" + view.entry().name(),
                            () -> refresh(view, new RefreshClaim(shared, view, sharedSlots(view),
                                    new Versioned<>(claimed, view.stored().version() + 1)), next));
        } finally {
            servedRequests = requested;
        }
    }

    private void refresh(RefreshView view, RefreshClaim claim, RefreshAttempt running) {
        try {
            if (running.run(claim)) {
                shared.successes().increment();
                if (hasNewColumns()) {
                    request();
                }
            } else {
                LOG.info("The refresh of {} was stopped or taken over", view.entry().name());
            }
        } catch (SupersededException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) { // as in a statement, even a bug fails only the query
            claim.end(running.isCancelled() ? afterCancel(view, claim.state()) : afterFailure(view, claim.state(), e));
        }
    }

    private SharedSlots sharedSlots(RefreshView view) {
        return new SharedSlots(shared, view.entry(), definition.catalog());
    }

    private RefreshState afterCancel(RefreshView view, RefreshState claimed) {
        LOG.info("The refresh of {} was cancelled", view.entry().name());
        return skipsSlot ? view.schedule().failed(claimed, shared.nowMs(), CANCELLED, false)
                : claimed.ended(shared.nowMs(), CANCELLED);
    }

    private RefreshState afterFailure(RefreshView view, RefreshState claimed, Throwable failure) {
        UserException cause = failure instanceof ConflictException
                ? new UserException(ErrorCode.ABORTED, "A table was dropped: " + failure.getMessage(), failure)
                : UserErrors.of(failure);
        String whole = cause.describe();
        // Through UTF-8, so that half a character does not reach the znode.
        String error = new String(
                whole.substring(0, Math.min(whole.length(), MAX_ERROR_CHARS)).getBytes(StandardCharsets.UTF_8),
                StandardCharsets.UTF_8);
        shared.failures().increment();
        if (cause.code() == ErrorCode.LOGICAL_ERROR) {
            LOG.error("The refresh of {} failed", view.entry().name(), failure);
        } else {
            LOG.warn("The refresh of {} failed: {}", view.entry().name(), error);
        }
        if (failure instanceof RetriableException || failure instanceof UnknownOutcomeException) { // not the query's fault
            rest = Deadline.after(shared.node().ticker(), SHORT_WAIT);
            return claimed.ended(shared.nowMs(), error);
        }
        return view.schedule().failed(claimed, shared.nowMs(), error, true);
    }
}
