package io.millrace.sql.aggregate.state;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** A count for each entry of a {@link GroupedSet}. Owned by one thread. */
public final class GroupedCounts {
    private long[] counts = new long[16];

    /** Entries come in the order in which the set numbers them. A count of 2^63 or more is taken as the greatest long. */
    public void add(int entry, long count) {
        if (entry == counts.length) {
            counts = Arrays.copyOf(counts, Allowance.grownLength(counts.length, 0, Long.BYTES));
        }
        counts[entry] = StateBytes.addCounts(counts[entry], count < 0 ? Long.MAX_VALUE : count);
    }

    public long of(int entry) {
        return counts[entry];
    }

    public long sizeBytes() {
        return 8L * counts.length;
    }
}
