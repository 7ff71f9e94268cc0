package io.millrace.storage.replica;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how much of one table's log is kept. Entries have no time, so it remembers which index this node had applied when. What is older
 * than its first look counts as written then. Owned by one thread.
 */
final class LogRetention {
    private record Seen(long appliedIndex, long atNs) {}

    private final MaintenanceLimits limits;
    /** The looks within the kept time, oldest first. */
    private final Deque<Seen> recent = new ArrayDeque<>();
    /** Entries up to here are older than the kept time. */
    private long oldIndex = -1;
    private long lastIndex = -1;
    private boolean keepsMore;

    LogRetention(MaintenanceLimits limits) {
        this.limits = limits;
    }

    /** The first index to keep. */
    long firstKept(long appliedIndex, long lowestAppliedOfLive, long nowNs) {
        if (appliedIndex != lastIndex) {
            recent.add(new Seen(appliedIndex, nowNs));
            lastIndex = appliedIndex;
        }
        while (!recent.isEmpty() && nowNs - recent.getFirst().atNs() >= limits.keptTime().toNanos()) {
            oldIndex = recent.removeFirst().appliedIndex();
        }
        long byCount = lowestAppliedOfLive - limits.keptEntries();
        long byTime = Math.max(oldIndex + 1,
                lowestAppliedOfLive - (long) limits.keptEntries() * MaintenanceLimits.MOST_KEPT_FACTOR);
        keepsMore = byTime < byCount;
        return Math.min(byCount, byTime);
    }

    /** Whether entries will become old enough to go, even if the table does not change. */
    boolean keepsMore() {
        return keepsMore;
    }
}
