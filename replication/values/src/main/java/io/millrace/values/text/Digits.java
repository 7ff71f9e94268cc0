package io.millrace.values.text;

import io.millrace.values.column.ShortBytes;

/**
 * Reads and writes eight decimal or hexadecimal digits at once. A <i>word</i> is eight bytes of text in a long, with the first in the
 * lowest bits. A loop over the digits would branch on their number, which the processor seldom predicts. Stateless.
 */
public final class Digits {
    /** The least number that has more decimal digits than a word. */
    public static final int WORD_LIMIT = 100_000_000;
    static final long ZEROS = 0x3030_3030_3030_3030L;
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = ONES << 7;
    private static final long LOW_NIBBLES = 0x0F * ONES;
    private static final long EVEN_BYTES = 0x00FF_00FF_00FF_00FFL;
    private static final long EVEN_SHORTS = 0x0000_FFFF_0000_FFFFL;

    private Digits() {}

    /** How many decimal digits the word starts with. */
    public static int count(long word) {
        long values = word ^ ZEROS;
        return Long.numberOfTrailingZeros((values + (0x7F - 9) * ONES | values) & HIGH_BITS) >>> 3;
    }

    /** The number that the first {@code count} bytes spell, which are decimal digits. */
    public static int value(long word, int count) {
        int halfBits = 4 * (Long.BYTES - count);
        long ones = (word ^ ZEROS) << halfBits << halfBits;
        long pairs = ones * 10 + (ones >>> 8) & EVEN_BYTES;
        long fours = pairs * 100 + (pairs >>> 16) & EVEN_SHORTS;
        return (int) (fours * 10_000 + (fours >>> 32));
    }

    /** The number that the range spells; -1 unless it is 1 to 16 decimal digits. */
    public static long parse(byte[] b, int from, int end) {
        long first = ShortBytes.wordAt(b, from, end);
        int count = count(first);
        if (count == end - from) {
            return count == 0 ? -1 : value(first, count);
        }
        if (count < Long.BYTES) {
            return -1;
        }
        long second = ShortBytes.wordAt(b, from + Long.BYTES, end);
        int more = count(second);
        return count + more == end - from ? value(first, count) * Integers.powerOfTen(more) + value(second, more) : -1;
    }

    /** A number from 0 to below {@link #WORD_LIMIT}, with leading zeros. */
    public static long word(int number) {
        long high = number / 10_000;
        long fours = high | (number - high * 10_000) << 32;
        // The products divide each half by 100, and then each quarter by 10.
        long hundreds = fours * 10_486 >>> 20 & 0x7F_0000_007FL;
        long pairs = hundreds | (fours - 100 * hundreds) << 16;
        long tens = pairs * 103 >>> 10 & 0x000F_000F_000F_000FL;
        return (tens | (pairs - 10 * tens) << 8) + ZEROS;
    }

    /** The 32 bits that eight hexadecimal digits in either case spell; -1 if a byte is no such digit. */
    public static long hexValue(long word) {
        if (((within(word, '0', '9') | within(word | 0x20 * ONES, 'a', 'f')) & ~word & HIGH_BITS) != HIGH_BITS) {
            return -1;
        }
        long ones = (word & LOW_NIBBLES) + 9 * (word >>> 6 & ONES);
        long pairs = (ones << 4 | ones >>> 8) & EVEN_BYTES;
        long fours = (pairs << 8 | pairs >>> 16) & EVEN_SHORTS;
        return (fours << 16 | fours >>> 32) & 0xFFFF_FFFFL;
    }

    /** Sets the high bit of each ASCII character in the range. */
    private static long within(long word, char first, char last) {
        return word + (0x80 - first) * ONES & ~(word + (0x7F - last) * ONES);
    }

    /** @param ten the digit that follows 9: {@code a} or {@code A} */
    public static long hexWord(int number, char ten) {
        long bits = Integer.toUnsignedLong(number);
        long fours = (bits >>> 16 | bits << 32) & EVEN_SHORTS;
        long pairs = (fours >>> 8 | fours << 16) & EVEN_BYTES;
        long ones = (pairs >>> 4 | pairs << 8) & LOW_NIBBLES;
        return ones + ZEROS + (ones + 6 * ONES >>> 4 & ONES) * (ten - '9' - 1);
    }
}
