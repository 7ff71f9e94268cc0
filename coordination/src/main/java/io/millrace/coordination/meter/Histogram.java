package io.millrace.coordination.meter;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts durations in fixed buckets from half a millisecond to a day. Records nanoseconds and shows seconds. Safe for
 * use by many threads; a concurrent reader may see a value in its bucket that is not in the sum yet.
 */
public final class Histogram {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;
    private static final long[] BOUNDS = {MS / 2, MS, 2 * MS, 5 * MS, 10 * MS, 25 * MS, 50 * MS, 100 * MS, 250 * MS,
        500 * MS, SECOND, 2 * SECOND, 5 * SECOND, 10 * SECOND, 30 * SECOND, 60 * SECOND, 300 * SECOND, 1800 * SECOND,
        7200 * SECOND, 86_400 * SECOND};

    /** One more than bounds: what is above all of them. */
    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.length + 1);
    private final LongAdder sum = new LongAdder();

    /** @param value nanoseconds. Below zero counts as zero: clocks differ */
    public void record(long value) {
        int bucket = 0;
        while (bucket < BOUNDS.length && value > BOUNDS[bucket]) {
            bucket++;
        }
        counts.getAndIncrement(bucket);
        sum.add(Math.max(0, value));
    }

    /** How many bounded buckets there are; one without a bound follows them. */
    public int boundCount() {
        return BOUNDS.length;
    }

    /** The greatest value of a bucket, in seconds. */
    public double bound(int bucket) {
        return (double) BOUNDS[bucket] / SECOND;
    }

    /** How many values are in this bucket alone. */
    public long count(int bucket) {
        return counts.get(bucket);
    }

    /** Of all values, in seconds. */
    public double sum() {
        return (double) sum.sum() / SECOND;
    }
}
