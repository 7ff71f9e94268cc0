package io.millrace.database.table.asyncinsert;

import io.millrace.coordination.time.Deadline;
import io.millrace.database.activity.AsyncInsertLog;
import io.millrace.database.table.insert.SmallInsert;
import io.millrace.values.allowance.Allowance;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An insert in a queue. Thread-safe. */
final class QueuedInsert {
    private static final long CHECK_NS = 100_000_000;

    final SmallInsert rows;
    final AsyncInsertLog.Queued facts;
    final boolean isAwaited;
    private final CountDownLatch flushed = new CountDownLatch(1);
    private volatile @Nullable RuntimeException failure;

    QueuedInsert(SmallInsert rows, AsyncInsertLog.Queued facts, boolean isAwaited) {
        this.rows = rows;
        this.facts = facts;
        this.isAwaited = isAwaited;
    }

    /** @param cause null if it is stored */
    void end(@Nullable RuntimeException cause) {
        failure = cause;
        flushed.countDown();
    }

    /**
     * @return false if the deadline or an interrupt came before the end of its flush
     * @throws UserException if the caller's statement is cancelled or out of time
     */
    boolean awaitFlush(Deadline deadline) {
        try {
            while (!flushed.await(Math.min(CHECK_NS, deadline.remainingNs()), TimeUnit.NANOSECONDS)) {
                Allowance.checkCurrent();
                if (deadline.isPassed()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void throwIfFailed() {
        RuntimeException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }
}
