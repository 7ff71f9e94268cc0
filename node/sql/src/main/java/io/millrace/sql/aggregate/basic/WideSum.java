package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;

/** A sum of 16 or 32 bytes: of decimals and wide integers. */
final class WideSum extends Accumulator {
    private final ExactSums sums;
    private final int widthBytes;
    private final boolean checksOverflow;

    WideSum(DataType type, DataType result, boolean checksOverflow) {
        this.widthBytes = result.shape().widthBytes();
        this.sums = new ExactSums(type.shape().isSigned(), widthBytes);
        this.checksOverflow = checksOverflow;
    }

    @Override
    protected void resize(int capacity) {
        sums.resize(capacity);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        sums.add(arguments[0], groups, rowCount, groupCount);
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        sums.addToGroup(arguments[0], group, rowCount);
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        sums.merge(group, ((WideSum) other).sums, otherGroup);
    }

    @Override
    protected void mergeGroups(Accumulator other, int[] otherGroups, int[] groups, int count, int groupCount) {
        sums.mergeAll(((WideSum) other).sums, otherGroups, groups, count);
    }

    @Override
    public void write(int group, ByteSink out) {
        sums.write(group, out);
    }

    @Override
    public void read(int group, StateInput in) {
        sums.read(group, in);
    }

    @Override
    protected Column finish(int groupCount) {
        for (int g = 0; checksOverflow && g < groupCount; g++) {
            if (!sums.fits(g, widthBytes / Long.BYTES)) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Decimal sum overflow: " + sums.sum(g));
            }
        }
        return new FixedBytesColumn(states(groupCount).bytes(), widthBytes, 0, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return sums.sizeBytes();
    }
}
