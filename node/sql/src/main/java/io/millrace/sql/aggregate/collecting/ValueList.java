package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** groupArray: the first values of each group, in the order they came. They are sorted into groups only when asked for. */
final class ValueList extends Accumulator {
    private final DataType type;
    private final long most;
    private final ElementCodec codec;
    private final List<Column> blocks = new ArrayList<>();
    private long blockBytes;
    /** Values from states; they come after all blocks. */
    private ColumnBuilder tail;
    private int[] groupOf = new int[16]; // by kept value
    private int keptCount;
    private int[] counts = new int[0];
    /** An array for each group; null after a change. */
    private @Nullable ArrayColumn arranged;

    ValueList(DataType type, long most) {
        this.type = type;
        this.most = most;
        this.codec = ElementCodec.ofList(type);
        this.tail = type.newBuilder(0);
    }

    @Override
    protected void resize(int capacity) {
        counts = Arrays.copyOf(counts, capacity);
        arranged = null;
    }

    /** Counts one more value for the group, unless it is full. */
    private boolean admit(int group) {
        if (counts[group] >= most) {
            return false;
        }
        if (keptCount == groupOf.length) {
            groupOf = Arrays.copyOf(groupOf, Allowance.grownLength(groupOf.length, 0, Integer.BYTES));
        }
        groupOf[keptCount++] = group;
        counts[group]++;
        return true;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        int[] rows = new int[rowCount];
        int count = 0;
        for (int row = 0; row < rowCount; row++) {
            if (admit(groups[row])) {
                rows[count++] = row;
            }
        }
        if (count > 0) {
            endTail();
            keep(arguments[0].gather(rows, count));
        }
    }

    private void keep(Column block) {
        blocks.add(block);
        blockBytes += block.sizeBytes();
        arranged = null;
    }

    private void endTail() {
        if (tail.rowCount() > 0) {
            keep(tail.build());
            tail = type.newBuilder(0);
        }
    }

    private ArrayColumn arrange() {
        endTail();
        if (arranged == null) {
            int[] offsets = new int[counts.length + 1];
            for (int g = 0; g < counts.length; g++) {
                offsets[g + 1] = offsets[g] + counts[g];
            }
            int[] next = offsets.clone();
            int[] rows = new int[Allowance.arrayLength(keptCount, Integer.BYTES)];
            for (int i = 0; i < keptCount; i++) {
                rows[next[groupOf[i]]++] = i;
            }
            Column sorted = Allowance.leaving(_ -> 0,
                    () -> keepOnly(keepOnly(Columns.concat(type, blocks)).gather(rows, keptCount)));
            for (int g = 0; g < counts.length; g++) {
                Arrays.fill(groupOf, offsets[g], offsets[g + 1], g);
            }
            arranged = new ArrayColumn(offsets, 0, counts.length, sorted);
        }
        return arranged;
    }

    /** A copy of all values takes the place of the blocks, so that they are not in memory twice. */
    private Column keepOnly(Column all) {
        blocks.clear();
        blockBytes = 0;
        keep(all);
        return all;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ArrayColumn lists = ((ValueList) other).arrange();
        for (int e = lists.startAt(otherGroup); e < lists.endAt(otherGroup) && admit(group); e++) {
            tail.appendFrom(lists.elements(), e);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        ArrayColumn lists = arrange();
        out.putVarint(counts[group]);
        for (int e = lists.startAt(group); e < lists.endAt(group); e++) {
            ByteSink value = codec.encode(lists.elements(), e);
            codec.write(value.array(), 0, value.length(), out);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        int count = in.varintCount(1);
        in.require(count <= most, "it has more values than the function keeps");
        for (int i = 0; i < count; i++) {
            if (admit(group)) {
                codec.read(in, tail);
            } else {
                codec.skip(in);
            }
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return arrange().slice(0, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 4L * counts.length + 4L * groupOf.length + blockBytes + tail.sizeBytes();
    }
}
