package io.millrace.storage.mergescheduler;

import io.millrace.storage.merge.MergeSettings;
import java.time.Duration;

/** How long background merges pause during heavy inserts. Merging a row costs about as much as ingesting it. Pure. */
final class MergePace {
    /** The least share of all processors, for all merges together. */
    private static final double LEAST_SHARE = 0.125;
    /** Merges speed up from a fifth of this many parts, and no longer pause at this many. */
    private static final int URGENT_PARTS = 500;

    private MergePace() {}

    /** @param partCount of the table's fullest partition */
    static Duration restAfter(Duration work, int partCount, MergeSettings settings, int mergeCount,
            int processorCount) {
        double urgentParts = Math.min(URGENT_PARTS, settings.insertLimit() / 2.0);
        double urgency = Math.clamp((partCount / urgentParts - 0.2) / 0.8, 0, 1);
        double leastDuty = Math.min(1, LEAST_SHARE * processorCount / Math.max(1, mergeCount));
        double duty = leastDuty + (1 - leastDuty) * urgency;
        return Duration.ofMillis(Math.round(work.toMillis() * (1 / duty - 1)));
    }
}
