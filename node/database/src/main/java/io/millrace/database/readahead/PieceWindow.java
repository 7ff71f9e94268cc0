package io.millrace.database.readahead;

import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadAhead;
import io.millrace.sql.table.ReadAhead.Piece;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives the pieces of some granules in a fixed order, while spare threads compute the next ones. Rows and errors are therefore the same
 * with any number of threads. Owned by the thread that runs the query.
 */
final class PieceWindow implements ReadAhead.Pieces {
    private static final int GRANULES_PER_THREAD = 8;
    /** A smaller granule is not worth waking a thread. */
    private static final int MIN_ROWS = 1024;

    /** Belongs to the thread that takes it out of {@link #unstarted}, until its result is there. */
    private record Task(int granule, long estimatedBytes, Allowance allowance, CompletableFuture<Piece> result) {}

    private final Granules granules;
    private final int[] order;
    private final IntFunction<Piece> work;
    private final Allowance allowance;
    private final SpareThreads threads;
    private final int maxWorkers;
    private final Queue<Task> unstarted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger workerCount = new AtomicInteger();
    /** The tasks of the granules from {@link #next} on. */
    private final Deque<Task> window = new ArrayDeque<>();
    private long windowBytes;
    private int next;

    PieceWindow(SpareThreads threads, Granules granules, int[] order, IntFunction<Piece> work, QueryContext context) {
        this.granules = granules;
        this.order = order;
        this.work = work;
        this.allowance = context.allowance();
        this.threads = threads;
        this.maxWorkers = (int) Math.min(threads.count(), context.maxThreads() - 1);
    }

    @Override
    public @Nullable Piece next() {
        if (next == order.length) {
            return null;
        }
        refill();
        int granule = order[next++];
        Task task = window.peekFirst();
        if (task == null) {
            return work.apply(granule);
        }
        boolean isStarted = !unstarted.remove(task);
        if (isStarted) {
            await(task);
        }
        window.removeFirst();
        windowBytes -= task.estimatedBytes();
        task.allowance().close();
        return isStarted ? resultOf(task) : work.apply(granule);
    }

    /** The window starts small, so that a LIMIT wastes little. It is filled in bursts, so that threads are woken seldom. */
    private void refill() {
        int most = Math.min(next, GRANULES_PER_THREAD * (maxWorkers + 1));
        if (maxWorkers == 0 || window.size() > most / 2) {
            return;
        }
        long rowCount = 0;
        while (window.size() < most && next + window.size() < order.length) {
            int granule = order[next + window.size()];
            long bytes = granules.estimatedBytes(granule);
            if (windowBytes + bytes > threads.memory().limitBytes() / 2) {
                break;
            }
            Task task = new Task(granule, bytes, allowance.forTask(threads.memory()), new CompletableFuture<>());
            window.add(task);
            unstarted.add(task);
            windowBytes += bytes;
            rowCount += granules.rowCount(granule);
        }
        startWorkers(Math.min(Math.min(maxWorkers, window.size() - 1), rowCount / MIN_ROWS));
    }

    private void startWorkers(long wanted) {
        for (long missing = wanted - workerCount.get(); missing > 0 && threads.tryRun().test(this::drain); missing--) {
            workerCount.incrementAndGet();
        }
    }

    /** On a spare thread. */
    private void drain() {
        for (Task task = unstarted.poll(); task != null; task = unstarted.poll()) {
            run(task);
        }
        workerCount.decrementAndGet();
    }

    private void run(Task task) {
        Allowance own = task.allowance();
        try {
            own.hold(task.estimatedBytes());
            Piece piece = own.during(() -> work.apply(task.granule()));
            own.close();
            own.hold(piece.sizeBytes());
            task.result().complete(piece);
        } catch (RuntimeException | Error e) {
            own.close();
            task.result().completeExceptionally(e);
        }
    }

    /** Does later tasks meanwhile. A cancelled query also cancels its tasks, so the wait ends then. */
    private void await(Task task) {
        while (!task.result().isDone()) {
            Task later = unstarted.poll();
            if (later == null) {
                awaitEnd(task);
            } else {
                run(later);
            }
        }
    }

    private static void awaitEnd(Task task) {
        task.result().handle((_, _) -> true).join();
    }

    private Piece resultOf(Task task) {
        if (!task.result().isCompletedExceptionally()) {
            return task.result().join();
        }
        return switch (task.result().exceptionNow()) {
            // The query itself may have the memory that reading ahead lacked.
            case UserException e when e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED -> work.apply(task.granule());
            case RuntimeException e -> throw e;
            case Throwable e -> throw (Error) e;
        };
    }

    @Override
    public void close() {
        window.removeIf(unstarted::remove);
        window.forEach(task -> task.allowance().cancel());
        for (Task task : window) {
            awaitEnd(task);
            task.allowance().close();
        }
        window.clear();
        next = order.length;
    }
}
