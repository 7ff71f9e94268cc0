package io.millrace.values.type.number;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;

/**
 * What an integer type holds. Values are read into 64 bits, which wrap; so long numbers are looked at digit by digit. Immutable.
 */
public final class IntegerRange {
    private static final long TEN_TO_19 = Long.parseUnsignedLong("10000000000000000000");

    private final NumberType type;
    private final String typeName;
    private final boolean wraps;
    private final boolean isLongUnsigned;
    /** The greatest value; of UInt64 the greatest that a long holds. */
    private final long max;

    /** {@code typeName}: as errors name it. */
    public IntegerRange(NumberType type, String typeName, FormatSettings settings) {
        int bits = type.widthBytes() * 8;
        this.type = type;
        this.typeName = typeName;
        this.wraps = settings.wrapsIntegers();
        this.isLongUnsigned = bits == 64 && !type.isSigned();
        this.max = type.isSigned() ? -1L >>> 65 - bits : bits == 64 ? Long.MAX_VALUE : -1L >>> 64 - bits;
    }

    /** So many digits always fit into 64 bits, those of UInt64 without a sign. */
    int safeDigits() {
        return isLongUnsigned ? 19 : 18;
    }

    /** Values up to this, of no more than {@link #safeDigits}, need no {@link #check}. */
    long max() {
        return wraps ? Long.MAX_VALUE : max;
    }

    /**
     * Refuses a number that the type cannot hold.
     *
     * @param wrapped the digits' value without sign, in 64 bits
     */
    public void check(byte[] b, int from, int endExclusive, long wrapped, boolean isNegative) {
        if (!wraps && !holds(b, from, endExclusive, wrapped, isNegative)) {
            throw new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Value " + ParseFailure.shown(b, from, endExclusive, 100) + " is out of range of type " + typeName
                            + ": " + (type.isSigned() ? ~max : 0) + " to "
                            + Long.toUnsignedString(isLongUnsigned ? -1 : max)
                            + " (input_format_integer_overflow = 'wrap' cuts it off)",
                    endExclusive);
        }
    }

    boolean holds(double value) {
        return value >= (type.isSigned() ? -1.0 - (double) max : 0)
                && value < (isLongUnsigned ? 0x1p64 : (double) max + 1.0);
    }

    boolean holds(byte[] b, int from, int endExclusive, long wrapped, boolean isNegative) {
        int first = from;
        while (first < endExclusive && (b[first] == '0' || !JsonScan.isDigit(b[first]))) {
            first++;
        }
        int digits = endExclusive - first;
        if (digits > 20 || digits == 20 && (b[first] != '1' || Long.compareUnsigned(wrapped, TEN_TO_19) < 0)) {
            return false;
        }
        if (isLongUnsigned) {
            return !isNegative || wrapped == 0;
        }
        long limit = isNegative ? type.isSigned() ? max + 1 : 0 : max;
        return Long.compareUnsigned(wrapped, limit) <= 0;
    }
}
