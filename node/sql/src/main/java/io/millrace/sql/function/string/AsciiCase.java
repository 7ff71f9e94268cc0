package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Prepares bytes for a search that ignores the case of ASCII letters, eight bytes at a time. */
final class AsciiCase {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = ONES << 7;

    private AsciiCase() {}

    static boolean isAscii(byte[] bytes, int from, int end) {
        long seen = 0;
        int at = from;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            seen |= (long) WORDS.get(bytes, at);
        }
        for (; at < end; at++) {
            seen |= bytes[at];
        }
        return (seen & HIGH_BITS) == 0;
    }

    /** A copy with A to Z in lower case. */
    static byte[] lower(byte[] bytes, int from, int end) {
        byte[] lower = new byte[Allowance.arrayLength(end - from, 1)];
        int at = 0;
        for (; at <= lower.length - Long.BYTES; at += Long.BYTES) {
            WORDS.set(lower, at, lower((long) WORDS.get(bytes, from + at)));
        }
        for (; at < lower.length; at++) {
            lower[at] = (byte) lower(bytes[from + at]);
        }
        return lower;
    }

    private static long lower(long word) {
        long low = word & ~HIGH_BITS;
        long fromA = low + (0x80 - 'A') * ONES;
        long pastZ = low + (0x7F - 'Z') * ONES;
        return word | (fromA & ~pastZ & ~word & HIGH_BITS) >>> 2;
    }

    /** A copy of the first rows, with A to Z in lower case. */
    static StringInput lower(StringInput texts, int rowCount) {
        return StringInput.of(lowerColumn(texts, rowCount));
    }

    /** The same as a column. */
    static Column lowerColumn(StringInput texts, int rowCount) {
        if (rowCount == 0) {
            return new StringColumn(new byte[0], new int[1], 0, 0);
        }
        int from = texts.start(0);
        int[] offsets = new int[texts.isConstant() ? 2 : rowCount + 1];
        Arrays.setAll(offsets, i -> i == 0 ? 0 : texts.end(i - 1) - from);
        StringColumn lower = new StringColumn(lower(texts.bytes(), from, texts.end(rowCount - 1)), offsets, 0,
                offsets.length - 1);
        return texts.isConstant() ? new ConstColumn(lower, rowCount) : lower;
    }
}
