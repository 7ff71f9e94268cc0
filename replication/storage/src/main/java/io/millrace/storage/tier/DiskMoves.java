package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.object.CopyPace;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Runs single moves within the node's bandwidth, and remembers the running and the latest ones. For any thread. */
public final class DiskMoves {
    private static final int KEPT_ENDS = 10_000;

    private final ReplicaContext context;
    private final CopyPace bandwidth;
    private final Counter movedParts;
    private final Counter movedBytes;
    private final Counter failures;
    private final List<DiskMove> running = new ArrayList<>();
    private final Deque<DiskMove.End> recent = new ArrayDeque<>();

    DiskMoves(ReplicaContext context, long maxBytesPerSecond, Meters meters) {
        this.context = context;
        this.bandwidth = new CopyPace(context.ticker(), () -> maxBytesPerSecond);
        this.movedParts = meters.counter("millrace_disk_moves_total", "Parts that this node moved to another disk.");
        this.movedBytes = meters.counter("millrace_disk_moved_bytes_total",
                "Bytes of the parts that this node moved to another disk.");
        this.failures = meters.counter("millrace_disk_move_failures_total",
                "Moves to another disk that failed or were cancelled.");
        meters.gauge("ClickHouseMetrics_Move", "Running moves to another disk.", () -> running().size());
    }

    /**
     * Works on the caller's thread, and throws as {@link TableMerges#relocate} does.
     *
     * @param check throws to cancel the move
     */
    Relocation.Outcome run(UUID tableId, TableMerges table, PartFact part, PolicyDisk target, Runnable check) {
        check.run();
        DiskMove move = new DiskMove(tableId, part, target, context.clock().millis(), context.ticker().nanoTime(),
                Thread.currentThread().threadId());
        AtomicLong paced = new AtomicLong();
        started(move);
        try {
            Relocation.Outcome outcome = table.relocate(part.partId(), target.cold(),
                    copied -> bandwidth.pass(copied - paced.getAndSet(copied), check));
            if (outcome == Relocation.Outcome.MOVED) {
                movedParts.increment();
                movedBytes.add(part.sizeBytes());
                remember(move, Optional.empty());
            }
            return outcome;
        } catch (RuntimeException e) {
            failures.increment();
            remember(move, Optional.of(e));
            throw e;
        } finally {
            ended(move);
        }
    }

    private synchronized void started(DiskMove move) {
        running.add(move);
    }

    private synchronized void ended(DiskMove move) {
        running.remove(move);
    }

    private synchronized void remember(DiskMove move, Optional<RuntimeException> failure) {
        if (recent.size() == KEPT_ENDS) {
            recent.removeFirst();
        }
        recent.addLast(
                new DiskMove.End(move, Duration.ofNanos(context.ticker().nanoTime() - move.startedAtNs()), failure));
    }

    /** Oldest first. */
    public synchronized List<DiskMove> running() {
        return List.copyOf(running);
    }

    /** Oldest first. */
    public synchronized List<DiskMove.End> recent() {
        return List.copyOf(recent);
    }
}
