package io.millrace.database.table.outbox;

import io.millrace.storage.table.PartIndex;
import java.time.Duration;

/**
 * How much an outbox holds, and how long it batches. Sizes are those of the parts on disk. Pure.
 *
 * @param maxOutboxParts  inserts stop when it has so many, or {@code maxBytes}
 * @param gatherTime  parts are sent when the oldest has waited so long, or when they have {@code gatherBytes}
 */
public record OutboxRules(long maxOutboxParts, long maxBytes, Duration gatherTime, long gatherBytes) {
    /** Each part is a file in the node's store, and a thousand files add some milliseconds to every insert into any table. */
    private static final int GATHERED_PARTS = 1000;
    private static final int LONGEST_BLOCK_AGE_MS = 5000;

    /** How long a consumer fills a block for an outbox with so many parts. A backlog then grows in bytes more than in files. */
    public static Duration leastBlockAge(long outboxPartCount) {
        return Duration.ofMillis(Math.clamp(outboxPartCount - 2 * GATHERED_PARTS, 0, LONGEST_BLOCK_AGE_MS));
    }

    /** How often a consumer may flush early. Twenty of them together stay below the number of parts that would end the gathering. */
    public Duration flushPeriod() {
        return gatherTime.multipliedBy(20).dividedBy(Math.clamp(maxOutboxParts / 2, 1, GATHERED_PARTS));
    }

    boolean isFull(PartIndex.Totals waiting) {
        return waiting.partCount() >= maxOutboxParts || waiting.sizeBytes() >= maxBytes;
    }

    boolean gathers() {
        return gatherTime.isPositive();
    }

    /** True at half of a limit at the latest, so that batching never stops inserts. A negative age means that the clock was set back. */
    boolean isDue(PartIndex.Totals waiting, Duration age) {
        return age.isNegative() || age.compareTo(gatherTime) >= 0
                || waiting.partCount() >= Math.min(GATHERED_PARTS, maxOutboxParts / 2)
                || waiting.sizeBytes() >= Math.min(gatherBytes, maxBytes / 2);
    }
}
