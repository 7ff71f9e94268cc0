package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;

/** groupUniqArray: the first distinct values of each group, in the order they came. */
final class UniqueValues extends Accumulator {
    private final long most;
    private final GroupedSet set;

    UniqueValues(DataType type, long most) {
        this.most = most;
        this.set = new GroupedSet(ElementCodec.ofSet(type));
    }

    @Override
    protected void resize(int capacity) {
        set.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            if (set.size(groups[row]) < most) {
                set.add(groups[row], arguments[0], row);
            }
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        GroupedSet source = ((UniqueValues) other).set;
        for (int entry : source.entries(otherGroup)) {
            if (set.size(group) < most) {
                set.add(group, source, entry);
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        set.writeSet(group, out);
    }

    @Override
    public void read(int group, StateInput in) {
        for (int left = in.varintCount(1); left > 0; left--) {
            if (set.size(group) < most) {
                set.add(group, in);
            } else {
                set.skip(in);
            }
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return GroupedSet.arrays(set.copyValues(), groupCount, set::entries);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return set.sizeBytes();
    }
}
