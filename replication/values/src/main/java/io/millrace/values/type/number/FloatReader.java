package io.millrace.values.type.number;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ExactValues;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/** Float32 and Float64, correctly rounded; the usual short decimals without an object. */
final class FloatReader extends ValueReader {
    private static final double[] POWERS = {1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13,
        1e14, 1e15,
        1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};
    private static final long EXACT_MANTISSA = 1L << 53;
    private static final long EXACT_MANTISSA_32 = 1L << 24;
    /** Below this, an unsigned long has room for one more digit. */
    private static final long ROOM_FOR_A_DIGIT = 1_000_000_000_000_000_000L;

    private final NumberType type;
    private final boolean bools;

    FloatReader(ReadContext context, ColumnBuilder to, NumberType type) {
        super(context, to, type::text);
        this.type = type;
        this.bools = !context.isExact && context.settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_NUMBERS);
    }

    private void append(double value) {
        if (type == NumberType.FLOAT32) {
            Append.floating(to, (float) value);
        } else {
            Append.floating(to, value);
        }
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        boolean quoted = b[p] == '"';
        int q = quoted ? p + 1 : p;
        if (q >= end) {
            throw ParseFailure.afterEnd(q);
        }
        if (!quoted && b[q] == 'n') {
            q = JsonScan.expectWord("null", b, q, end);
            append(Double.NaN);
        } else if (bools && b[q] == 't') {
            q = JsonScan.expectWord("true", b, q, end);
            append(1);
        } else if (bools && b[q] == 'f') {
            q = JsonScan.expectWord("false", b, q, end);
            append(0);
        } else {
            q = bare(b, q, end);
        }
        return quoted ? JsonScan.expect('"', b, q, end) : q;
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int q = p;
        boolean negative = false;
        if (b[q] == '-' || b[q] == '+') {
            negative = b[q] == '-';
            q++;
        }
        long mantissa = 0;
        int digits = 0;
        int exponent = 0;
        boolean hasAllDigits = true;
        for (; q < end && JsonScan.isDigit(b[q]); q++) {
            digits++;
            if (Long.compareUnsigned(mantissa, ROOM_FOR_A_DIGIT) < 0) {
                mantissa = mantissa * 10 + (b[q] - '0');
            } else {
                hasAllDigits = false;
            }
        }
        if (q < end && b[q] == '.') {
            for (q++; q < end && JsonScan.isDigit(b[q]); q++) {
                digits++;
                if (Long.compareUnsigned(mantissa, ROOM_FOR_A_DIGIT) < 0) {
                    mantissa = mantissa * 10 + (b[q] - '0');
                    exponent--;
                } else {
                    hasAllDigits = false;
                }
            }
        }
        if (digits == 0) {
            return word(b, p, q, end, negative);
        }
        if (context.isExact) {
            ExactValues.checkNumber(b, p, q);
        }
        if (q < end && (b[q] == 'e' || b[q] == 'E')) {
            int e = q + 1;
            boolean negativeExponent = e < end && b[e] == '-';
            if (e < end && (b[e] == '-' || b[e] == '+')) {
                e++;
            }
            int given = 0;
            int from = e;
            for (; e < end && JsonScan.isDigit(b[e]); e++) {
                given = Math.min(given * 10 + (b[e] - '0'), 100_000);
            }
            if (e == from) {
                throw notFloat(b, p, e);
            }
            exponent += negativeExponent ? -given : given;
            q = e;
        }
        double value = hasAllDigits ? nearestDouble(mantissa, exponent) : Double.NaN;
        if (isFinal(value)) {
            append(negative ? -value : value);
            return q;
        }
        String text = new String(b, p, q - p, StandardCharsets.ISO_8859_1);
        double nearest = type == NumberType.FLOAT32 ? Float.parseFloat(text) : Double.parseDouble(text);
        if (context.isExact && losesWholeDigits(nearest, text)) {
            throw ExactValues.refused(b, p, q, "has more digits than " + typeName() + " keeps");
        }
        append(nearest);
        return q;
    }

    /** NaN if only the JDK's parser can tell. */
    private static double nearestDouble(long mantissa, int exponent) {
        if (mantissa < 0 || mantissa >= EXACT_MANTISSA || Math.abs(exponent) >= POWERS.length) {
            return NearestDouble.of(mantissa, exponent);
        }
        return exponent < 0 ? mantissa / POWERS[-exponent] : mantissa * POWERS[exponent];
    }

    /** Whether the column may take this double, which is NaN or not negative, without another look at the text. */
    private boolean isFinal(double value) {
        if (type == NumberType.FLOAT64) {
            return value < (context.isExact ? EXACT_MANTISSA : Double.POSITIVE_INFINITY);
        }
        // Rounding twice errs only where the double lies exactly between two floats. Below the normal floats, other bits show that.
        return value < (context.isExact ? EXACT_MANTISSA_32 : Float.MAX_VALUE)
                && (value >= Float.MIN_NORMAL || value == 0)
                && (Double.doubleToRawLongBits(value) & 0x1FFFFFFF) != 0x10000000;
    }

    private boolean losesWholeDigits(double nearest, String text) {
        if (Math.abs(nearest) < (type == NumberType.FLOAT32 ? EXACT_MANTISSA_32 : EXACT_MANTISSA)) {
            return false;
        }
        int point = text.indexOf('.');
        String whole = point < 0 ? text : text.substring(0, point);
        // A text with an exponent is meant as a float.
        return Double.isInfinite(nearest) || !text.contains("e") && !text.contains("E")
                && new BigDecimal(whole).compareTo(BigDecimal.valueOf(nearest)) != 0;
    }

    private int word(byte[] b, int p, int q, int end, boolean negative) {
        if (matches(b, q, end, "inf")) {
            append(negative ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
            return matches(b, q, end, "infinity") ? q + 8 : q + 3;
        }
        if (matches(b, q, end, "nan")) {
            append(Double.NaN);
            return q + 3;
        }
        if (q < end && (b[q] | 0x20) == 'n') {
            throw new ParseFailure(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED, "Cannot parse NaN", q);
        }
        if (q < end && (b[q] | 0x20) == 'i') {
            throw new ParseFailure(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED, "Cannot parse infinity", q);
        }
        throw notFloat(b, p, q);
    }

    private static boolean matches(byte[] b, int p, int end, String lower) {
        if (p + lower.length() > end) {
            return false;
        }
        for (int i = 0; i < lower.length(); i++) {
            if ((b[p + i] | 0x20) != lower.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static ParseFailure notFloat(byte[] b, int p, int q) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_NUMBER, "Cannot read floating point value here: "
                + ParseFailure.shown(b, p, q, 100), q);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return bare(b, p, end);
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        try {
            super.whole(b, from, endExclusive);
        } catch (ParseFailure e) {
            boolean nothingRead = e.code() == ErrorCode.ATTEMPT_TO_READ_AFTER_EOF
                    || e.code() == ErrorCode.CANNOT_PARSE_NUMBER;
            throw nothingRead && context.tellsWhy
                    ? notFloat(b, from, endExclusive).with("Cannot parse " + typeName() + " from String")
                    : e;
        }
    }

    @Override
    public boolean tryWhole(byte[] b, int from, int endExclusive) {
        boolean mayBeNumber = from < endExclusive && b[from] <= '9' || matches(b, from, endExclusive, "inf")
                || matches(b, from, endExclusive, "nan");
        return mayBeNumber && super.tryWhole(b, from, endExclusive);
    }

    @Override
    public boolean saysType() {
        return true;
    }

    @Override
    public String advice() {
        return ". Note: there are to" + typeName() + "OrZero and to" + typeName()
                + "OrNull functions, which returns zero/NULL instead of throwing exception";
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind == JsonKind.BOOLEAN && !context.isExact) {
            append(b[from] == 't' ? 1 : 0);
            return true;
        }
        if (!FloatText.mayStart(b, from, endExclusive)) {
            return false;
        }
        boolean isWhole = bare(b, from, endExclusive) == endExclusive;
        if (!isWhole) {
            to.truncate(to.rowCount() - 1);
        }
        return isWhole;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        if (type == NumberType.FLOAT32) {
            Append.floating(to, Float.intBitsToFloat((int) littleEndian(b, p, end, 4)));
            return p + 4;
        }
        Append.floating(to, Double.longBitsToDouble(littleEndian(b, p, end, 8)));
        return p + 8;
    }
}
