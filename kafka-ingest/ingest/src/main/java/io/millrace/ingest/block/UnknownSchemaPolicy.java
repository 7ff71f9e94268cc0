package io.millrace.ingest.block;

import io.millrace.values.text.UnknownSchemaException;
import java.time.Duration;

/**
 * When to trust a registry that does not know the schema of a message of one topic partition. Owned by one thread.
 *
 * <p>A schema is registered before its first message is written, and an instance of a registry may lag behind that. So an answer counts
 * once the message has been in the log for {@link #TIMEOUT}. A message's own timestamp does not tell this, because producers choose it.
 * The end of the log does: all that is below it when a wait begins shares that wait, however many unknown ids it has.
 */
public final class UnknownSchemaPolicy {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long SHORTEST_PAUSE_NS = 1_100_000_000;
    private static final long LONGEST_PAUSE_NS = 4_000_000_000L;

    /** Messages below this offset were in the log at {@link #sinceNs}. */
    private long endOffsetExclusive;
    private long sinceNs;

    /**
     * How long to wait before the registry is asked again; zero if the message is broken.
     *
     * @param logEndExclusive the end of the log as last seen
     */
    public Duration pauseAfter(UnknownSchemaException answer, long offset, long logEndExclusive, long nowNs) {
        if (offset >= endOffsetExclusive) {
            endOffsetExclusive = Math.max(offset + 1, logEndExclusive);
            sinceNs = nowNs;
        }
        long waitedNs = nowNs - sinceNs;
        if (waitedNs - answer.ageNs() >= TIMEOUT.toNanos()) {
            return Duration.ZERO;
        }
        return Duration.ofNanos(
                Math.clamp(Math.min(waitedNs / 2, TIMEOUT.toNanos() - waitedNs), SHORTEST_PAUSE_NS, LONGEST_PAUSE_NS));
    }
}
