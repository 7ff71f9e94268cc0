package io.millrace.storage.move;

import io.millrace.coordination.shard.Placements;
import java.time.Duration;

/**
 * @param maxWait    for each wait without progress: ZooKeeper, a missing part, a mutation, an ON CLUSTER statement
 * @param freeze      after which the mover thaws the placement by itself
 * @param littleBytes of source parts that may be left to copy when it freezes
 * @param maxCopies   of one move of slots. Each takes about 230 bytes of the transaction
 */
public record MoveLimits(Duration maxWait, Duration freeze, long littleBytes, int maxCopies) {
    public static final MoveLimits DEFAULT = new MoveLimits(Duration.ofSeconds(60),
            Placements.LONGEST_FREEZE.dividedBy(2), 4 << 20, 3000);

    /** Each whole part may need a log entry and a structure version of its own. */
    int maxWholeParts() {
        return Math.max(1, maxCopies / 6);
    }

    /** Some copies are kept for the rows that come during the move. */
    int maxPartitions(MergeEffect effect) {
        int most = maxCopies - maxWholeParts();
        return effect == MergeEffect.MIXES_SLOTS ? most / 2 : most; // their structure versions are raised too
    }
}
