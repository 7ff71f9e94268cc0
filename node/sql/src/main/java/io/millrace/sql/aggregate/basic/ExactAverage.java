package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/** avg of all but floating-point numbers: the sum is exact, and only the result is rounded. */
final class ExactAverage extends Accumulator {
    /** In the count of a plain call's state: the part of the sum that did not fit follows, as 8 bytes. */
    private static final long HAS_CARRY = 1L << 62;

    private final DataType type;
    private final boolean isPlain;
    private final ExactSums sums;
    private final RowCounter counts = new RowCounter();

    /** @param isPlain whether its states are its own, and so need not wrap around as those of ClickHouse do */
    ExactAverage(DataType type, boolean isPlain) {
        this.isPlain = isPlain;
        this.type = type;
        this.sums = new ExactSums(type.shape().isSigned(),
                Math.max(type.shape().widthBytes(), ElementCodec.isPlainNumber(type) ? 8 : 16));
    }

    @Override
    protected void resize(int capacity) {
        sums.resize(capacity);
        counts.reserve(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        sums.add(arguments[0], groups, rowCount, groupCount);
        counts.add(arguments, groups, rowCount, groupCount);
    }

    @Override
    protected boolean takesRuns() {
        return true;
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        sums.addToGroup(arguments[0], group, rowCount);
        counts.addRowsToGroup(arguments, group, rowCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ExactAverage that = (ExactAverage) other;
        sums.merge(group, that.sums, otherGroup);
        counts.merge(group, that.counts, otherGroup);
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        ExactAverage that = (ExactAverage) other;
        sums.mergeAll(that.sums, otherGroups, groups, count);
        counts.mergeAll(that.counts, otherGroups, groups, count, groupCount);
    }

    @Override
    public void write(int group, ByteSink out) {
        sums.write(group, out);
        long carry = isPlain ? sums.carry(group) : 0;
        out.putVarint(counts.count(group) | (carry == 0 ? 0 : HAS_CARRY));
        if (carry != 0) {
            out.putLittleEndian(carry, Long.BYTES);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        sums.read(group, in);
        long count = in.varint();
        if (isPlain && (count & HAS_CARRY) != 0) {
            count -= HAS_CARRY;
            sums.addCarry(group, in.signed(Long.BYTES));
        }
        counts.addCount(group, count);
    }

    @Override
    protected Column finish(int groupCount) {
        if (!TimeType.isTime(type) && !(type instanceof TimeOfDayType)) {
            double one = Math.pow(10, type.scale());
            double[] out = new double[groupCount];
            for (int g = 0; g < groupCount; g++) {
                out[g] = sums.toDouble(g) / one / counts.count(g);
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, groupCount);
        }
        // Of no rows: 1970.
        return Kernels.longs(type, groupCount, g -> counts.count(g) == 0 ? 0 : rounded(sums.sum(g), counts.count(g)));
    }

    /** Halves go to the even neighbour, as in ClickHouse. */
    private static long rounded(BigInteger sum, long count) {
        return new BigDecimal(sum).divide(BigDecimal.valueOf(count), 0, RoundingMode.HALF_EVEN).longValue();
    }

    @Override
    public long sizeBytes(int groupCount) {
        return sums.sizeBytes() + counts.sizeBytes(groupCount);
    }
}
