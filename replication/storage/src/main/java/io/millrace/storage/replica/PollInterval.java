package io.millrace.storage.replica;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * When a replica polls for work, since a notification may be lost. The more tables a node has, the less often each does. Owned by the
 * replica's thread, but for {@link #lookSoon}.
 */
final class PollInterval {
    /** The interval between retries after a failure. */
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int WAITS_PER_LOOK = 5;
    private static final int TABLES_PER_SECOND_OF_WAIT = 80;

    private static final int PUBLICATIONS_PER_SECOND = 20;

    private final IntSupplier tableCount;
    /** Set when there may be new entries; wake-ups for other reasons cost ZooKeeper nothing. */
    private volatile boolean isLogDue = true;
    private long lookedAtNs;
    private boolean isIdle;

    PollInterval(IntSupplier tableCount) {
        this.tableCount = tableCount;
    }

    void lookSoon() {
        isLogDue = true;
    }

    /** Whether the log is to be read now. */
    boolean isLookDue(long nowNs) {
        return isLogDue || nowNs - lookedAtNs >= betweenLooks().toNanos();
    }

    /** How long a replica goes without reading its log if it gets no notification. Any thread may ask. */
    Duration betweenLooks() {
        return idleWait().multipliedBy(WAITS_PER_LOOK);
    }

    /** Call it before the read: what arrives meanwhile causes another. */
    void takeLook(long nowNs) {
        isLogDue = false;
        lookedAtNs = nowNs;
    }

    /** How often the applied index is published while blocks come from Kafka. All tables together write about 20 times a second for those. */
    Duration streamingPublication() {
        return RETRY.multipliedBy(1 + tableCount.getAsInt() / PUBLICATIONS_PER_SECOND);
    }

    void setIdle(boolean idle) {
        isIdle = idle;
    }

    /** Whether the last round found nothing to do, and nothing failed. */
    boolean isIdle() {
        return isIdle && !isLogDue;
    }

    Duration nextWait() {
        return isIdle() ? idleWait() : RETRY;
    }

    private Duration idleWait() {
        return RETRY.multipliedBy(1 + tableCount.getAsInt() / TABLES_PER_SECOND_OF_WAIT);
    }
}
