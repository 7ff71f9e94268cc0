package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedCounts;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.Arrays;

/**
 * The most frequent values; a second argument is the weight of a row.
 *
 * <p>Counts are exact in memory. A state is a Misra-Gries summary: it keeps the most frequent values, and takes
 * the greatest count that it drops off each, so that a value that becomes frequent later can catch up.
 */
final class TopK extends Accumulator {
    private static final int LEAST_KEPT = 256;

    private final int most;
    private final int kept;
    private final GroupedSet set;
    private final GroupedCounts counts = new GroupedCounts();

    TopK(DataType type, int most, int kept) {
        this.most = most;
        this.kept = Math.max(LEAST_KEPT, kept);
        this.set = new GroupedSet(ElementCodec.rowBinary(type));
    }

    @Override
    protected void resize(int capacity) {
        set.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            counts.add(set.add(groups[row], arguments[0], row),
                    arguments.length == 1 ? 1 : Cells.integer(arguments[1], row, false));
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        TopK that = (TopK) other;
        for (int entry : that.set.entries(otherGroup)) {
            counts.add(set.add(group, that.set, entry), that.counts.of(entry));
        }
    }

    private int[] ranked(int group) {
        return set.entries(group, (a, b) -> Long.compare(counts.of(b), counts.of(a)));
    }

    @Override
    public void write(int group, ByteSink out) {
        int[] entries = ranked(group);
        long dropped = entries.length > kept ? counts.of(entries[kept]) : 0;
        int count = Math.min(kept, entries.length);
        Arrays.sort(entries, 0, count); // the order of appearance decides among equal counts
        StateBytes.putOwnMark(out);
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            set.writeElement(entries[i], out);
            out.putVarint(counts.of(entries[i]) - dropped);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        StateBytes.readOwnMark(in);
        int count = in.varintCount(2);
        in.require(count <= kept, "it has more values than the function keeps");
        for (int i = 0; i < count; i++) {
            counts.add(set.add(group, in), in.varint());
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return GroupedSet.arrays(set.copyValues(), groupCount,
                g -> Arrays.copyOf(ranked(g), Math.min(most, set.size(g))));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return set.sizeBytes() + counts.sizeBytes();
    }
}
