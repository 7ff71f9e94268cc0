package io.millrace.formats.debezium;

import io.millrace.values.text.JsonScan;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Matches texts that are equal to an example except for the values of some digits, such as timestamps of one form. It compares eight bytes
 * at a time. Immutable.
 */
final class DigitPattern {
    static final int LEAST_LENGTH = Long.BYTES;

    private static final long HIGH_BITS = 0x8080808080808080L;

    private final int length;
    /**
     * The example text that other texts are matched against, as 64-bit words, with the character 0 in place of each digit that may differ.
     * If the length is no multiple of eight, the last word overlaps the word before it.
     */
    private final long[] words;
    /**
     * For each byte of the example that texts are matched against, a number that is added to the XOR of that byte and the text's byte. The
     * sum exceeds 127 exactly if the text's byte does not match. The number is 118 where any digit is allowed, and 127 where the bytes must
     * be equal.
     */
    private final long[] tolerances;

    /**
     * Creates the pattern of an example, which must have at least {@link #LEAST_LENGTH} bytes.
     *
     * @param mayDiffer gets the index of each digit in the example, and says whether a matching text may have another digit there
     */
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

    /** Whether the bytes from {@code from} on begin with a text that matches this pattern. More bytes may follow before {@code end}. */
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
