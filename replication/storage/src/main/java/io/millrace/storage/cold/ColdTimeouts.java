package io.millrace.storage.cold;

import java.time.Duration;

/**
 * How long a cold disk waits for its store. A read that gets no bytes fails after both silence timeouts and a probe.
 *
 * @param firstSilence  of the first try of a read, and of the probe after a failure
 * @param secondSilence of the second try, and of the probes of a disk that is unreachable
 * @param probePause    between the probes of a disk that is unreachable
 * @param glance        how soon a waiting thread notices that its statement is cancelled, or that the disk is unreachable
 */
record ColdTimeouts(Duration firstSilence, Duration secondSilence, Duration probePause, Duration glance) {
    static final ColdTimeouts USUAL = new ColdTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(15),
            Duration.ofSeconds(1),
            Duration.ofMillis(50));

    /** A little more than both tries and the probe. */
    Duration whole() {
        return firstSilence.multipliedBy(2).plus(secondSilence).plus(probePause);
    }
}
