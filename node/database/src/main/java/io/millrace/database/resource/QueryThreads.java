package io.millrace.database.resource;

import io.millrace.sql.table.WorkerPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The threads {@code query-<i>}, one for each core. Queries take turns task by task. The queue has at most one entry for each core and
 * statement. Threads end by themselves when idle. Thread-safe.
 */
public final class QueryThreads implements WorkerPool {
    private static final int IDLE_SECONDS = 10;

    private final int coreCount;
    private final ThreadPoolExecutor threads;

    public QueryThreads(int coreCount) {
        this.coreCount = coreCount;
        this.threads = new ThreadPoolExecutor(coreCount, coreCount, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), Thread.ofPlatform().name("query-", 0).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public int coreCount() {
        return coreCount;
    }

    @Override
    public void offer(BooleanSupplier turn) {
        threads.execute(() -> {
            while (turn.getAsBoolean()) {
                if (!threads.getQueue().isEmpty()) {
                    offer(turn);
                    return;
                }
            }
        });
    }
}
