package io.millrace.values.type.number;

import java.math.BigInteger;

/**
 * Rounds a decimal number of up to 19 digits to the nearest double, with one multiplication by the 64 leading bits of a power of ten. It
 * gives up in the few cases in which the bits that it lacks could change the result. Stateless.
 */
final class NearestDouble {
    private static final int MOST_EXPONENT = 64;
    /** A double keeps 53 bits of a product of 64. */
    private static final int DROPPED_BITS = 11;
    private static final long HALF = 1L << DROPPED_BITS - 1;
    /** The exact product is larger than the computed one by less than this, in units of its last bit. */
    private static final int MOST_ERROR = 4;

    /** By exponent, from the least: a power of ten is {@code FACTORS[i] * 2^SCALES[i]}, rounded down. The top bit of each factor is set. */
    private static final long[] FACTORS = new long[2 * MOST_EXPONENT + 1];
    private static final int[] SCALES = new int[FACTORS.length];

    static {
        int fractionBits = 4 * MOST_EXPONENT + Long.SIZE;
        BigInteger one = BigInteger.ONE.shiftLeft(fractionBits);
        for (int i = 0; i < FACTORS.length; i++) {
            BigInteger ten = BigInteger.TEN.pow(Math.abs(i - MOST_EXPONENT));
            BigInteger power = i < MOST_EXPONENT ? one.divide(ten) : one.multiply(ten);
            int shift = power.bitLength() - Long.SIZE;
            FACTORS[i] = power.shiftRight(shift).longValue();
            SCALES[i] = shift - fractionBits;
        }
    }

    private NearestDouble() {}

    /**
     * The double that is nearest to {@code digits * 10^exponent}, or NaN if this way cannot tell.
     *
     * @param digits unsigned
     */
    static double of(long digits, int exponent) {
        if (digits == 0 || Math.abs(exponent) > MOST_EXPONENT) {
            return Double.NaN;
        }
        int leadingZeros = Long.numberOfLeadingZeros(digits);
        long high = Math.unsignedMultiplyHigh(digits << leadingZeros, FACTORS[exponent + MOST_EXPONENT]);
        // Both factors have their top bit set, so this shifts by one bit at most. That doubles an error of less than 2.
        int shift = Long.numberOfLeadingZeros(high);
        long product = high << shift;
        long dropped = product & 2 * HALF - 1;
        if (dropped > HALF - MOST_ERROR && dropped <= HALF) {
            return Double.NaN;
        }
        long rounded = (product >>> DROPPED_BITS) + (dropped >>> DROPPED_BITS - 1);
        return Math.scalb((double) rounded,
                SCALES[exponent + MOST_EXPONENT] + Long.SIZE + DROPPED_BITS - leadingZeros - shift);
    }
}
