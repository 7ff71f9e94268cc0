package io.millrace.sql.function.logic;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Compares integers with a constant, without widening the column and without a branch. Each comparison holds for one
 * range of the type's values, if a range may wrap around from the greatest value to the least.
 *
 * @param constant may be beyond the type of a column of up to 4 bytes
 * @param ifLess whether it holds for a value that is less than the constant; likewise the others
 */
record ConstantComparison(long constant, boolean ifLess, boolean ifEqual, boolean ifGreater) {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGHEST = ONES << 7;

    private record Range(long first, long length) {}

    /** Returns false, and does nothing, for any other column. */
    boolean apply(Column column, boolean isSigned, byte[] out) {
        switch (column) {
            case ByteColumn c -> bytes(c.values(), c.offset(), range(Byte.SIZE, isSigned), out);
            case ShortColumn c -> shorts(c.values(), c.offset(), range(Short.SIZE, isSigned), out);
            case IntColumn c -> ints(c.values(), c.offset(), range(Integer.SIZE, isSigned), out);
            case LongColumn c -> longs(c.values(), c.offset(), isSigned ? Long.MIN_VALUE : 0, out);
            default -> {
                return false;
            }
        }
        return true;
    }

    private Range range(int bits, boolean isSigned) {
        long least = isSigned ? -1L << (bits - 1) : 0;
        long end = least + (1L << bits);
        long equalFrom = Math.clamp(constant, least, end);
        long greaterFrom = Math.clamp(constant, least - 1, end - 1) + 1;
        long length = (ifLess ? equalFrom - least : 0) + (ifEqual ? greaterFrom - equalFrom : 0)
                + (ifGreater ? end - greaterFrom : 0);
        return new Range(ifGreater && !ifEqual ? greaterFrom : ifLess ? least : equalFrom, length);
    }

    private static void bytes(byte[] values, int from, Range range, byte[] out) {
        int first = (int) range.first();
        int length = (int) range.length();
        int whole = length == 0 ? 0 : out.length & -Long.BYTES;
        long firsts = (first & 0xFF) * ONES;
        long lasts = (length - 1) * ONES;
        for (int i = 0; i < whole; i += Long.BYTES) {
            WORDS.set(out, i, within((long) WORDS.get(values, from + i), firsts, lasts));
        }
        for (int i = whole; i < out.length; i++) {
            out[i] = (byte) ((((values[from + i] - first) & 0xFF) - length) >>> 31);
        }
    }

    /**
     * For eight bytes at once: 1 for each that is at most the byte of {@code lasts} beyond that of {@code firsts}.
     * The highest bits are subtracted apart, so that no borrow reaches the next byte.
     */
    private static long within(long values, long firsts, long lasts) {
        long distances = ((values | HIGHEST) - (firsts & ~HIGHEST)) ^ ((values ^ ~firsts) & HIGHEST);
        long lowerBitsFit = (lasts | HIGHEST) - (distances & ~HIGHEST);
        return ((lasts & ~distances) | (~(lasts ^ distances) & lowerBitsFit)) >>> 7 & ONES;
    }

    /** It computes in longs, because the JIT vectorizes no loop that narrows ints. */
    private static void shorts(short[] values, int from, Range range, byte[] out) {
        long first = range.first();
        long length = range.length();
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) ((((values[from + i] - first) & 0xFFFF) - length) >>> 63);
        }
    }

    private static void ints(int[] values, int from, Range range, byte[] out) {
        int first = (int) range.first();
        long length = range.length();
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) ((Integer.toUnsignedLong(values[from + i] - first) - length) >>> 63);
        }
    }

    /** A range may not have all values here, so the rows are tested for the one outcome that differs from the two others. */
    private void longs(long[] values, int from, long least, byte[] out) {
        boolean isNegated = ifLess ? ifEqual || ifGreater : ifEqual && ifGreater;
        Range range = ifLess != isNegated ? new Range(least, constant - least)
                : ifEqual != isNegated ? new Range(constant, 1) : new Range(constant + 1, least - 1 - constant);
        longs(values, from, range, isNegated ? 1 : 0, out);
    }

    private static void longs(long[] values, int from, Range range, int flip, byte[] out) {
        long first = range.first();
        long length = range.length();
        for (int i = 0; i < out.length; i++) {
            long distance = values[from + i] - first;
            // The borrow of an unsigned subtraction.
            out[i] = (byte) (((~distance & length) | ((~distance | length) & (distance - length))) >>> 63 ^ flip);
        }
    }
}
