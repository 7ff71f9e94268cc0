package io.millrace.coordination.meter;

import java.util.concurrent.atomic.LongAdder;

/** A number that only rises. Safe for use by many threads. */
public final class Counter {
    private final LongAdder total = new LongAdder();

    public void increment() {
        total.increment();
    }

    /** @param more zero or above */
    public void add(long more) {
        total.add(more);
    }

    public long total() {
        return total.sum();
    }
}
