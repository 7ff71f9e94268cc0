package io.millrace.jmh.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether a producer kept the rate it was to have. One that fell behind asked less of the nodes than the figures claim.
 *
 * @param perSecond messages handed to the client, from the first to the last
 */
record SentRate(double perSecond, int wantedPerSecond) {
    /** The producer may fall a few percent short through pauses of its own process, which it makes up for. */
    private static final double LEAST_SHARE = 0.97;

    /** Of messages sent at these times, on the clock of {@code System.nanoTime}. */
    static SentRate of(long[] sentNs, int wantedPerSecond) {
        int intervals = sentNs.length - 1;
        // one message has no rate
        return new SentRate(intervals < 1 ? wantedPerSecond : intervals * 1e9 / (sentNs[intervals] - sentNs[0]),
                wantedPerSecond);
    }

    boolean isHeld() {
        return perSecond >= LEAST_SHARE * wantedPerSecond;
    }

    /** A warning to print beside the figures of these rounds; empty if all kept their rate. */
    static Optional<String> shortfall(List<SentRate> rounds) {
        List<SentRate> behind = rounds.stream().filter(round -> !round.isHeld()).toList();
        return behind.stream()
                .min(Comparator.comparingDouble(SentRate::perSecond))
                .map(least -> String.format(Locale.ROOT,
                        "THE RATE WAS NOT HELD: in %d of %d rounds the producer fell behind, down to %,.0f of %,d messages a "
                                + "second. These are figures of less load; take an idler machine or a lower --rate",
                        behind.size(), rounds.size(), least.perSecond(), least.wantedPerSecond()));
    }
}
