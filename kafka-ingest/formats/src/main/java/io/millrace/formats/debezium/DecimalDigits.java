package io.millrace.formats.debezium;

import io.millrace.values.text.JsonScan;

/** Reads decimal digits, up to eight at a time. Pure. */
final class DecimalDigits {
    /** Any number of so many digits fits into a long. */
    static final int MOST = 18;
    static final long NONE = -1;

    private static final long ONES = 0x0101010101010101L;

    private DecimalDigits() {}

    /** Their number; {@link #NONE} unless the bytes are 1 to {@link #MOST} digits. */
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

    /** Each multiplication joins neighbours: digits to pairs, those to fours, and those to the number. */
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
