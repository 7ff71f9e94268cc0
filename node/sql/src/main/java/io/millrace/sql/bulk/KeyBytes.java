package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumn;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The rows of a column of any form as ranges of bytes that are equal exactly when the values are one key. The range of NULL is empty.
 * The bytes of strings are the column's own; arrays and tuples are written out.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyBytes(byte[] bytes, int[] starts, int[] ends) {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    // Odd numbers with well mixed bits.
    private static final long FIRST = 0x9E3779B97F4A7C15L;
    private static final long SECOND = 0xC2B2AE3D27D4EB4FL;
    private static final long THIRD = 0xD6E8FEB86659FD93L;

    static KeyBytes of(Column column, int rowCount) {
        int[] starts = new int[Allowance.arrayLength(rowCount, 2 * Integer.BYTES)];
        int[] ends = new int[rowCount];
        byte[] bytes = switch (column) {
            case ConstColumn c -> {
                KeyBytes one = of(c.single(), 1);
                Arrays.fill(starts, one.starts[0]);
                Arrays.fill(ends, one.ends[0]);
                yield one.bytes;
            }
            case DictionaryColumn c -> locateEntries(c, starts, ends);
            case NullableColumn c -> locate(c.values(), starts, ends);
            default -> locate(column, starts, ends);
        };
        if (canHaveNulls(column)) {
            for (int i = 0; i < rowCount; i++) {
                ends[i] = column.isNull(i) ? starts[i] : ends[i];
            }
        }
        return new KeyBytes(bytes, starts, ends);
    }

    static boolean canHaveNulls(Column column) {
        return column instanceof NullableColumn || (column instanceof DictionaryColumn d && d.isNullable())
                || (column instanceof ConstColumn && column.isNull(0));
    }

    private static byte[] locate(Column plain, int[] starts, int[] ends) {
        if (plain instanceof StringColumn c) {
            System.arraycopy(c.offsets(), c.offset(), starts, 0, starts.length);
            System.arraycopy(c.offsets(), c.offset() + 1, ends, 0, ends.length);
            return c.bytes();
        }
        if (plain instanceof FixedBytesColumn c) {
            for (int i = 0; i < starts.length; i++) {
                starts[i] = c.startAt(i);
                ends[i] = starts[i] + c.width();
            }
            return c.bytes();
        }
        TextKey text = new TextKey();
        for (int i = 0; i < starts.length; i++) {
            starts[i] = text.length();
            text.put(plain, i);
            ends[i] = text.length();
        }
        return text.bytes();
    }

    private static byte[] locateEntries(DictionaryColumn column, int[] starts, int[] ends) {
        if (!(column.dictionary() instanceof StringColumn entries)) {
            return locate(Cells.plain(column.slice(0, starts.length).copyFlat()), starts, ends);
        }
        for (int i = 0; i < starts.length; i++) {
            int code = column.codeAt(i);
            starts[i] = entries.startAt(code);
            ends[i] = entries.endAt(code);
        }
        return entries.bytes();
    }

    boolean isEqual(int row, byte[] other, int from, int end) {
        int start = starts[row];
        int length = ends[row] - start;
        return length == end - from && ShortBytes.equal(bytes, start, other, from, length);
    }

    /** Writes a hash of each row. That of an empty range is zero. */
    void hash(long[] out) {
        for (int i = 0; i < starts.length; i++) {
            out[i] = hash(bytes, starts[i], ends[i] - starts[i]);
        }
    }

    private static long hash(byte[] bytes, int from, int length) {
        if (length <= Long.BYTES) {
            return length == 0 ? 0 : fold(word(bytes, from, length) ^ FIRST, SECOND + 2L * length);
        }
        // Two chains that do not wait for each other. The last words may overlap those before.
        long even = FIRST + length;
        long odd = SECOND;
        int end = from + length;
        for (int i = from; i < end - 16; i += 16) {
            even = fold(even ^ (long) LONGS.get(bytes, i), SECOND);
            odd = fold(odd ^ (long) LONGS.get(bytes, i + 8), THIRD);
        }
        return fold(even ^ (long) LONGS.get(bytes, Math.max(from, end - 16)), SECOND)
                + fold(odd ^ (long) LONGS.get(bytes, end - 8), THIRD) + length * FIRST;
    }

    private static long fold(long a, long b) {
        return a * b ^ Math.multiplyHigh(a, b);
    }

    /** One to eight bytes. */
    private static long word(byte[] bytes, int from, int length) {
        if (from <= bytes.length - Long.BYTES) {
            return (long) LONGS.get(bytes, from) & -1L >>> 64 - 8 * length;
        }
        long word = 0;
        for (int i = length - 1; i >= 0; i--) {
            word = word << 8 | bytes[from + i] & 0xFF;
        }
        return word;
    }
}
