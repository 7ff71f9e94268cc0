package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;

/** Decimal integers in text. Stateless. */
public final class Integers {
    private static final long[] POWERS = new long[19];

    static {
        long power = 1;
        for (int i = 0; i < POWERS.length; i++) {
            POWERS[i] = power;
            power *= 10;
        }
    }

    private Integers() {}

    /** {@code exponent} is 0 to 18. */
    public static long powerOfTen(int exponent) {
        return POWERS[exponent];
    }

    /** The end of a number at {@code p}: signs, then digits. As in ClickHouse there may be no digits, if there is no sign. */
    public static int read(byte[] b, int p, int end, boolean signed) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        boolean hasSign = false;
        boolean hasDigit = false;
        int q = p;
        for (; q < end; q++) {
            byte c = b[q];
            if (JsonScan.isDigit(c)) {
                hasDigit = true;
                continue;
            }
            if (c != '+' && c != '-' || hasDigit) {
                break;
            }
            if (hasSign) {
                throw number("Cannot parse number with multiple sign (+/-) characters", q);
            }
            if (c == '-' && !signed) {
                throw number("Unsigned type must not contain '-' symbol", q);
            }
            hasSign = true;
        }
        if (hasSign && !hasDigit) {
            throw number("Cannot parse number without any digits", q);
        }
        return q;
    }

    /** Whether the range is digits, perhaps after one sign. */
    public static boolean isInteger(byte[] b, int from, int endExclusive) {
        int first = from < endExclusive && (b[from] == '-' || b[from] == '+') ? from + 1 : from;
        return first < endExclusive && afterDigits(b, first, endExclusive) == endExclusive;
    }

    /** The end of the digits at {@code from}, of which there may be none. */
    public static int afterDigits(byte[] b, int from, int end) {
        int p = from;
        while (p < end && JsonScan.isDigit(b[p])) {
            p++;
        }
        return p;
    }

    /** The number between two positions that {@link #read} gave, wrapping. */
    public static long sum(byte[] b, int from, int endExclusive) {
        long v = 0;
        boolean negative = false;
        for (int i = from; i < endExclusive; i++) {
            byte c = b[i];
            if (JsonScan.isDigit(c)) {
                v = v * 10 + (c - '0');
            } else {
                negative |= c == '-';
            }
        }
        return negative ? -v : v;
    }

    private static ParseFailure number(String message, int p) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_NUMBER, message, p);
    }

    /** Skips a fraction of zeros; another one stays, and is what is wrong with the value. */
    public static int afterZeros(byte[] b, int p, int end) {
        if (p >= end || b[p] != '.') {
            return p;
        }
        int q = p + 1;
        while (q < end && b[q] == '0') {
            q++;
        }
        return q > p + 1 && (q >= end || !JsonScan.isDigit(b[q]) && (b[q] | 0x20) != 'e') ? q : p;
    }
}
