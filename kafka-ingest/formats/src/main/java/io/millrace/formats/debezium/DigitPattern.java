package io.millrace.formats.debezium;

import io.millrace.values.text.JsonScan;
import java.util.Arrays;
import java.util.function.IntPredicate;

/** Matches the texts that differ from an example only in some of their digits, eight bytes at a time. Immutable. */
final class DigitPattern {
    static final int LEAST_LENGTH = Long.BYTES;

    private static final long HIGH_BITS = 0x8080808080808080L;

    private final int length;
    /** The example, with a zero for each digit that may differ. The last word may overlap the one before. */
    private final long[] words;
    /** Added to a byte's difference from the example, it passes 127 if that is more than 9 for such a digit, or else more than 0. */
    private final long[] tolerances;

    /** @param mayDiffer is asked for the position of each digit in the example */
    DigitPattern(byte[] example, IntPredicate mayDiffer) {
        byte[] text = example.clone();
        byte[] tolerance = new byte[text.length];
        for (int i = 0; i < text.length; i++) {
            boolean isFree = JsonScan.isDigit(text[i]) && mayDiffer.test(i);
            text[i] = isFree ? (byte) '0' : text[i];
            tolerance[i] = (byte) (isFree ? 127 - 9 : 127);
        }
        this.length = text.length;
        this.words = wordsOf(text);
        this.tolerances = wordsOf(tolerance);
    }

    private static long[] wordsOf(byte[] bytes) {
        long[] words = new long[Math.ceilDiv(bytes.length, Long.BYTES)];
        Arrays.setAll(words,
                i -> (long) JsonScan.LONGS.get(bytes, Math.min(i * Long.BYTES, bytes.length - Long.BYTES)));
        return words;
    }

    int length() {
        return length;
    }

    /** Whether the bytes begin with such a text. */
    boolean isAt(byte[] b, int from, int end) {
        int last = words.length - 1;
        if (end - from < length || mismatches(b, from + length - Long.BYTES, last) != 0) {
            return false;
        }
        long found = 0;
        for (int i = 0; i < last; i++) {
            found |= mismatches(b, from + i * Long.BYTES, i);
        }
        return found == 0;
    }

    private long mismatches(byte[] b, int at, int word) {
        long differences = (long) JsonScan.LONGS.get(b, at) ^ words[word];
        return ((differences + tolerances[word]) | differences) & HIGH_BITS;
    }
}
