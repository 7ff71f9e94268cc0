package io.millrace.sql.aggregate.sequence;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;

/** retention: the conditions that any row has met. They count only if the first one is among them. */
final class MetConditions extends Accumulator {
    private final int conditionCount;
    private long[] met = new long[0];

    MetConditions(int conditionCount) {
        this.conditionCount = conditionCount;
    }

    @Override
    protected void resize(int capacity) {
        met = Arrays.copyOf(met, capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            met[groups[row]] |= SequenceAggregates.met(arguments, 0, row);
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        met[group] |= ((MetConditions) other).met[otherGroup];
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putLittleEndian(met[group], Integer.BYTES);
    }

    @Override
    public void read(int group, StateInput in) {
        met[group] |= in.unsigned(Integer.BYTES);
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(NumberType.UINT8, groupCount, (group, out) -> {
            for (int i = 0; i < conditionCount; i++) {
                Append.bits(out, (met[group] >> i) & met[group] & 1);
            }
        });
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * met.length;
    }
}
