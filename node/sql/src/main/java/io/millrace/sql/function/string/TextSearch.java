package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Finds one text in another in linear time. What the JDK does for that takes the product of both lengths at worst, and the
 * whole JVM may wait for it.
 */
public final class TextSearch {
    /** The plain search is faster for needles up to this length, and at worst slower by this factor. */
    static final int SHORT_PART = 256;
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
        if (length == 1) {
            int place = until(text, from, end, part[partFrom]);
            return place < end ? place : -1;
        }
        if (length > SHORT_PART) {
            return indexOfLong(i -> text[i], from, end, i -> part[partFrom + i], length);
        }
        // Eight places at a time, by the first, the middle and the last byte of the part.
        int span = length - 1;
        long first = (part[partFrom] & 0xFF) * ONES;
        long middle = (part[partFrom + span / 2] & 0xFF) * ONES;
        long last = (part[partFrom + span] & 0xFF) * ONES;
        // The words may reach beyond the end of the text, so that most texts need no loop over their last bytes.
        int lastPlace = end - length;
        int wordsEnd = Math.min(lastPlace + 1, text.length - length - 6);
        int at = from;
        for (; (at = nextMarked(text, at, wordsEnd, span, first, middle, last)) < wordsEnd; at += Long.BYTES) {
            for (long marks = marks(text, at, span, first, middle, last); marks != 0; marks &= marks - 1) {
                int place = at + (Long.numberOfTrailingZeros(marks) >>> 3);
                if (place <= lastPlace && ShortBytes.equal(text, place, part, partFrom, length)) {
                    return place;
                }
            }
        }
        for (; at <= lastPlace; at++) {
            if (text[at] == (byte) first && ShortBytes.equal(text, at, part, partFrom, length)) {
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
    public static int until(byte[] text, int from, int end, byte stop) {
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

    /** Where one of three ASCII characters first comes, or {@code end}. They need not differ. */
    static int untilAny(byte[] text, int from, int end, char first, char second, char third) {
        int at = from;
        for (; at < end && at <= text.length - Long.BYTES; at += Long.BYTES) {
            long word = (long) WORDS.get(text, at);
            long marks = ((word ^ first * ONES) - ONES | (word ^ second * ONES) - ONES | (word ^ third * ONES) - ONES)
                    & ~word
                    & HIGH_BITS;
            if (marks != 0) {
                return Math.min(end, at + (Long.numberOfTrailingZeros(marks) >>> 3));
            }
        }
        while (at < end && text[at] != first && text[at] != second && text[at] != third) {
            at++;
        }
        return Math.min(at, end);
    }

    /** A bit for each of up to 64 places at which the byte is, the first place in the lowest. */
    static long bitsOf(byte[] text, int from, int end, byte wanted) {
        int count = Math.min(end - from, Long.SIZE);
        long bits = 0;
        for (int i = 0; i < count; i += Long.BYTES) {
            long word = from + i <= text.length - Long.BYTES ? (long) WORDS.get(text, from + i)
                    : ShortBytes.wordAt(text, from + i, end);
            long differences = word ^ (wanted & 0xFF) * ONES;
            long marks = ~((differences & ~HIGH_BITS) + ~HIGH_BITS | differences) & HIGH_BITS;
            // The product has the eight marks in its highest byte.
            bits |= marks * 0x0002_0408_1020_4081L >>> 56 << i;
        }
        return bits & -1L >>> Long.SIZE - count;
    }

    /** For each row, 1 if it starts with the part, or else ends with it. */
    static byte[] rowsWithAffix(StringInput texts, int rowCount, byte[] part, boolean isPrefix) {
        byte[] text = texts.bytes();
        byte[] truths = new byte[rowCount];
        long firstWord = ShortBytes.wordAt(part, 0, part.length);
        for (int row = 0; row < rowCount; row++) {
            int length = Math.min(part.length, texts.length(row));
            int at = isPrefix ? texts.start(row) : texts.end(row) - length;
            // Branch-free for a short part, as the answer is often hard to predict.
            long differences = ShortBytes.wordAt(text, at, at + length) ^ firstWord | part.length - length;
            truths[row] = (byte) (Long.numberOfLeadingZeros(differences) / Long.SIZE);
            if (part.length > Long.BYTES && differences == 0 && !ShortBytes.equal(text, at, part, 0, length)) {
                truths[row] = 0;
            }
        }
        return truths;
    }

    /** Where the character last comes, or one before {@code from}. */
    static int lastIndexOf(byte[] text, int from, int end, char wanted) {
        int at = end - 1;
        while (at >= from && text[at] != wanted) {
            at--;
        }
        return at;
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

    /** As {@link #forRowsWith}, for each row that contains one of the parts. It may be called for a row more than once. */
    static void forRowsWithAny(StringInput texts, int rowCount, List<byte[]> parts, IntConsumer action) {
        if (parts.size() > 1 && Needles.takes(parts)) {
            new Needles(parts, false).forRows(texts, rowCount, action);
            return;
        }
        for (byte[] part : parts) {
            Allowance.checkCurrent();
            forRowsWith(texts, rowCount, part, action);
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
