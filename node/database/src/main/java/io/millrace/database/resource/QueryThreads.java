package io.millrace.database.resource;

import io.millrace.coordination.thread.PoolSlot;
import io.millrace.sql.table.WorkerPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The threads {@code query-<i>}, one for each core. Queries take turns task by task. The queue has at most one entry for each core and
 * statement. Threads end by themselves when idle. Thread-safe.
 */
public final class QueryThreads {
    private static final int IDLE_SECONDS = 10;
    /** How many waiting threads are replaced, for each core; further ones are not. */
    private static final int MOST_WAITING = 128;

    private final CpuShare share;
    private final ThreadPoolExecutor threads;
    private int waitingCount;

    public QueryThreads(CpuShare share) {
        this.share = share;
        this.threads = new ThreadPoolExecutor(share.coreCount(), share.coreCount(), IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), Thread.ofPlatform().name("query-", 0).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
    }

    /** The cores that busy consumers leave now, and at least one. */
    public int freeCoreCount() {
        return Math.max(1, (int) share.queryCores());
    }

    /** @param yields whether it yields CPU to busy Kafka consumers */
    WorkerPool forStatement(boolean yields) {
        return new StatementPool(yields);
    }

    /** A thread that waits for a cold disk is replaced meanwhile, so that queries of hot parts keep their helpers. */
    private synchronized void waiting(int change) {
        waitingCount += change;
        int size = share.coreCount() + Math.min(waitingCount, MOST_WAITING * share.coreCount());
        threads.setMaximumPoolSize(Math.max(size, threads.getCorePoolSize()));
        threads.setCorePoolSize(size);
        threads.setMaximumPoolSize(size);
    }

    private final class StatementPool implements WorkerPool {
        private final CpuShare.Pace pace = share.newPace();
        private final boolean yields;

        StatementPool(boolean yields) {
            this.yields = yields;
        }

        @Override
        public int coreCount() {
            return share.coreCount();
        }

        @Override
        public void offer(BooleanSupplier turn) {
            threads.execute(() -> PoolSlot.occupy(QueryThreads.this::waiting, () -> serve(turn)));
            if (!threads.getQueue().isEmpty()) {
                threads.prestartCoreThread(); // a pool that has grown just before the task was queued has started no thread
            }
        }

        private void serve(BooleanSupplier turn) {
            while (turn.getAsBoolean()) {
                if (yields) {
                    pace.betweenTasks(false);
                }
                if (!threads.getQueue().isEmpty()) {
                    offer(turn);
                    return;
                }
            }
        }

        @Override
        public void betweenTasks() {
            if (yields) {
                pace.betweenTasks(true);
            }
        }
    }
}
