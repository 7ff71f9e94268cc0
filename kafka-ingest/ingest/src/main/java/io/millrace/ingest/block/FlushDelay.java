package io.millrace.ingest.block;

import java.time.Duration;

/**
 * How long a consumer that has caught up waits from one flush to the next.
 *
 * @param reason follows the word "because"; empty if nothing is behind
 */
public record FlushDelay(Duration period, String reason) {
    public static final FlushDelay NONE = new FlushDelay(Duration.ZERO, "");
    /** The default flush interval, after which a block is closed in any case. */
    public static final Duration LONGEST = Duration.ofMillis(7500);

    /** For a queue that should stay short. The delay begins at a quarter of {@code mostCount}, and is the longest at all of it. */
    public static FlushDelay ofQueue(long count, long mostCount, String reason) {
        double share = Math.clamp((count / (double) Math.max(1, mostCount) - 0.25) / 0.75, 0, 1);
        return share == 0 ? NONE : new FlushDelay(Duration.ofMillis((long) (LONGEST.toMillis() * share)), reason);
    }

    /** The longer of the two. */
    public FlushDelay or(FlushDelay other) {
        return other.period.compareTo(period) > 0 ? other : this;
    }
}
