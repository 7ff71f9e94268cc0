package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * Finds one text in another in linear time. What the JDK does for that takes the product of both lengths at worst, and the
 * whole JVM may wait for it.
 */
public final class TextSearch {
    /** The plain search is faster for needles up to this length, and at worst slower by this factor. */
    private static final int SHORT_PART = 256;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = ONES << 7;

    @FunctionalInterface
    private interface Units {
        int at(int index);
    }

    private TextSearch() {}

    /** As {@link String#indexOf(String, int)}. */
    public static int indexOf(String text, String part, int from) {
        return part.length() <= SHORT_PART
                ? text.indexOf(part, from)
                : indexOfLong(text::charAt, Math.max(0, from), text.length(), part::charAt, part.length());
    }

    /** @return where in {@code text} the part begins, or -1 */
    public static int indexOf(byte[] text, int from, int end, byte[] part, int partFrom, int partEnd) {
        int length = partEnd - partFrom;
        if (length == 0) {
            return from;
        }
        if (length > SHORT_PART) {
            return indexOfLong(i -> text[i], from, end, i -> part[partFrom + i], length);
        }
        // Eight places at a time, by the first, the middle and the last byte of the part.
        int span = length - 1;
        long first = (part[partFrom] & 0xFF) * ONES;
        long middle = (part[partFrom + span / 2] & 0xFF) * ONES;
        long last = (part[partFrom + span] & 0xFF) * ONES;
        int wordsEnd = end - length - 6;
        int at = from;
        for (; (at = nextMarked(text, at, wordsEnd, span, first, middle, last)) < wordsEnd; at += Long.BYTES) {
            for (long marks = marks(text, at, span, first, middle, last); marks != 0; marks &= marks - 1) {
                int place = at + (Long.numberOfTrailingZeros(marks) >>> 3);
                if (Arrays.equals(text, place, place + length, part, partFrom, partEnd)) {
                    return place;
                }
            }
        }
        for (; at <= end - length; at++) {
            if (text[at] == (byte) first && Arrays.equals(text, at, at + length, part, partFrom, partEnd)) {
                return at;
            }
        }
        return -1;
    }

    /** A loop of its own: only without a call in it does the JIT unroll it and drop the checks of bounds. */
    private static int nextMarked(byte[] text, int from, int end, int span, long first, long middle, long last) {
        int at = from;
        while (at < end && marks(text, at, span, first, middle, last) == 0) {
            at += Long.BYTES;
        }
        return at;
    }

    /** The high bit of each of eight places at which the three bytes are right, and perhaps of some after one. */
    private static long marks(byte[] text, int at, int span, long first, long middle, long last) {
        long differences = ((long) WORDS.get(text, at) ^ first) | ((long) WORDS.get(text, at + (span >> 1)) ^ middle)
                | ((long) WORDS.get(text, at + span) ^ last);
        return (differences - ONES) & ~differences & HIGH_BITS;
    }

    /** Where the byte first comes, or {@code end}. */
    static int until(byte[] text, int from, int end, byte stop) {
        long stops = (stop & 0xFF) * ONES;
        int at = from;
        for (; at < end && at <= text.length - Long.BYTES; at += Long.BYTES) {
            long differences = (long) WORDS.get(text, at) ^ stops;
            long marks = (differences - ONES) & ~differences & HIGH_BITS;
            if (marks != 0) {
                return Math.min(end, at + (Long.numberOfTrailingZeros(marks) >>> 3));
            }
        }
        while (at < end && text[at] != stop) {
            at++;
        }
        return Math.min(at, end);
    }

    /** Calls {@code action} for each row that contains the part. It searches the bytes of all rows at once. */
    static void forRowsWith(StringInput texts, int rowCount, byte[] part, IntConsumer action) {
        boolean isByRow = texts.isConstant() || part.length == 0 || part.length > SHORT_PART;
        for (int row = 0; row < rowCount; row++) {
            int end = texts.end(isByRow ? row : rowCount - 1);
            int found = indexOf(texts.bytes(), texts.start(row), end, part, 0, part.length);
            if (found < 0 && !isByRow) {
                return;
            }
            while (!isByRow && texts.end(row) <= found) {
                row++;
            }
            if (found >= 0 && found + part.length <= texts.end(row)) {
                action.accept(row);
            }
        }
    }

    /** The algorithm of Knuth, Morris and Pratt. */
    private static int indexOfLong(Units text, int from, int end, Units part, int length) {
        if (length > end - from) {
            return -1;
        }
        // For each prefix of the needle: the length of its longest proper suffix that is also a prefix.
        int[] borders = new int[Allowance.arrayLength(length, Integer.BYTES)];
        for (int i = 1, same = 0; i < length; i++) {
            while (same > 0 && part.at(i) != part.at(same)) {
                same = borders[same - 1];
            }
            same += part.at(i) == part.at(same) ? 1 : 0;
            borders[i] = same;
        }
        for (int i = from, same = 0; i < end; i++) {
            while (same > 0 && text.at(i) != part.at(same)) {
                same = borders[same - 1];
            }
            same += text.at(i) == part.at(same) ? 1 : 0;
            if (same == length) {
                return i - length + 1;
            }
        }
        return -1;
    }
}
