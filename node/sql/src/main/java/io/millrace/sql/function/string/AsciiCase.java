package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.Utf8;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Changes or ignores the case of ASCII letters, eight bytes at a time. */
final class AsciiCase {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH_BITS = ONES << 7;

    private static final byte[] LOWER = new byte[256];

    static {
        for (int value = 0; value < LOWER.length; value++) {
            LOWER[value] = (byte) flip(value, 'A');
        }
    }

    private AsciiCase() {}

    static boolean isAscii(byte[] bytes, int from, int end) {
        return Utf8.afterAscii(bytes, from, end) == end;
    }

    /**
     * Whether the text has one of the four letters that are outside ASCII, but equal to an ASCII letter if case is ignored: the dotted
     * capital I, the dotless i, the long s and the Kelvin sign.
     */
    static boolean hasOtherCaseOfAscii(byte[] bytes, int from, int end) {
        for (int at = Utf8.afterAscii(bytes, from, end); at < end; at = Utf8.afterAscii(bytes, at, end)) {
            for (; at < end && bytes[at] < 0; at++) {
                int pair = (bytes[at] & 0xFF) << 8 | (at + 1 < end ? bytes[at + 1] & 0xFF : 0);
                if ((pair & ~1) == 0xC4B0 || pair == 0xC5BF
                        || pair == 0xE284 && at + 2 < end && bytes[at + 2] == (byte) 0xAA) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the text has these bytes at that place, once A to Z are in lower case. It must be long enough. */
    static boolean hasInAnyCase(byte[] text, int place, byte[] lower) {
        for (int i = 0; i < lower.length; i++) {
            if (LOWER[text[place + i] & 0xFF] != lower[i]) {
                return false;
            }
        }
        return true;
    }

    /** The first place at which the text {@link #hasInAnyCase} a short part that is not empty, or -1. */
    static int indexInAnyCase(byte[] text, int from, int end, byte[] lower) {
        int span = lower.length - 1;
        for (int at = from; at < end - span; at++) {
            if ((LOWER[text[at] & 0xFF] ^ lower[0] | LOWER[text[at + span] & 0xFF] ^ lower[span]) == 0
                    && hasInAnyCase(text, at, lower)) {
                return at;
            }
        }
        return -1;
    }

    /** A copy with A to Z in lower case. */
    static byte[] lower(byte[] bytes, int from, int end) {
        return flip(bytes, from, end, 'A');
    }

    private static byte[] flip(byte[] bytes, int from, int end, char firstLetter) {
        byte[] flipped = new byte[Allowance.arrayLength(end - from, 1)];
        int at = 0;
        for (; at <= flipped.length - Long.BYTES; at += Long.BYTES) {
            WORDS.set(flipped, at, flip((long) WORDS.get(bytes, from + at), firstLetter));
        }
        for (; at < flipped.length; at++) {
            flipped[at] = (byte) flip(bytes[from + at], firstLetter);
        }
        return flipped;
    }

    /** Changes the case of the 26 letters from this one on. */
    private static long flip(long word, char firstLetter) {
        long low = word & ~HIGH_BITS;
        long fromFirst = low + (0x80 - firstLetter) * ONES;
        long pastLast = low + (0x80 - 26 - firstLetter) * ONES;
        return word ^ (fromFirst & ~pastLast & ~word & HIGH_BITS) >>> 2;
    }

    /** A copy of the first rows, with A to Z in lower case. */
    static StringInput lower(StringInput texts, int rowCount) {
        return StringInput.of(lowerColumn(texts, rowCount));
    }

    /** The same as a column. */
    static Column lowerColumn(StringInput texts, int rowCount) {
        return flipColumn(texts, rowCount, 'A');
    }

    /** A copy of the first rows, with a to z in upper case. */
    static Column upperColumn(StringInput texts, int rowCount) {
        return flipColumn(texts, rowCount, 'a');
    }

    private static Column flipColumn(StringInput texts, int rowCount, char firstLetter) {
        if (rowCount == 0) {
            return new StringColumn(new byte[0], new int[1], 0, 0);
        }
        int from = texts.start(0);
        int[] offsets = new int[texts.isConstant() ? 2 : rowCount + 1];
        for (int i = 1; i < offsets.length; i++) {
            offsets[i] = texts.end(i - 1) - from;
        }
        StringColumn flipped = new StringColumn(flip(texts.bytes(), from, texts.end(rowCount - 1), firstLetter),
                offsets, 0,
                offsets.length - 1);
        return texts.isConstant() ? new ConstColumn(flipped, rowCount) : flipped;
    }
}
