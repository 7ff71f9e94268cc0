package io.millrace.server.health;

import io.millrace.api.rpc.proto.DrainState;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.api.rpc.proto.DrainStep;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.database.refresh.Refreshes;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.remote.FragmentService;
import io.millrace.server.rpc.DrainControl;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.shardcommit.ParticipantCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands this node's work to the others, before it is stopped or while it cannot do its share. Nothing is durable: a restart ends the drain. For any thread; the steps run on
 * the thread {@code drain}, which exists only while the node is drained.
 */
public final class Drain implements DrainControl, AutoCloseable {
    /** The calls that any replica of the shard can serve. */
    static final Set<String> REPLACEABLE = Set.of(FragmentService.NAME, ParticipantCall.SERVICE);
    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
    private static final Duration BUSY_PAUSE = Duration.ofMillis(100);
    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final String nodeName;
    private final Signal changes = Threads.PLATFORM.newSignal();
    private volatile @Nullable DrainSteps steps;
    /** The failure of the last step; empty if it had none. Owned by the thread {@code drain}. */
    private String failure = "";
    // Guarded by this.
    private @Nullable Work work;
    private @Nullable Task thread;
    private boolean isWanted;
    /** Whether the node has decided so itself. No operator can undo that. */
    private boolean isSelfDrained;
    private boolean isClosed;
    private DrainStatus.Builder status = inState(DrainState.DRAIN_STATE_NONE);

    /**
     * What a node does.
     *
     * @param handover        for how long it serves after it has turned unready
     * @param followConsumers makes the thread {@code ddl} start and stop consumers
     */
    public record Work(Readiness readiness, Supplier<Duration> handover, Supplier<Catalog> catalog, LiveTables tables,
            StorageServices storage,
            Runnable followConsumers, Merges merges, NodeCalls calls, Refreshes refreshes,
            Supplier<Set<String>> statementIds, AsyncInserts asyncInserts) {}

    public Drain(String nodeName) {
        this.nodeName = nodeName;
    }

    /** The tables are open. */
    public synchronized void opened(Work opened) {
        work = opened;
        opened.calls().addGate(this::refuse);
    }

    /** Throws, since a closed gate would make the caller wait instead of going to another replica. */
    private Optional<String> refuse(String service) {
        DrainSteps now = steps;
        if (now != null && now.isReplaced() && REPLACEABLE.contains(service)) {
            throw new RetriableException("node " + nodeName + " is drained");
        }
        return Optional.empty();
    }

    @Override
    public synchronized void start() {
        Work opened = work;
        if (opened == null || isClosed) {
            throw new UserException(ErrorCode.ABORTED,
                    "Node " + nodeName + " is starting or stopping, and has no work to hand over");
        }
        isWanted = true;
        // The result of an earlier check may be older than the caller's last insert.
        changes.raise();
        status = inState(DrainState.DRAIN_STATE_RUNNING);
        startThread(opened);
    }

    /** Follows the node's own decision. Before the tables are open it does nothing, so the caller repeats it. Never blocks. */
    public synchronized void followLinks(boolean isDrained) {
        Work opened = work;
        if (opened != null && !isClosed && isDrained != isSelfDrained) {
            isSelfDrained = isDrained;
            changes.raise();
            startThread(opened);
        }
    }

    private void startThread(Work opened) {
        if (thread == null) {
            thread = Threads.PLATFORM.start("drain", () -> run(opened));
        }
    }

    @Override
    public synchronized void undo() {
        isWanted = false;
        changes.raise();
        if (thread != null) {
            status = inState(DrainState.DRAIN_STATE_RUNNING);
        }
    }

    @Override
    public synchronized DrainStatus status() {
        return status.setNode(nodeName).build();
    }

    private void run(Work opened) {
        try {
            for (long seen = changes.count();; seen = changes.count()) {
                DrainStatus.Builder found = tryStep(opened);
                if (!publish(found, seen)) {
                    return;
                }
                boolean isBusy = found.getState() == DrainState.DRAIN_STATE_RUNNING && failure.isEmpty();
                changes.awaitBeyond(seen, isBusy ? BUSY_PAUSE : IDLE_PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Nobody else would finish or undo the drain, so the thread outlives a failure, and shows it. */
    private DrainStatus.Builder tryStep(Work opened) {
        try {
            DrainStatus.Builder found = step(opened);
            failure = "";
            return found;
        } catch (RuntimeException e) {
            if (!e.toString().equals(failure)) {
                LOG.warn("A step of the drain has failed, and is tried again", e);
            }
            failure = e.toString();
            return inState(DrainState.DRAIN_STATE_RUNNING).addSteps(DrainStep.newBuilder()
                    .setGoal("No step fails")
                    .setWaitsFor("another try of a step that has failed: " + failure));
        }
    }

    private DrainStatus.Builder step(Work opened) {
        DrainSteps now = steps;
        boolean isByOperator = isWanted();
        if (isByOperator || isSelfDrained()) {
            if (now == null) {
                LOG.info("Draining");
                now = new DrainSteps(opened);
                steps = now;
            }
            if (isByOperator) {
                return now.look();
            }
            now.leaveWork();
            return inState(DrainState.DRAIN_STATE_NONE);
        }
        if (now != null) {
            now.undo();
            steps = null;
            LOG.info("The drain is undone");
        }
        return inState(DrainState.DRAIN_STATE_NONE);
    }

    /** Whether an operator has asked for the drain. */
    public synchronized boolean isWanted() {
        return isWanted;
    }

    private synchronized boolean isSelfDrained() {
        return isSelfDrained;
    }

    /** Returns whether the thread goes on. */
    private synchronized boolean publish(DrainStatus.Builder found, long seen) {
        if (changes.count() == seen) {
            status = found;
            if (found.getState() == DrainState.DRAIN_STATE_NONE && !isSelfDrained) {
                thread = null;
                return false;
            }
        }
        return !isClosed;
    }

    private static DrainStatus.Builder inState(DrainState state) {
        return DrainStatus.newBuilder().setState(state);
    }

    /** The node stops, so nothing is undone. */
    @Override
    public void close() throws InterruptedException {
        Task running;
        synchronized (this) {
            isClosed = true;
            running = thread;
        }
        changes.raise();
        if (running != null && !running.join(STOP_TIMEOUT)) {
            LOG.info("The drain still waits for another server; it will end in the background");
        }
    }
}
