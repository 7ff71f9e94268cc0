package io.millrace.database.table.asyncinsert;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Groups inserts into batches, and decides when each is due. It has no clock and no lock of its own. */
final class BatchQueue<T> {
    /** A flush that takes longer than this counts as stuck. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BACKLOG = 3;

    private final BatchLimits limits;
    /** The oldest first. A batch stays until its flush has ended. */
    private final Deque<Batch<T>> batches = new ArrayDeque<>();
    private long timeoutMs;
    /** The clients that waited at the end of the last flush. Once as many wait again, no other is likely to come. */
    private int expectedWaiters = 1;
    private OptionalLong flushingSinceNs = OptionalLong.empty();
    private boolean hasFailed;

    /** Inserts that are flushed together. */
    static final class Batch<T> {
        final UUID id = UUID.randomUUID();
        final List<T> inserts = new ArrayList<>();
        final long timeoutMs;
        private final long dueNs;
        private long sizeBytes;
        private int waiters;
        private boolean isClosed;

        private Batch(long nowNs, long timeoutMs) {
            this.timeoutMs = timeoutMs;
            this.dueNs = nowNs + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        }
    }

    BatchQueue(BatchLimits limits) {
        this.limits = limits;
        this.timeoutMs = limits.minTimeoutMs();
    }

    /** @param maker makes the insert, given the batch that it joins */
    T add(Function<Batch<T>, T> maker, long sizeBytes, boolean isAwaited, long nowNs) {
        if (batches.isEmpty() || batches.getLast().isClosed) {
            batches.add(new Batch<>(nowNs, timeoutMs));
        }
        Batch<T> batch = batches.getLast();
        T insert = maker.apply(batch);
        batch.inserts.add(insert);
        batch.sizeBytes += sizeBytes;
        batch.waiters += isAwaited ? 1 : 0;
        batch.isClosed = batch.sizeBytes >= limits.maxBytes() || batch.inserts.size() >= limits.maxInserts();
        return insert;
    }

    /** Those that are not flushed yet, the oldest first. */
    Stream<T> inserts() {
        return batches.stream().flatMap(batch -> batch.inserts.stream());
    }

    /** Makes all batches due. @return the insert that is flushed last */
    Optional<T> hurry() {
        batches.forEach(batch -> batch.isClosed = true);
        return Optional.ofNullable(batches.peekLast()).map(batch -> batch.inserts.getLast());
    }

    /** The time until the next flush; empty if there is no batch. */
    OptionalLong delayNs(long nowNs) {
        Batch<T> first = batches.peekFirst();
        if (first == null) {
            return OptionalLong.empty();
        }
        boolean isComplete = first.isClosed || (limits.endsEarly() && first.waiters >= expectedWaiters);
        return OptionalLong.of(isComplete ? 0 : Math.max(0, first.dueNs - nowNs));
    }

    List<T> beginFlush(long nowNs) {
        flushingSinceNs = OptionalLong.of(nowNs);
        batches.getFirst().isClosed = true;
        return List.copyOf(batches.getFirst().inserts);
    }

    void endFlush(boolean isSuccess) {
        expectedWaiters = Math.max(1, batches.stream().mapToInt(batch -> batch.waiters).sum());
        timeoutMs = limits.timeoutAfter(timeoutMs, batches.removeFirst().inserts.size());
        flushingSinceNs = OptionalLong.empty();
        hasFailed = !isSuccess;
    }

    boolean isStuck(long nowNs) {
        return flushingSinceNs.isPresent() && nowNs - flushingSinceNs.getAsLong() > TIMEOUT.toNanos();
    }

    /** Whether flushes succeed and keep up. If not, no insert is answered early. */
    boolean isHealthy(long nowNs) {
        return !hasFailed && batches.size() < MAX_BACKLOG && !isStuck(nowNs);
    }
}
