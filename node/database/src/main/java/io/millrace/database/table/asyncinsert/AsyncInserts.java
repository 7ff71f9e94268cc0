package io.millrace.database.table.asyncinsert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.AsyncInsertLog;
import io.millrace.database.table.insert.BatchCommit;
import io.millrace.database.table.insert.SmallInsert;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.sql.access.Identity;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queues of a node. Thread-safe. Each queue has a thread {@code async-insert-<table>}, and ends with it when it is idle. */
public final class AsyncInserts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncInserts.class);
    private static final int MAX_QUEUES = 256;
    /** Each waiter occupies a sleeping thread. */
    private static final int MAX_WAITERS = 1024;
    private static final Duration IDLE_LIFE = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final AsyncInsertLog log;
    private final Counter queuedCount;
    private final Counter failedCount;
    private final Ticker ticker = Ticker.SYSTEM;

    /** Guards the fields below and all queues. The atomic fields may be read without it. */
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Key, Flusher> flushers = new HashMap<>();
    private final Allowance memory;
    private int waiterCount;
    private final AtomicInteger answeredCount = new AtomicInteger();
    /** Rises with each change of the catalog. */
    private final AtomicLong epoch = new AtomicLong();
    private boolean isChanging;
    private boolean isClosed;

    /** What the inserts of a queue have in common. */
    record Key(UUID table, Identity user, Optional<Set<String>> roles, TableWriter.Options options,
            BatchLimits limits) {}

    public AsyncInserts(MemoryBudget budget, AsyncInsertLog log, Meters meters) {
        this.log = log;
        this.memory = new Allowance(budget, budget.limitBytes() / 4, 0, false);
        this.queuedCount = meters.counter("ClickHouseProfileEvents_AsyncInsertQuery", "Inserts that joined a batch.");
        this.failedCount = meters.counter("ClickHouseProfileEvents_FailedAsyncInsertQuery",
                "Inserts whose batch could not store them.");
        meters.gauge("ClickHouseMetrics_PendingAsyncInsert", "Inserts that wait in a batch.", log::waitingCount);
    }

    long epoch() {
        return epoch.get();
    }

    /**
     * Step 2.
     *
     * @param plannedAt the {@link #epoch} before the insert was planned
     * @return empty if the insert must commit by itself
     */
    Optional<QueuedInsert> offer(Key key, long plannedAt, SmallInsert rows, AsyncInsertLog.Sent sent,
            boolean wantsToWait) {
        long heldBytes = heldBytes(rows);
        return locked(() -> {
            boolean hasRoom = waiterCount < MAX_WAITERS && (flushers.size() < MAX_QUEUES || flushers.containsKey(key));
            if (isClosed || isChanging || plannedAt != epoch() || !hasRoom || !tryHold(heldBytes)) {
                return Optional.empty();
            }
            return Optional.of(flushers.computeIfAbsent(key, _ -> new Flusher(key).start(sent.table()))
                    .add(rows, sent, wantsToWait));
        });
    }

    /** A flush makes a joined and a sorted copy. */
    private static long heldBytes(SmallInsert rows) {
        return 2048 + 3 * rows.memoryBytes();
    }

    private boolean tryHold(long bytes) {
        try {
            memory.hold(bytes);
            return true;
        } catch (UserException e) {
            LOG.debug("All batches are flushed: {}", e.getMessage());
            flushers.values().forEach(Flusher::hurry);
            return false;
        }
    }

    /** Whether a client was told of success for rows that are not stored yet. */
    public boolean hasEarlyAnswers() {
        return answeredCount.get() > 0;
    }

    /** Waits a short time for such rows, if they may be in this table. A table without parts may show the rows of any other. */
    public void flushAnswered(TableEntry table) {
        flushAnsweredIn(table.kind().has(TableKind.Feature.PARTS) ? table.uuid()::equals : _ -> true);
    }

    /** The same for exactly these tables. */
    public void flushAnswered(List<UUID> tables) {
        flushAnsweredIn(tables::contains);
    }

    private void flushAnsweredIn(Predicate<UUID> isWanted) {
        if (hasEarlyAnswers()) {
            flush(flusher -> !flusher.queue.isStuck(ticker.nanoTime()) && flusher.queue.inserts()
                    .anyMatch(insert -> !insert.isAwaited && insert.rows.tables().anyMatch(isWanted)),
                    BatchQueue.TIMEOUT);
        }
    }

    /** Waits a short time for all inserts. */
    public void flushBeforeDdl() {
        flush(flusher -> !flusher.queue.isStuck(ticker.nanoTime()), BatchQueue.TIMEOUT);
    }

    /**
     * @param table empty for all
     * @return false if a flush has not ended in time
     */
    public boolean flushQueues(Optional<UUID> table, Duration timeout) {
        return flush(flusher -> table.map(flusher.key.table()::equals).orElse(true), timeout);
    }

    private boolean flush(Predicate<Flusher> isWanted, Duration timeout) {
        Deadline deadline = Deadline.after(ticker, timeout);
        List<QueuedInsert> last = locked(
                () -> flushers.values()
                        .stream()
                        .filter(isWanted)
                        .flatMap(flusher -> flusher.hurry().stream())
                        .toList());
        return last.stream().allMatch(insert -> insert.awaitFlush(deadline));
    }

    /** Changes the tables, after a flush. No batch has inserts from both before and after. One thread at a time. */
    public void change(Runnable change) {
        setChanging(true);
        try {
            flushBeforeDdl();
            change.run();
        } finally {
            setChanging(false);
        }
    }

    private void setChanging(boolean changing) {
        lock.lock();
        try {
            isChanging = changing;
            epoch.incrementAndGet();
            flushers.values().forEach(Flusher::hurry);
        } finally {
            lock.unlock();
        }
    }

    private <T> T locked(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    /** Flushes all batches, and ends the threads. */
    @Override
    public void close() throws InterruptedException {
        List<Thread> threads = locked(() -> {
            isClosed = true;
            return flushers.values().stream().map(flusher -> flusher.thread).toList();
        });
        if (!flush(_ -> true, CLOSE_TIMEOUT)) {
            LOG.error("The node stops before {} asynchronous inserts are stored", log.waitingCount());
            threads.forEach(Thread::interrupt);
        }
        Deadline deadline = Deadline.after(ticker, BatchQueue.TIMEOUT);
        for (Thread thread : threads) {
            thread.join(Duration.ofNanos(deadline.remainingNs()));
        }
    }

    /** A queue and its thread. */
    private final class Flusher {
        private final Key key;
        private final BatchQueue<QueuedInsert> queue;
        private final Condition changed = lock.newCondition();
        private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);

        Flusher(Key key) {
            this.key = key;
            this.queue = new BatchQueue<>(key.limits());
        }

        Flusher start(QualifiedName table) {
            thread.setName("async-insert-" + table);
            thread.start();
            return this;
        }

        QueuedInsert add(SmallInsert rows, AsyncInsertLog.Sent sent, boolean wantsToWait) {
            long nowNs = ticker.nanoTime();
            boolean isAwaited = wantsToWait || !queue.isHealthy(nowNs);
            QueuedInsert insert = queue.add(batch -> new QueuedInsert(rows,
                    new AsyncInsertLog.Queued(sent, Instant.now(), batch.id, batch.inserts.size(), batch.timeoutMs),
                    isAwaited),
                    sent.sizeBytes(), isAwaited, nowNs);
            count(insert, 1);
            queuedCount.increment();
            log.begin(insert.facts);
            if (insert.facts.position() == 0 || queue.delayNs(nowNs).orElseThrow() == 0) {
                changed.signal();
            }
            return insert;
        }

        private void count(QueuedInsert insert, int step) {
            if (insert.isAwaited) {
                waiterCount += step;
            } else {
                answeredCount.addAndGet(step);
            }
        }

        Optional<QueuedInsert> hurry() {
            changed.signal();
            return queue.hurry();
        }

        private void run() {
            Stream.generate(() -> locked(this::awaitBatch))
                    .takeWhile(batch -> !batch.isEmpty())
                    .forEach(batch -> end(batch, commit(batch.stream().map(insert -> insert.rows).toList())));
        }

        /** Empty when the queue has ended. */
        private List<QueuedInsert> awaitBatch() {
            Deadline idle = Deadline.after(ticker, IDLE_LIFE);
            while (true) {
                OptionalLong delayNs = queue.delayNs(ticker.nanoTime());
                boolean isStopping = isClosed || thread.isInterrupted();
                if (delayNs.isEmpty() && (isStopping || idle.isPassed())) {
                    flushers.remove(key);
                    return List.of();
                }
                if (delayNs.isPresent() && (isStopping || delayNs.getAsLong() == 0)) {
                    return queue.beginFlush(ticker.nanoTime());
                }
                try {
                    long _ = changed.awaitNanos(delayNs.orElseGet(idle::remainingNs));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private Map<SmallInsert, RuntimeException> commit(List<SmallInsert> rows) {
            // The memory is counted already. With an allowance, a full heap fails the batch and not the node.
            try (Allowance work = Allowance.unlimited()) {
                return work.during(() -> BatchCommit.run(rows));
            } catch (UserException e) {
                return rows.stream().collect(Collectors.toMap(insert -> insert, _ -> e));
            }
        }

        // step 6
        private void end(List<QueuedInsert> batch, Map<SmallInsert, RuntimeException> failures) {
            failedCount.add(failures.size());
            List<QueuedInsert> lost = batch.stream()
                    .filter(insert -> !insert.isAwaited && failures.containsKey(insert.rows))
                    .toList();
            if (!lost.isEmpty()) {
                LOG.error(
                        "{} inserts into {} failed after their answer (wait_for_async_insert = 0); see system.asynchronous_insert_log",
                        lost.size(), lost.getFirst().facts.sent().table(), failures.get(lost.getFirst().rows));
            }
            batch.forEach(insert -> log.end(insert.facts, switch (failures.get(insert.rows)) {
                case null -> "";
                case UserException e -> e.describe();
                case RuntimeException e -> e.toString();
            }));
            long heldBytes = batch.stream().mapToLong(insert -> heldBytes(insert.rows)).sum();
            lock.lock();
            try {
                queue.endFlush(failures.isEmpty());
                batch.forEach(insert -> count(insert, -1));
                memory.hold(-heldBytes);
                memory.nextBatch();
            } finally {
                lock.unlock();
            }
            batch.forEach(insert -> insert.end(failures.get(insert.rows)));
        }
    }
}
