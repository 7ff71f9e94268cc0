package io.millrace.sql.aggregate.statistic;

import io.millrace.sql.aggregate.ListAccumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import java.util.List;

/** Keeps all pairs of numbers that have no NaN, as the bits of doubles. */
abstract class PointList extends ListAccumulator {
    static final int X = 0;
    static final int Y = 1;

    private final List<DataType> types;

    PointList(List<DataType> types) {
        this.types = types;
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        DoubleInput x = DoubleInput.of(arguments[0], types.getFirst());
        DoubleInput y = DoubleInput.of(arguments[1], types.getLast());
        for (int row = 0; row < rowCount; row++) {
            if (!Double.isNaN(x.at(row)) && !Double.isNaN(y.at(row))) {
                append(groups[row], Double.doubleToLongBits(x.at(row)), Double.doubleToLongBits(y.at(row)));
            }
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(size(group) / 2);
        out.putVarint(size(group) / 2);
        for (int side = 0; side < 2; side++) {
            for (int i = side; i < size(group); i += 2) {
                out.putLittleEndian(at(group, i), Double.BYTES);
            }
        }
    }

    @Override
    public void read(int group, StateInput in) {
        int count = in.varintCount(2 * Double.BYTES);
        in.require(in.varint() == count, "the samples have different sizes");
        StateInput first = new StateInput().over(in.bytes(), in.skip(count * Double.BYTES), in.position());
        for (int i = 0; i < count; i++) {
            append(group, first.signed(Double.BYTES), in.signed(Double.BYTES));
        }
    }

    final double value(int group, int point, int axis) {
        return Double.longBitsToDouble(at(group, 2 * point + axis));
    }
}
