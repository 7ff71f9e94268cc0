package io.millrace.formats.input;

import io.millrace.values.column.ShortBytes;
import io.millrace.values.text.JsonScan;

/**
 * What leads from one value of a JSON object, or from the object's begin, to the next value, such as {@code , "name": }. Its first three
 * words are fields with masks, so that a key of up to 20 letters is compared without a loop.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared. The JIT takes the fields of a constant record for constants
record JsonLead(byte[] text, int length, long first, long second, long third, long firstMask, long secondMask,
        long thirdMask) {
    private static final int HEAD_BYTES = 3 * Long.BYTES;
    private static final int MOST_BYTES = 128;

    /** Matches nothing. */
    static final JsonLead NONE = new JsonLead(new byte[0], Integer.MAX_VALUE, 0, 0, 0, 0, 0, 0);

    /** {@link #NONE} if it is too long. */
    static JsonLead of(byte[] b, int from, int endExclusive) {
        int length = endExclusive - from;
        if (length > MOST_BYTES) {
            return NONE;
        }
        byte[] text = new byte[Math.max(HEAD_BYTES, length)];
        System.arraycopy(b, from, text, 0, length);
        return new JsonLead(text, length, word(text, 0), word(text, 8), word(text, 16), mask(length), mask(length - 8),
                mask(length - 16));
    }

    /** The place after the lead if exactly this stands at {@code p}; else -1. */
    int match(byte[] b, int p, int end) {
        if (length > end - p) {
            return -1;
        }
        if (length > HEAD_BYTES || p > b.length - HEAD_BYTES) {
            return ShortBytes.equal(text, 0, b, p, length) ? p + length : -1;
        }
        long differences = (word(b, p) ^ first) & firstMask | (word(b, p + 8) ^ second) & secondMask
                | (word(b, p + 16) ^ third) & thirdMask;
        return differences == 0 ? p + length : -1;
    }

    private static long word(byte[] b, int at) {
        return (long) JsonScan.LONGS.get(b, at);
    }

    private static long mask(int byteCount) {
        return byteCount >= Long.BYTES ? -1 : ~(-1L << 8 * Math.max(0, byteCount));
    }
}
