package io.millrace.storage.replica;

import java.time.Duration;

/**
 * How fast parts are checked in the background.
 *
 * @param interval  between rounds
 * @param byteCount read in a round, however large the parts are
 */
public record ScrubLimits(Duration interval, long byteCount) {
    /** A terabyte in four days. */
    public static final long DEFAULT_BYTES_PER_SECOND = 3 << 20;

    private static final Duration ROUND = Duration.ofSeconds(10);

    /** In rounds of the usual length. */
    public static ScrubLimits ofRate(long bytesPerSecond) {
        return new ScrubLimits(ROUND, bytesPerSecond * ROUND.toSeconds());
    }

    public ScrubLimits {
        if (interval.isNegative() || interval.isZero() || byteCount < 1) {
            throw new IllegalArgumentException("interval=" + interval + " byteCount=" + byteCount);
        }
    }
}
