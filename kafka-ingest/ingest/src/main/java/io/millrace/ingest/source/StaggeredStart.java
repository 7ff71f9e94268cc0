package io.millrace.ingest.source;

import java.time.Duration;

/**
 * Spreads out the consumers that start or wake together. A thousand at once would leave no CPU for heartbeats. Each gets a start time, not
 * a permit, so a stuck consumer keeps nobody waiting. For any thread.
 */
final class StaggeredStart {
    static final int AT_ONCE = 50;

    private final long spacingNs;
    private long lastNs;

    StaggeredStart(int perSecond, long nowNs) {
        this.spacingNs = Duration.ofSeconds(1).toNanos() / perSecond;
        this.lastNs = nowNs - AT_ONCE * spacingNs;
    }

    /** When the caller may go on; usually in the past. */
    synchronized long take(long nowNs) {
        lastNs = nowNs + Math.max(lastNs - nowNs, -AT_ONCE * spacingNs) + spacingNs;
        return lastNs;
    }
}
