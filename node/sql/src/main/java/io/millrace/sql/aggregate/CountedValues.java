package io.millrace.sql.aggregate;

import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** An accumulator whose state is a set of values for each group, with a count for each value. Merging adds the counts. */
public abstract class CountedValues extends Accumulator {
    protected final GroupedSet set;

    /** By entry of the set. */
    private long[] counts = new long[16];

    protected CountedValues(ElementCodec codec) {
        this.set = new GroupedSet(codec);
    }

    /** Entries come in the order in which the set numbers them. A count of 2^63 or more is taken as the greatest long. */
    protected final void addCount(int entry, long count) {
        if (entry == counts.length) {
            counts = Arrays.copyOf(counts, Allowance.grownLength(counts.length, 0, Long.BYTES));
        }
        counts[entry] = StateBytes.addCounts(counts[entry], count < 0 ? Long.MAX_VALUE : count);
    }

    protected final long count(int entry) {
        return counts[entry];
    }

    @Override
    protected final void resize(int capacity) {
        set.resize(capacity);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        CountedValues that = (CountedValues) other;
        for (int entry : that.set.entries(otherGroup)) {
            addCount(set.add(group, that.set, entry), that.count(entry));
        }
    }

    @Override
    public final long sizeBytes(int groupCount) {
        return set.sizeBytes() + 8L * counts.length;
    }
}
