package io.millrace.database.readahead;

import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadAhead;
import io.millrace.values.allowance.MemoryBudget;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Threads that read ahead for the queries of a node. A query never waits for one to become free. They end by themselves when idle.
 *
 * @param memory for all that is read ahead
 * @param tryRun starts a task, or returns false if no thread is free
 */
public record SpareThreads(int count, MemoryBudget memory, Predicate<Runnable> tryRun) implements ReadAhead {
    /** The query's own thread takes all rows in order, and cannot keep up with more. */
    private static final int MAX_THREADS = 15;
    private static final int HEAP_SHARE = 16;
    private static final int IDLE_SECONDS = 10;

    @Override
    public Pieces open(Granules granules, int[] order, IntFunction<Piece> work, QueryContext context) {
        return new PieceWindow(this, granules, order, work, context);
    }

    public static ReadAhead ofMachine() {
        int count = Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors() - 1);
        if (count == 0) {
            return NONE;
        }
        ThreadPoolExecutor pool = new ThreadPoolExecutor(count, count, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("read-ahead-", 0).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        Semaphore free = new Semaphore(count);
        return new SpareThreads(count, new MemoryBudget(Runtime.getRuntime().maxMemory() / HEAP_SHARE),
                task -> tryRun(task, pool, free));
    }

    private static boolean tryRun(Runnable task, Executor pool, Semaphore free) {
        if (!free.tryAcquire()) {
            return false;
        }
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                free.release();
            }
        });
        return true;
    }
}
