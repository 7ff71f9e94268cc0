package io.millrace.coordination.link;

import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.stream.LongStream;

/**
 * The time by which rows and files expire: the median of the nodes' clocks, and of two the slower. So one wrong clock deletes nothing early.
 * What another clock showed is carried forward by this node's ticker, so a jump of the own clock is outvoted at once. Thread-safe.
 */
public final class MedianClock implements InstantSource {
    /** A reading is as old as its way over the network. Within this tolerance the own clock is used, which never jitters. */
    public static final Duration TOLERANCE = Duration.ofSeconds(3);

    private final InstantSource own;
    private final Ticker ticker;
    private volatile List<Reading> others = List.of();

    /** Another clock showed {@code unixMs} when this node's ticker showed {@code atNs}. */
    public record Reading(long unixMs, long atNs) {
        public long unixMsAt(long nowNs) {
            return unixMs + TimeUnit.NANOSECONDS.toMillis(nowNs - atNs);
        }
    }

    public MedianClock(InstantSource own, Ticker ticker) {
        this.own = own;
        this.ticker = ticker;
    }

    /** Replaces the readings of the other clocks. */
    public void follow(Collection<Reading> readings) {
        others = List.copyOf(readings);
    }

    @Override
    public Instant instant() {
        return choose(count -> (count - 1) / 2);
    }

    /** The time of the fastest clock. A period that begins now is counted from it, so that it is not cut short when a slow clock is set. */
    public Instant latest() {
        return choose(count -> count - 1);
    }

    /** How far this node's clock is ahead of the median. It is zero within the tolerance. */
    public Duration ownLead() {
        Instant mine = own.instant();
        return Duration.between(choose(mine, count -> (count - 1) / 2), mine);
    }

    private Instant choose(IntUnaryOperator placeAmong) {
        return choose(own.instant(), placeAmong);
    }

    private Instant choose(Instant mine, IntUnaryOperator placeAmong) {
        long nowNs = ticker.nanoTime();
        long[] times = LongStream
                .concat(LongStream.of(mine.toEpochMilli()), others.stream().mapToLong(each -> each.unixMsAt(nowNs)))
                .sorted()
                .toArray();
        long chosenMs = times[placeAmong.applyAsInt(times.length)];
        return Math.abs(chosenMs - mine.toEpochMilli()) <= TOLERANCE.toMillis() ? mine : Instant.ofEpochMilli(chosenMs);
    }
}
