package io.millrace.storage.load;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Steps 2 and 3 for one table. Owned by one thread, which commits; threads {@code load-<table>} prepare the batches. After a failure
 * the table has some of the parts, and must be dropped. Close it in any case.
 */
public final class PartLoad implements AutoCloseable {
    private static final int BATCHES_AT_ONCE = 4;
    private static final int BATCH_PARTS = 100;
    private static final long BATCH_BYTES = 16 << 20;
    /** How long to wait for ZooKeeper, each time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(200);

    /**
     * @param savedRows of the saved parts
     * @param rows      in the table; mutations have deleted the others
     * @param logIndex  no entry of the load is above it
     */
    public record Loaded(long savedRows, long rows, long logIndex) {}

    private record Running(PartBatch batch, Task thread, CompletableFuture<Void> end) {}

    private final ReplicaContext context;
    private final LoadTarget target;
    private final TableReplica replica;
    private final LoadReport report;
    private final Allowance allowance;
    private final AtomicLong readBytes = new AtomicLong();
    private final Deque<Running> running = new ArrayDeque<>();
    private final List<SavedPart> waiting = new ArrayList<>();
    private final Set<Long> noticed = new HashSet<>();
    private long waitingBytes;
    private long savedRows;
    private long rows;

    /** @param allowance for the memory of mutations; taken over */
    public PartLoad(LoadTarget target, Allowance allowance, LoadReport report) {
        this.context = target.replica().changes().context();
        this.target = target;
        this.replica = target.replica();
        this.allowance = allowance;
        this.report = report;
    }

    /** The next part. Waits while enough are under way. */
    public void add(SavedPart part) {
        if (waiting.size() == BATCH_PARTS || waitingBytes + part.fact().sizeBytes() > BATCH_BYTES
                || (!waiting.isEmpty() && !waiting.getFirst().fact().coldDisk().equals(part.fact().coldDisk()))) {
            startBatch();
        }
        waiting.add(part);
        waitingBytes += part.fact().sizeBytes();
        savedRows += part.fact().rowCount();
    }

    /** Returns when all parts are committed. */
    public Loaded finish() {
        startBatch();
        while (!running.isEmpty()) {
            commitOldest();
        }
        return new Loaded(savedRows, rows, patiently(() -> context.fence().readSettled(replica.changes()::endOfLog)));
    }

    private void startBatch() {
        if (waiting.isEmpty()) {
            return;
        }
        Optional<String> sourceDisk = waiting.getFirst().fact().coldDisk();
        PartBatch batch = new PartBatch(context, target, waiting,
                patiently(() -> target.targetDisk().placeIn(replica, sourceDisk)), readBytes);
        while (running.size() == BATCHES_AT_ONCE || (!running.isEmpty() && !hasRoomBesideRunning(batch))) {
            commitOldest();
        }
        waiting.clear();
        waitingBytes = 0;
        CompletableFuture<Void> end = new CompletableFuture<>();
        running.add(new Running(batch, context.threads().start("load-" + target.name(), () -> {
            try (Allowance own = allowance.forTask()) {
                batch.prepare(own);
                end.complete(null);
            } catch (RuntimeException | Error e) {
                end.completeExceptionally(e);
            }
        }), end));
    }

    private boolean hasRoomBesideRunning(PartBatch batch) {
        long runningBytes = running.stream().mapToLong(each -> each.batch().neededBytes()).sum();
        return context.store().room().refusal(runningBytes + batch.neededBytes(), 0).isEmpty();
    }

    private void commitOldest() {
        Running oldest = running.getFirst();
        do {
            report.read(0, readBytes.getAndSet(0));
        } while (!join(oldest, POLL));
        if (oldest.end().isCompletedExceptionally()) {
            if (oldest.end().exceptionNow() instanceof RuntimeException failure) {
                throw failure;
            }
            throw (Error) oldest.end().exceptionNow();
        }
        PartBatch batch = oldest.batch();
        batch.notices().forEach((mutation, text) -> {
            if (noticed.add(mutation)) {
                report.notice(text);
            }
        });
        if (!batch.results().isEmpty()) {
            commit(batch);
        }
        running.removeFirst();
        rows += batch.results().stream().mapToLong(PartFact::rowCount).sum();
        report.read(batch.fileCount(), readBytes.getAndSet(0));
    }

    private boolean join(Running one, Duration timeout) {
        try {
            return one.thread().join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.ABORTED, "The load of " + target.name() + " was interrupted", e);
        }
    }

    // step 3
    private void commit(PartBatch batch) {
        JointCommit commit = new JointCommit(context.znodes(), context.fence(), replica.path(), batch.token());
        List<JointCommit.Entries> entries = List.of(new JointCommit.Entries(replica.path(), replica.tableId(), Map.of(),
                batch.results()
                        .stream()
                        .<LogEntry> map(part -> LogEntry.PartsAdded.of(batch.token(), replica.replica(), List.of(part)))
                        .toList()));
        AtomicBoolean wasSent = new AtomicBoolean();
        var _ = patiently(() -> {
            if (wasSent.getAndSet(true) && commit.settle(deadline())) {
                return true;
            }
            if (!commit.commit(entries, deadline())) {
                throw new RetriableException("the log of " + target.name() + " has started a new generation");
            }
            return true;
        });
        context.failpoints().reach(LoadFailpoints.AFTER_COMMIT);
    }

    private void requireFollowing() {
        ReplicaPhase phase = replica.view().phase();
        if (phase.isOver()) {
            throw new UserException(ErrorCode.ABORTED,
                    "Table " + target.name() + " was dropped, or the node is stopping");
        }
        if (phase != ReplicaPhase.FOLLOWING) {
            throw new RetriableException("the replica of " + target.name() + " is " + phase);
        }
    }

    private <T> T patiently(Supplier<T> attempt) {
        return Retry.doubling(Duration.ofMillis(5), POLL)
                .call(deadline(), List.of(RetriableException.class, UnknownOutcomeException.class), () -> {
                    report.read(0, readBytes.getAndSet(0));
                    requireFollowing();
                    return attempt.get();
                }, (last, _) -> new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Gave up loading " + target.name()
                        + " after " + TIMEOUT.toSeconds() + " s: " + last.getMessage(), last));
    }

    private Deadline deadline() {
        return Deadline.after(context.ticker(), TIMEOUT);
    }

    /** Does not wait for the threads, since one may be waiting for a file. Each ends at its next chunk, and its parts are deleted then. */
    @Override
    public void close() {
        allowance.cancel();
        var _ = CompletableFuture.allOf(running.stream()
                .map(each -> each.end().whenComplete((_, _) -> replica.changes().settleLater(each.batch().prepared())))
                .toArray(CompletableFuture[]::new)).whenComplete((_, _) -> allowance.close());
        running.clear();
    }
}
