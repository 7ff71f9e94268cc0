package io.millrace.values.type.decimal;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;
import java.math.BigInteger;

/** Decimal of any width. Digits beyond the scale are cut off; digits beyond the precision before the point are an error. */
final class DecimalReader extends FixedWidthReader {

    /** Up to so many digits are in {@link #small}, and more in {@link #big}. */
    private static final int SMALL_DIGITS = 18;

    private final DecimalType type;
    private final byte[] scratch;
    private boolean negative;
    private int digits;
    private int exponent;
    private long small;
    private BigInteger big = BigInteger.ZERO;

    DecimalReader(ReadContext context, ColumnBuilder to, DecimalType type) {
        super(context, to, type);
        this.type = type;
        this.scratch = new byte[type.widthBytes()];
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = readDigits(b, p, end);
        appendScaled(q);
        return q;
    }

    private int readDigits(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int q = p;
        negative = b[q] == '-';
        if (b[q] == '-' || b[q] == '+') {
            q++;
        }
        digits = 0;
        exponent = 0;
        small = 0;
        big = BigInteger.ZERO;
        int places = 0;
        boolean leadingZeros = true;
        boolean afterPoint = false;
        for (; q < end; q++) {
            byte c = b[q];
            if (c == '.') {
                afterPoint = true;
                leadingZeros = false;
            } else if (c == '0' && (leadingZeros || afterPoint)) {
                // After the point they count only if another digit follows, before it never.
                places += leadingZeros ? 0 : 1;
            } else if (JsonScan.isDigit(c)) {
                leadingZeros = false;
                places++;
                if (digits + places > type.precision()) {
                    if (!afterPoint) {
                        throw outOfBound("Too many digits (" + (digits + places) + " > " + type.precision()
                                + ") in decimal value", q);
                    }
                    continue;
                }
                digits += places;
                if (afterPoint) {
                    exponent -= places;
                }
                if (digits > SMALL_DIGITS) {
                    big = (digits - places > SMALL_DIGITS ? big : BigInteger.valueOf(small))
                            .multiply(BigInteger.TEN.pow(places))
                            .add(BigInteger.valueOf(c - '0'));
                } else {
                    small = small * Integers.powerOfTen(places) + (c - '0');
                }
                places = 0;
            } else if (c == 'e' || c == 'E') {
                q++;
                if (q >= end) {
                    throw ParseFailure.afterEnd(q);
                }
                int from = q;
                q = Integers.read(b, q, end, true);
                exponent = Math.clamp(exponent + Integers.sum(b, from, q), -100_000, 100_000);
                break;
            } else {
                break;
            }
        }
        return q;
    }

    private void appendScaled(int p) {
        int scale = type.scale();
        boolean isBig = digits > SMALL_DIGITS;
        if (digits + exponent > type.precision() - scale) {
            String value = (negative ? "-" : "") + (isBig ? big.toString() : Long.toString(small));
            throw outOfBound("Decimal value is too big: " + digits + " digits were read: '" + value + "'e" + exponent
                    + ". Expected to read decimal with scale " + scale + " and precision " + type.precision(), p);
        }
        int shift = scale + exponent;
        if (isBig || digits > 0 && digits + shift > SMALL_DIGITS) {
            BigInteger read = isBig ? big : BigInteger.valueOf(small);
            BigInteger value = shift < 0 ? read.divide(BigInteger.TEN.pow(Math.min(-shift, 100)))
                    : read.multiply(BigInteger.TEN.pow(shift));
            appendBig(negative ? value.negate() : value);
        } else {
            long value;
            if (digits == 0 || shift < -18) {
                value = 0;
            } else {
                value = shift < 0 ? small / Integers.powerOfTen(-shift) : small * Integers.powerOfTen(shift);
            }
            if (type.widthBytes() > Long.BYTES) {
                WideIntegers.appendLong(to, negative ? -value : value, true, scratch);
            } else {
                Append.bits(to, negative ? -value : value);
            }
        }
    }

    private void appendBig(BigInteger value) {
        byte[] bytes = value.toByteArray();
        byte sign = (byte) (value.signum() < 0 ? -1 : 0);
        for (int i = 0; i < type.widthBytes(); i++) {
            scratch[i] = i < bytes.length ? bytes[bytes.length - 1 - i] : sign;
        }
        Append.bytes(to, scratch, 0, type.widthBytes());
    }

    private static ParseFailure outOfBound(String message, int p) {
        return new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND, message, p);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] == '"') {
            return JsonScan.expect('"', b, bare(b, p + 1, end), end);
        }
        return bare(b, p, end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        if (p < end && b[p] == '\'') {
            return JsonScan.expect('\'', b, bare(b, p + 1, end), end);
        }
        return bare(b, p, end);
    }
}
