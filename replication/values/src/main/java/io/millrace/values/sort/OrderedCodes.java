package io.millrace.values.sort;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.type.DataType;

/**
 * Longs whose signed order is the order of the values, for types of up to eight bytes. Floats: -0.0 is 0.0, every NaN is the
 * same and comes last.
 */
public final class OrderedCodes {
    public static final long NAN = Long.MAX_VALUE;

    private OrderedCodes() {}

    public static boolean isSupported(DataType type) {
        return type.shape() instanceof Shape.OfInteger || type.shape() instanceof Shape.OfFloat;
    }

    /** Fills {@code out[0, rowCount)} from a plain column of a supported type. */
    public static void load(DataType type, Column column, long[] out) {
        boolean unsigned = !type.shape().isSigned();
        int count = column.rowCount();
        switch (column) {
            case ByteColumn c -> load(c.values(), c.offset(), count, unsigned ? 0xFFL : -1L, out);
            case ShortColumn c -> load(c.values(), c.offset(), count, unsigned ? 0xFFFFL : -1L, out);
            case IntColumn c -> load(c.values(), c.offset(), count, unsigned ? 0xFFFF_FFFFL : -1L, out);
            case LongColumn c -> load(c.values(), c.offset(), count, unsigned ? Long.MIN_VALUE : 0, out);
            case FloatColumn c -> load(c.values(), c.offset(), count, out);
            case DoubleColumn c -> load(c.values(), c.offset(), count, out);
            default -> throw new IllegalArgumentException("no codes for " + type.text() + " in "
                    + column.getClass().getSimpleName());
        }
    }

    private static void load(byte[] values, int offset, int count, long mask, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + i] & mask;
        }
    }

    private static void load(short[] values, int offset, int count, long mask, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + i] & mask;
        }
    }

    private static void load(int[] values, int offset, int count, long mask, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + i] & mask;
        }
    }

    private static void load(long[] values, int offset, int count, long flip, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = values[offset + i] ^ flip;
        }
    }

    private static void load(float[] values, int offset, int count, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = code(values[offset + i]);
        }
    }

    private static void load(double[] values, int offset, int count, long[] out) {
        for (int i = 0; i < count; i++) {
            out[i] = code(values[offset + i]);
        }
    }

    private static long code(double value) {
        if (Double.isNaN(value)) {
            return NAN;
        }
        long bits = Double.doubleToRawLongBits(value + 0.0);
        return bits ^ (bits >> 63) >>> 1;
    }
}
