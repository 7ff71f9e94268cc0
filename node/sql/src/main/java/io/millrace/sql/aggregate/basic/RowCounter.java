package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;

/** count. */
final class RowCounter extends Accumulator {
    private long[] counts = new long[0];

    @Override
    protected void resize(int capacity) {
        counts = Arrays.copyOf(counts, capacity);
    }

    @Override
    protected Column prepared(Column argument) {
        return argument;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int i = 0; i < rowCount; i++) {
            counts[groups[i]]++;
        }
    }

    @Override
    protected boolean takesRuns() {
        return true;
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        counts[group] += rowCount;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        counts[group] += ((RowCounter) other).counts[otherGroup];
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        long[] theirs = ((RowCounter) other).counts;
        for (int i = 0; i < count; i++) {
            counts[groups[i]] += theirs[otherGroups[i]];
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(counts[group]);
    }

    @Override
    public void read(int group, StateInput in) {
        counts[group] += in.varint();
    }

    @Override
    protected Column finish(int groupCount) {
        return ColumnShapes.ofLongs(NumberType.UINT64, Arrays.copyOf(counts, groupCount), groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * counts.length;
    }

    void addCount(int group, long count) {
        counts[group] += count;
    }

    long count(int group) {
        return counts[group];
    }
}
