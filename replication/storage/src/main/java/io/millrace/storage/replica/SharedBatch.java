package io.millrace.storage.replica;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Joins the batches with which the tables of one commit apply their entries, so that they share one sync. The last table to arrive writes
 * them. A table that is late does not hold the others up for long, and writes alone. For the owner threads of those replicas.
 */
final class SharedBatch {
    private static final Duration LONGEST_WAIT = Duration.ofMillis(10);
    private static final Duration WRITE_POLL = Duration.ofSeconds(1);

    /** The batches that one thread writes. */
    private static final class Group {
        private final StoreBatch batch = new StoreBatch();
        private volatile @Nullable RuntimeException failure;
        private volatile boolean isDone;
    }

    private final PartStore store;
    private final Ticker ticker;
    private final Signal changed;
    // Guarded by this.
    private int awaitedCount;
    private Group open = new Group();

    /** @param entryCount how many calls of {@link #write} and {@link #leave} are expected */
    SharedBatch(PartStore store, Ticker ticker, Signal changed, int entryCount) {
        this.store = store;
        this.ticker = ticker;
        this.changed = changed;
        this.awaitedCount = entryCount;
    }

    /** An entry is applied in another way. */
    void leave() {
        synchronized (this) {
            awaitedCount--;
        }
        changed.raise();
    }

    /** As {@link PartStore#commit}. */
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
            try { // it must not leave early: another thread may be writing its batch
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
