package io.millrace.values.type.ip;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;

/** Reads addresses without allocating. A lenient reader takes a field as a string, and stores the zero address for a bad one. */
final class IpReader extends FixedWidthReader {
    private static final int MAX_TEXT_BYTES = 45;

    private final IpType type;
    private final boolean isLenient;
    private final IpAddress address = new IpAddress();

    IpReader(ReadContext context, ColumnBuilder to, IpType type) {
        super(context, to, type);
        this.type = type;
        this.isLenient = context.settings
                .isOn(type == IpType.IPV4 ? FormatSetting.INPUT_FORMAT_IPV4_DEFAULT_ON_CONVERSION_ERROR
                        : FormatSetting.INPUT_FORMAT_IPV6_DEFAULT_ON_CONVERSION_ERROR);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = address.parse(type, b, p, end);
        if (q < 0) {
            throw context.tellsWhy ? failure(type.parseError(), b, p, end) : ParseFailure.untold(p);
        }
        address.appendTo(type, to);
        return q;
    }

    /** Its position is the end of the value, so that a stream that was cut inside an address waits for the rest. */
    private ParseFailure failure(ErrorCode code, byte[] b, int p, int end) {
        int q = p;
        while (q < end && "\"',\t\r\n".indexOf(b[q]) < 0) {
            q++;
        }
        return new ParseFailure(code,
                "Cannot parse " + type.text() + " from '" + ParseFailure.shown(b, p, q, MAX_TEXT_BYTES) + "'", q);
    }

    @Override
    public void whole(byte[] b, int from, int end) {
        if (!isLenient) {
            super.whole(b, from, end);
        } else if (address.parse(type, b, from, end) == end) {
            address.appendTo(type, to);
        } else {
            to.appendDefault();
        }
    }

    @Override
    public boolean tryWhole(byte[] b, int from, int end) {
        if (isLenient) {
            return super.tryWhole(b, from, end);
        }
        boolean isAddress = address.parse(type, b, from, end) == end;
        if (isAddress) {
            address.appendTo(type, to);
        }
        return isAddress;
    }

    @Override
    public int json(byte[] b, int p, int end) {
        int start = JsonScan.expect('"', b, p, end);
        if (isLenient) {
            JsonText text = context.json;
            int after = text.read(b, p, end);
            whole(text.source, text.from, text.from + text.length);
            return after;
        }
        int q = bare(b, start, end);
        if (q < end && b[q] != '"') {
            throw failure(ErrorCode.UNEXPECTED_DATA_AFTER_PARSED_VALUE, b, start, end);
        }
        return JsonScan.expect('"', b, q, end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        if (isLenient && type == IpType.IPV4 && p < end && JsonScan.isDigit(b[p])) {
            // VALUES may give a number, which must not be taken for a bad text.
            int q = Integers.read(b, p, end, false);
            Append.bits(to, Integers.sum(b, p, q) & 0xFFFFFFFFL);
            return q;
        }
        int start = JsonScan.expect('\'', b, p, end);
        return isLenient ? appendField(context.field.quoted(b, p, end))
                : JsonScan.expect('\'', b, bare(b, start, end), end);
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return isLenient ? appendField(context.field.escaped(b, p, end)) : bare(b, p, end);
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        return isLenient ? appendField(context.field.raw(b, p, end)) : bare(b, p, end);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return isLenient ? appendField(context.field.csv(b, p, end)) : super.csv(b, p, end);
    }

    private int appendField(int positionAfter) {
        FieldText text = context.field;
        whole(text.source, text.from, text.from + text.length);
        return positionAfter;
    }
}
