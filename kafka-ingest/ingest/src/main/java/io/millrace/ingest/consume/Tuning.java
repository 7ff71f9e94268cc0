package io.millrace.ingest.consume;

import java.time.Duration;

/**
 * Limits and timeouts that have no {@code kafka_*} setting.
 *
 * @param maxBlockBytes  heap bytes of the columns at which a block is closed; a consumer holds the builders of one, the copy
 *                       that is being written, and a second copy while that one is sorted
 * @param revokeDeadline how long a rebalance may be held up to commit what was read
 * @param brokerTimeout  wait for an answer of a broker other than a poll's
 * @param longestPause   between two tries of what failed
 * @param fencedPause    before a ledger that someone else took is taken again, while the group says it is ours
 * @param hangTimeout    a consumer that has not completed a round for so long is given a new client; more than the time of a revocation
 *                       and of a ledger's write together
 * @param topicCheck     how often a consumer asks whether its topics were created again, besides before each commit;
 *                       also the measure of the {@link #stallTimeout}
 */
public record Tuning(long maxBlockBytes, Duration revokeDeadline, Duration brokerTimeout, Duration longestPause,
        Duration fencedPause, Duration hangTimeout, Duration topicCheck) {
    private static final Duration RESTING_POLL = Duration.ofSeconds(5);

    public static final Tuning DEFAULT = new Tuning(32L << 20, Duration.ofSeconds(5), Duration.ofSeconds(10),
            Duration.ofSeconds(30), Duration.ofSeconds(5), Duration.ofSeconds(120), Duration.ofSeconds(10));

    /** How long messages may wait without progress. With the delays of the leader monitor and the checks, it stays below a minute. */
    Duration stallTimeout() {
        return topicCheck.multipliedBy(5).dividedBy(2);
    }

    /** The poll timeout of an idle consumer. All such polls end at the same moments, which costs less than waking for each. */
    Duration restingPoll(long nowNs) {
        long periodNs = Math.min(RESTING_POLL.toNanos(), hangTimeout.toNanos() / 4);
        return Duration.ofNanos(periodNs - Math.floorMod(nowNs, periodNs));
    }
}
