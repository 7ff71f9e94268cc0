package io.millrace.values.type.decimal;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import java.util.function.IntToLongFunction;
import java.util.function.LongBinaryOperator;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Computes a column of decimals in longs, which is many times as fast as in {@link java.math.BigInteger}. If a value or a result needs
 * more, it gives up on the column, and the caller takes the general way, which also reports the errors.
 */
public final class LongDecimals {
    private static final int MOST_POWER = 18;

    private LongDecimals() {}

    /**
     * @param operator from the unscaled values of both columns to that of the result; throws ArithmeticException if it has none
     * @return null if it has given up
     */
    public static @Nullable Column combine(DecimalType result, Column left, DataType leftType, Column right,
            DataType rightType, LongBinaryOperator operator) {
        LongInput x = unscaled(left, leftType);
        LongInput y = unscaled(right, rightType);
        if (x == null || y == null) {
            return null;
        }
        return of(result, left.rowCount(), row -> operator.applyAsLong(x.at(row), y.at(row)));
    }

    /** As {@link #combine}, of one column. */
    public static @Nullable Column map(DecimalType result, Column column, DataType type, LongUnaryOperator operator) {
        LongInput x = unscaled(column, type);
        return x == null ? null : of(result, column.rowCount(), row -> operator.applyAsLong(x.at(row)));
    }

    /** As {@link #combine}, from the unscaled value of each row. */
    static @Nullable Column of(DecimalType result, int rowCount, IntToLongFunction unscaled) {
        long[] values = new long[rowCount];
        try {
            for (int row = 0; row < rowCount; row++) {
                values[row] = unscaled.applyAsLong(row);
            }
        } catch (ArithmeticException _) {
            return null; // the general way decides whether this is an error
        }
        if (result.widthBytes() > Long.BYTES) {
            return widened(values, result.widthBytes());
        }
        return result.widthBytes() == Long.BYTES || fitInts(values) ? ColumnShapes.ofLongs(result, values, rowCount)
                : null;
    }

    /** @throws ArithmeticException if the product does not fit a long */
    public static long timesPowerOfTen(long value, int exponent) {
        if (exponent > MOST_POWER) {
            throw new ArithmeticException("no long has the power " + exponent + " of ten");
        }
        return Math.multiplyExact(value, Integers.powerOfTen(exponent));
    }

    /** Null if a value does not fit a long. */
    private static @Nullable LongInput unscaled(Column column, DataType type) {
        boolean isSigned = TypeTraits.isSigned(type);
        int rowCount = column instanceof ConstColumn ? 1 : column.rowCount();
        long misfits = 0;
        if (Cells.plain(column) instanceof FixedBytesColumn wide) {
            long[] values = new long[rowCount];
            for (int row = 0; row < rowCount; row++) {
                values[row] = wide.wordAt(row, 0);
                misfits |= isSigned ? 0 : values[row] >> 63;
                for (int word = 1; word < wide.width() / Long.BYTES; word++) {
                    misfits |= wide.wordAt(row, word) ^ values[row] >> 63;
                }
            }
            Column narrow = new LongColumn(values, 0, rowCount);
            return misfits != 0 ? null
                    : LongInput.of(column instanceof ConstColumn ? new ConstColumn(narrow, 1) : narrow, true);
        }
        LongInput values = LongInput.of(column, isSigned);
        for (int row = 0; !isSigned && row < rowCount; row++) {
            misfits |= values.at(row) >> 63;
        }
        return misfits == 0 ? values : null;
    }

    private static boolean fitInts(long[] values) {
        long misfits = 0;
        for (long value : values) {
            misfits |= value ^ (int) value;
        }
        return misfits == 0;
    }

    private static Column widened(long[] values, int widthBytes) {
        ByteSink out = new ByteSink(Allowance.arrayLength((long) widthBytes * values.length, 1));
        for (long value : values) {
            out.putWord(value, Long.BYTES);
            for (int word = 1; word < widthBytes / Long.BYTES; word++) {
                out.putWord(value >> 63, Long.BYTES);
            }
        }
        return new FixedBytesColumn(out.array(), widthBytes, 0, values.length);
    }
}
