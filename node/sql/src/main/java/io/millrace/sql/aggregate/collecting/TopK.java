package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.CountedValues;
import io.millrace.sql.aggregate.state.ElementCodec;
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
final class TopK extends CountedValues {
    private static final int LEAST_KEPT = 256;

    private final int most;
    private final int kept;

    TopK(DataType type, int most, int kept) {
        super(ElementCodec.rowBinary(type));
        this.most = most;
        this.kept = Math.max(LEAST_KEPT, kept);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            addCount(set.add(groups[row], arguments[0], row),
                    arguments.length == 1 ? 1 : Cells.integer(arguments[1], row, false));
        }
    }

    private int[] ranked(int group) {
        return set.entries(group, (a, b) -> Long.compare(count(b), count(a)));
    }

    @Override
    public void write(int group, ByteSink out) {
        int[] entries = ranked(group);
        long dropped = entries.length > kept ? count(entries[kept]) : 0;
        int count = Math.min(kept, entries.length);
        Arrays.sort(entries, 0, count); // the order of appearance decides among equal counts
        StateBytes.putOwnMark(out);
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            set.writeElement(entries[i], out);
            out.putVarint(count(entries[i]) - dropped);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        StateBytes.readOwnMark(in);
        int count = in.varintCount(2);
        in.require(count <= kept, "it has more values than the function keeps");
        for (int i = 0; i < count; i++) {
            addCount(set.add(group, in), in.varint());
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return GroupedSet.arrays(set.copyValues(), groupCount,
                g -> Arrays.copyOf(ranked(g), Math.min(most, set.size(g))));
    }
}
