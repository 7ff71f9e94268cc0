package io.millrace.formats.debezium;

import io.millrace.values.text.JsonScan;

/** Parses unsigned decimal numbers from bytes, up to eight digits at a time for speed. The class has no state. */
final class DecimalDigits {
    /** The most digits that are parsed. Every number with this many digits fits into a long. */
    static final int MOST = 18;
    static final long NONE = -1;

    private static final long ONES = 0x0101010101010101L;

    private DecimalDigits() {}

    /**
     * Returns the number that the bytes from {@code from} to {@code end} spell. Returns {@link #NONE} unless they are 1 to {@link #MOST}
     * decimal digits.
     */
    static long valueOf(byte[] b, int from, int end) {
        int count = end - from;
        if (count < 1 || count > 2 * Long.BYTES || from > b.length - Long.BYTES) {
            return oneByOne(b, from, end);
        }
        if (count <= Long.BYTES) {
            return ofWord(b, from, count);
        }
        long high = ofWord(b, from, count - Long.BYTES);
        long low = ofWord(b, end - Long.BYTES, Long.BYTES);
        return (high | low) < 0 ? NONE : high * 100_000_000 + low;
    }

    /**
     * Parses up to eight digits with one 64-bit read, or returns {@link #NONE} if a byte is no digit. Three multiplications combine
     * neighbours: digits into pairs, pairs into groups of four, and those groups into the number.
     */
    private static long ofWord(byte[] b, int from, int count) {
        long digits = ((long) JsonScan.LONGS.get(b, from) ^ (ONES * '0')) << (Byte.SIZE * (Long.BYTES - count));
        long pairs = (digits * 10 + (digits >>> 8)) & 0x00FF00FF00FF00FFL;
        long fours = (pairs * 100 + (pairs >>> 16)) & 0x0000FFFF0000FFFFL;
        boolean areDigits = (((digits + ONES * (127 - 9)) | digits) & (ONES << 7)) == 0;
        return areDigits ? (fours * 10_000 + (fours >>> 32)) & 0xFFFFFFFFL : NONE;
    }

    private static long oneByOne(byte[] b, int from, int end) {
        long value = from < end && end - from <= MOST ? 0 : NONE;
        for (int p = from; p < end && value != NONE; p++) {
            value = JsonScan.isDigit(b[p]) ? value * 10 + b[p] - '0' : NONE;
        }
        return value;
    }
}
