package io.millrace.lake.table;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.lake.api.LakeTable;
import io.millrace.values.error.UserException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread {@code upkeep-<table>}, of which each table has at most one. For the senders of the table's successive definitions. */
final class UpkeepThread {
    static final Duration INTERVAL = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(UpkeepThread.class);
    /** The stop timeout. Twice this is less than the time that an outbox waits for its sender. */
    private static final Duration STOP_TIMEOUT = Duration.ofMillis(500);

    private final Threads threads;
    private volatile @Nullable Task running;

    UpkeepThread(Threads threads) {
        this.threads = threads;
    }

    /** Takes ownership of the lake, unless an earlier run has not ended. Then it returns false. */
    synchronized boolean start(String table, LakeTable lake, String writerId) {
        Task last = running;
        if (last != null && last.isAlive()) {
            return false;
        }
        running = threads.start("upkeep-" + table, () -> {
            try (lake) {
                lake.keepUp(writerId);
            } catch (UserException e) {
                LOG.warn("Old snapshots and files of {} stay for now: {}", table, e.getMessage());
            }
        });
        return true;
    }

    /** A run that is about to end may finish. Any other ends with its present request. */
    void stop() {
        Task last = running;
        if (last == null) {
            return;
        }
        try {
            if (!last.join(STOP_TIMEOUT)) {
                last.interrupt();
                var _ = last.join(STOP_TIMEOUT);
            }
        } catch (InterruptedException e) {
            last.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
