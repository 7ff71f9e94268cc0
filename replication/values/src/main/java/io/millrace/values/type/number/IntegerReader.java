package io.millrace.values.type.number;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.Digits;
import io.millrace.values.text.ExactValues;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;

/**
 * Integers of any width. Values out of range are refused, unless {@code input_format_integer_overflow} lets them wrap. As in
 * ClickHouse no digits at all mean zero, and {@code true} and {@code false} are one and zero in JSON. Data, but not CAST, may say
 * {@code 3.0}, as programs write whole numbers that they keep as floating-point ones.
 */
final class IntegerReader extends FixedWidthReader {
    private final ExtractedInteger extracted;
    private final NumberType type;
    private final boolean bools;
    private final IntegerRange range;
    private final long max;
    private final int safeDigits;
    private long value;

    IntegerReader(ReadContext context, ColumnBuilder to, NumberType type) {
        super(context, to, type);
        this.extracted = new ExtractedInteger(context, type);
        this.type = type;
        this.range = new IntegerRange(type, type.text(), context.settings);
        this.max = range.max();
        this.safeDigits = range.safeDigits();
        this.bools = !context.isExact && (type.widthBytes() == 1
                || context.settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_NUMBERS));
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = parse(b, p, end);
        Append.bits(to, value);
        return q;
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        long number = Digits.parse(b, from, endExclusive);
        if (number >= 0 && number <= max && !context.isExact) {
            Append.bits(to, number);
        } else {
            super.whole(b, from, endExclusive);
        }
    }

    @Override
    public boolean tryWhole(byte[] b, int from, int endExclusive) {
        boolean isNegative = from < endExclusive && b[from] == '-';
        long magnitude = Digits.parse(b, isNegative ? from + 1 : from, endExclusive);
        if (magnitude < 0 || context.isExact) {
            return Integers.isInteger(b, from, endExclusive) && super.tryWhole(b, from, endExclusive);
        }
        boolean fits = isNegative ? type.isSigned() && magnitude - 1 <= max : magnitude <= max;
        if (fits) {
            Append.bits(to, isNegative ? -magnitude : magnitude);
        }
        return fits;
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        boolean isQuoted = p < end && (b[p] == '"' || b[p] == '\'');
        if (!isQuoted && context.field.delimiter() == '.') {
            return super.csv(b, p, end);
        }
        int q = Integers.afterZeros(b, bare(b, isQuoted ? p + 1 : p, end), end);
        return isQuoted ? JsonScan.expect((char) b[p], b, q, end) : q;
    }

    private int parse(byte[] b, int p, int end) {
        int q = Integers.read(b, p, end, type.isSigned());
        checkSpelling(b, p, q);
        value = Integers.sum(b, p, q);
        boolean isNegative = q > p && b[p] == '-';
        if (isNegative || value < 0 || value > max || q - p > safeDigits) {
            range.check(b, p, q, isNegative ? -value : value, isNegative);
        }
        return q;
    }

    private void checkSpelling(byte[] b, int from, int endExclusive) {
        if (context.isExact) {
            ExactValues.checkNumber(b, from, endExclusive);
        }
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int digit = b[p] - '0';
        if (digit < 0 || digit > 9) {
            return jsonSlow(b, p, end);
        }
        if (digit == 0) {
            checkSpelling(b, p, Math.min(p + 2, end));
        }
        long v = digit;
        int q = p + 1;
        while (q < end) {
            digit = b[q] - '0';
            if (digit < 0 || digit > 9) {
                break;
            }
            v = v * 10 + digit;
            q++;
        }
        if (v > max || q - p > safeDigits) {
            range.check(b, p, q, v, false);
        }
        Append.bits(to, v);
        return Integers.afterZeros(b, q, end);
    }

    private int jsonSlow(byte[] b, int p, int end) {
        boolean quoted = b[p] == '"';
        int q = quoted ? p + 1 : p;
        if (quoted) {
            long v = 0;
            int r = q;
            while (r < end && JsonScan.isDigit(b[r])) {
                v = v * 10 + (b[r++] - '0');
            }
            if (r > q && r < end && b[r] == '"') {
                checkSpelling(b, q, r);
                if (v > max || r - q > safeDigits) {
                    range.check(b, q, r, v, false);
                }
                Append.bits(to, v);
                return r + 1;
            }
        }
        if (q >= end) {
            throw ParseFailure.afterEnd(q);
        }
        if (!quoted && b[q] == 'n') {
            q = JsonScan.expectWord("null", b, q, end);
            value = 0;
        } else if (bools && b[q] == 't') {
            q = JsonScan.expectWord("true", b, q, end);
            value = 1;
        } else if (bools && b[q] == 'f') {
            q = JsonScan.expectWord("false", b, q, end);
            value = 0;
        } else {
            q = Integers.afterZeros(b, parse(b, q, end), end);
        }
        if (quoted) {
            q = JsonScan.expect('"', b, q, end);
        }
        Append.bits(to, value);
        return q;
    }

    /** A minus and digits; a leading zero is the whole number, and no digits are zero, as ClickHouse has it here. */
    @Override
    public int escaped(byte[] b, int p, int end) {
        if (p >= end) {
            throw ParseFailure.afterEnd(p);
        }
        int q = type.isSigned() && b[p] == '-' ? p + 1 : p;
        long v = 0;
        if (q < end && b[q] == '0') {
            q++;
        } else {
            while (q < end && JsonScan.isDigit(b[q])) {
                v = v * 10 + (b[q++] - '0');
            }
        }
        checkSpelling(b, p, q);
        boolean isNegative = b[p] == '-';
        if (isNegative || v > max || q - p > safeDigits) {
            range.check(b, p, q, v, isNegative);
        }
        Append.bits(to, isNegative ? -v : v);
        return Integers.afterZeros(b, q, end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return escaped(b, p, end);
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
        if (!extracted.read(kind, b, from, endExclusive)) {
            return false;
        }
        Append.bits(to, extracted.value());
        return true;
    }
}
