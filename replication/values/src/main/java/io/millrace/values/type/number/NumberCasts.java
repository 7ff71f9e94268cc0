package io.millrace.values.type.number;

import io.millrace.values.column.Append;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.ValueCast;
import org.jspecify.annotations.Nullable;

/** Among numbers and Bool. Integers wrap, floats are cut towards zero. */
public final class NumberCasts {
    private NumberCasts() {}

    static Conversion of(DataType from, NumberType to) {
        if (to.isFloating()) {
            return column -> toFloat(column, from, to);
        }
        if (NumberRules.isFloating(from)) {
            return column -> fromFloat(column, from, to);
        }
        if (from.shape().widthBytes() == to.widthBytes()) {
            return column -> column;
        }
        return column -> ColumnShapes.ofLongs(to, longs(LongInput.of(column, from), column.rowCount()),
                column.rowCount());
    }

    private static long[] longs(LongInput in, int n) {
        long[] out = new long[n];
        for (int i = 0; i < n; i++) {
            out[i] = in.at(i);
        }
        return out;
    }

    /** Also of decimals and wide integers. */
    public static Column toFloat(Column column, DataType from, NumberType target) {
        DoubleInput in = DoubleInput.of(column, from);
        double[] out = new double[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            out[i] = in.at(i);
        }
        return ColumnShapes.ofDoubles(target, out, out.length);
    }

    private static Column fromFloat(Column column, DataType from, NumberType target) {
        DoubleInput in = DoubleInput.of(column, from);
        long[] out = new long[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            double v = in.at(i);
            if (Double.isNaN(v) || Double.isInfinite(v)) {
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        "Unexpected inf or nan to integer conversion");
            }
            out[i] = v >= 0x1p63 ? v >= 0x1p64 ? Long.MIN_VALUE : (long) (v - 0x1p63) ^ Long.MIN_VALUE : (long) v;
        }
        return ColumnShapes.ofLongs(target, out, out.length);
    }

    static Column toBool(Column column, DataType from) {
        DoubleInput in = DoubleInput.of(column, from);
        byte[] out = new byte[column.rowCount()];
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) (in.at(i) != 0 ? 1 : 0);
        }
        return new ByteColumn(out, 0, out.length);
    }

    static @Nullable ValueCast ofValue(DataType from, NumberType to) {
        if (!to.isFloating()) {
            return NumberRules.isInteger(from) ? ValueCast.ofBits(bits -> bits) : null;
        }
        if (!NumberRules.isNumber(from)) {
            return null;
        }
        boolean isFloat = NumberRules.isFloating(from);
        return (bits, out) -> {
            if (from == NumberType.UINT64 && bits < 0) {
                return false;
            }
            double value = isFloat ? Double.longBitsToDouble(bits) : (double) bits;
            if (to == NumberType.FLOAT32) {
                Append.floating(out, (float) value);
            } else {
                Append.floating(out, value);
            }
            return true;
        };
    }
}
