package io.millrace.values.type.wide;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/** Reads by the rules of the narrower integers: {@code input_format_integer_overflow} holds, and data may say {@code 3.0}. */
final class WideIntegerReader extends FixedWidthReader {
    private final WideIntegerType type;
    private final WideValue value;
    private final boolean wraps;
    private final boolean takesBools;

    WideIntegerReader(ReadContext context, ColumnBuilder to, WideIntegerType type) {
        super(context, to, type);
        this.type = type;
        this.value = new WideValue(type.widthBytes());
        this.wraps = context.settings.wrapsIntegers();
        this.takesBools = context.settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_NUMBERS);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = Integers.read(b, p, end, type.isSigned());
        value.set(0, false);
        boolean fits = true;
        for (int i = JsonScan.isDigit(b[p]) ? p : p + 1; i < q; i++) {
            fits &= value.appendDigit(b[i] - '0');
        }
        boolean isNegative = b[p] == '-' && value.bitCount() > 0;
        if (isNegative) {
            value.negate();
        }
        fits &= !type.isSigned() || value.hasSignBit() == isNegative;
        if (!fits && !wraps) {
            throw new ParseFailure(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Value " + ParseFailure.shown(b, p, q, 100) + " is out of range of type "
                            + typeName() + " (input_format_integer_overflow = 'wrap' cuts it off)",
                    q);
        }
        value.appendTo(to);
        return q;
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return Integers.afterZeros(b, bare(b, p, end), end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return escaped(b, p, end);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        if (p < end && (b[p] == '"' || b[p] == '\'')) {
            return JsonScan.expect((char) b[p], b, escaped(b, p + 1, end), end);
        }
        return context.field.delimiter() == '.' ? bare(b, p, end) : escaped(b, p, end);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] == '"') {
            return JsonScan.expect('"', b, numberOrBool(b, p + 1, end), end);
        }
        return p < end && b[p] == 'n' ? word("null", 0, b, p, end) : numberOrBool(b, p, end);
    }

    private int numberOrBool(byte[] b, int p, int end) {
        if (takesBools && p < end && (b[p] == 't' || b[p] == 'f')) {
            return b[p] == 't' ? word("true", 1, b, p, end) : word("false", 0, b, p, end);
        }
        return escaped(b, p, end);
    }

    private int word(String word, int number, byte[] b, int p, int end) {
        int q = JsonScan.expectWord(word, b, p, end);
        value.set(number, false);
        value.appendTo(to);
        return q;
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (Integers.isInteger(b, from, endExclusive)) {
            return super.extract(kind, b, from, endExclusive);
        }
        // A boolean is 0 or 1, and a fraction is cut off.
        DoubleColumnBuilder floating = new DoubleColumnBuilder(1);
        if (!NumberType.FLOAT64.newReader(context, floating).extract(kind, b, from, endExclusive)) {
            return false;
        }
        double number = floating.build().valueAt(0);
        if (!Double.isFinite(number)) {
            return false;
        }
        byte[] digits = new BigDecimal(number).toBigInteger().toString().getBytes(StandardCharsets.US_ASCII);
        return super.extract(kind, digits, 0, digits.length);
    }

    @Override
    public boolean saysType() {
        return true;
    }
}
