package io.millrace.ingest.consume;

import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * A consumer's clocks, and how long it waits.
 *
 * @param pollTimeout longest wait of one poll
 * @param firstPause  after a failure; doubles up to {@link Tuning#longestPause}
 */
record Timing(Ticker ticker, InstantSource clock, RandomGenerator random, Duration pollTimeout, Duration firstPause,
        Tuning tuning) {

    long nowNs() {
        return ticker.nanoTime();
    }

    Retry newBackoff() {
        return Retry.withJitter(firstPause, tuning.longestPause(), random);
    }

    /** The back-off after being fenced: a competing owner needs time to lose the topic partition for good. */
    Retry newFencedBackoff() {
        return Retry.withJitter(tuning.fencedPause(), tuning.longestPause(), random);
    }

    long inNs(Duration pause) {
        return ticker.nanoTime() + pause.toNanos();
    }
}
