package io.millrace.storage.replica;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Joins the store writes with which the tables of one commit apply their log entries, so that they share one sync of the disk. The last
 * table to arrive writes for all. The others wait only briefly for a late table, which then writes alone. Thread-safe; called by the
 * threads that own the replicas.
 */
final class SharedBatch {
    private static final Duration LONGEST_WAIT = Duration.ofMillis(10);
    private static final Duration WRITE_POLL = Duration.ofSeconds(1);

    /** The batches of several tables that one thread writes together, and the result of that write. */
    private static final class Group {
        private final StoreBatch batch = new StoreBatch();
        private volatile @Nullable RuntimeException failure;
        private volatile boolean isDone;
    }

    private final PartStore store;
    private final Ticker ticker;
    private final Signal changed;
    // How many entries have not arrived yet, and the group that they will join. Both fields are guarded by this object's monitor.
    private int awaitedCount;
    private Group open = new Group();

    /**
     * Creates the shared batch of one commit.
     *
     * @param entryCount the number of the commit's log entries; a call of {@link #write} or {@link #leave} is expected for each
     */
    SharedBatch(PartStore store, Ticker ticker, Signal changed, int entryCount) {
        this.store = store;
        this.ticker = ticker;
        this.changed = changed;
        this.awaitedCount = entryCount;
    }

    /** Reports that one of the expected entries will not be written through this batch, so that the other tables do not wait for it. */
    void leave() {
        synchronized (this) {
            awaitedCount--;
        }
        changed.raise();
    }

    /** Writes the batch together with those of the other tables, and returns when it is durable, as {@link PartStore#commit} does. */
    void write(StoreBatch batch) {
        Group group;
        synchronized (this) {
            awaitedCount--;
            group = open;
            group.batch.addAll(batch);
        }
        Deadline deadline = Deadline.after(ticker, LONGEST_WAIT);
        boolean isInterrupted = false;
        for (long seen = changed.count(); !group.isDone; seen = changed.count()) {
            boolean isOver = isInterrupted || deadline.isPassed();
            if (takeToWrite(group, isOver)) {
                commit(group);
                break;
            }
            try {
                // Keep waiting even after the deadline or an interrupt, because another thread may be writing this thread's batch.
                var _ = changed.awaitBeyond(seen, isOver ? WRITE_POLL : Duration.ofNanos(deadline.remainingNs()));
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        RuntimeException failure = group.failure;
        if (failure != null) {
            throw failure;
        }
    }

    private synchronized boolean takeToWrite(Group group, boolean isOver) {
        boolean isDue = group == open && (awaitedCount <= 0 || isOver);
        if (isDue) {
            open = new Group();
            awaitedCount = 0;
        }
        return isDue;
    }

    private void commit(Group group) {
        try {
            store.commit(group.batch);
        } catch (RuntimeException e) {
            group.failure = e;
        } catch (Error e) {
            group.failure = new IllegalStateException("another table failed to write the batch", e);
            throw e;
        } finally {
            group.isDone = true;
            changed.raise();
        }
    }
}
