package io.millrace.sql.bulk;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import java.util.Arrays;

/**
 * Numbers of up to eight bytes as bits that are equal exactly when the numbers are one key. Zero has one key whatever its sign, and so
 * have all NaNs. The bits of NULL are zero. Each loop is a method of its own, so that the compiler treats each by its own profile.
 */
final class KeyBits {
    private KeyBits() {}

    /** Writes the bits of each row, extended by zeros. The column has any form. */
    static void read(Column column, int rowCount, long[] out) {
        switch (column) {
            case LongColumn c -> System.arraycopy(c.values(), c.offset(), out, 0, rowCount);
            case IntColumn c -> read(c.values(), c.offset(), rowCount, out);
            case ShortColumn c -> read(c.values(), c.offset(), rowCount, out);
            case ByteColumn c -> read(c.values(), c.offset(), rowCount, out);
            case FloatColumn c -> read(c.values(), c.offset(), rowCount, out);
            case DoubleColumn c -> read(c.values(), c.offset(), rowCount, out);
            case DictionaryColumn c -> read(c.slice(0, rowCount).copyFlat(), rowCount, out);
            case NullableColumn c -> {
                read(c.values(), rowCount, out);
                clearNulls(c.nulls(), c.offset(), rowCount, out);
            }
            case ConstColumn c -> {
                long[] one = new long[1];
                read(c.single(), 1, one);
                Arrays.fill(out, 0, rowCount, one[0]);
            }
            default -> throw new IllegalArgumentException("no numbers in " + column.getClass().getSimpleName());
        }
    }

    private static void read(int[] in, int offset, int rowCount, long[] out) {
        for (int i = 0; i < rowCount; i++) {
            out[i] = in[offset + i] & 0xFFFF_FFFFL;
        }
    }

    private static void read(short[] in, int offset, int rowCount, long[] out) {
        for (int i = 0; i < rowCount; i++) {
            out[i] = in[offset + i] & 0xFFFFL;
        }
    }

    private static void read(byte[] in, int offset, int rowCount, long[] out) {
        for (int i = 0; i < rowCount; i++) {
            out[i] = in[offset + i] & 0xFFL;
        }
    }

    private static void read(float[] in, int offset, int rowCount, long[] out) {
        for (int i = 0; i < rowCount; i++) {
            out[i] = in[offset + i] == 0 ? 0 : Float.floatToIntBits(in[offset + i]) & 0xFFFF_FFFFL;
        }
    }

    private static void read(double[] in, int offset, int rowCount, long[] out) {
        for (int i = 0; i < rowCount; i++) {
            out[i] = in[offset + i] == 0 ? 0 : Double.doubleToLongBits(in[offset + i]);
        }
    }

    private static void clearNulls(byte[] nulls, int offset, int rowCount, long[] bits) {
        for (int i = 0; i < rowCount; i++) {
            bits[i] &= (nulls[offset + i] & 0xFF) - 1 >> 31;
        }
    }
}
