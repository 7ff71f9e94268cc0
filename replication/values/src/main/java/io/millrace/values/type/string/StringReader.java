package io.millrace.values.type.string;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.BinaryScan;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;

/** String and FixedString; bytes are taken as they are, valid UTF-8 or not. */
final class StringReader extends ValueReader {
    /** Of a FixedString; for a String 0. */
    private final int width;
    private final boolean numbers;
    private final boolean bools;
    private final boolean arrays;
    private final boolean objects;
    private final int maxDepth;
    private final int maxBinaryBytes;
    private byte[] padded = new byte[0];

    StringReader(ReadContext context, ColumnBuilder to, DataType type) {
        super(context, to, type::text);
        FormatSettings s = context.settings;
        this.width = type instanceof FixedStringType f ? f.lengthBytes() : 0;
        this.numbers = s.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_NUMBERS_AS_STRINGS);
        this.bools = s.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_STRINGS);
        this.arrays = s.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_ARRAYS_AS_STRINGS);
        this.objects = s.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_OBJECTS_AS_STRINGS);
        this.maxDepth = s.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH) + 1;
        this.maxBinaryBytes = s.limit(FormatSetting.FORMAT_BINARY_MAX_STRING_SIZE);
    }

    @Override
    public boolean isOfString() {
        return width == 0;
    }

    private void append(byte[] b, int from, int length, int p) {
        if (width == 0) {
            Append.bytes(to, b, from, length);
        } else {
            appendFixed(b, from, length, p);
        }
    }

    private void appendFixed(byte[] b, int from, int length, int p) {
        if (length > width) {
            throw new ParseFailure(ErrorCode.TOO_LARGE_STRING_SIZE, "Too large value for " + typeName(), p);
        }
        if (length == width) {
            Append.bytes(to, b, from, length);
            return;
        }
        // Padded here, as a dictionary must not take 'a' and 'a\0' for two values.
        if (padded.length != width) {
            padded = new byte[width];
        }
        System.arraycopy(b, from, padded, 0, length);
        java.util.Arrays.fill(padded, length, width, (byte) 0);
        Append.bytes(to, padded, 0, width);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p >= end || b[p] != '"') {
            return jsonOther(b, p, end);
        }
        if (p + 1 < end && b[p + 1] == '"' && width == 0) {
            Append.emptyString(to);
            return p + 2;
        }
        int q = JsonScan.quoteOrBackslash(b, p + 1, end);
        if (q < end && b[q] == '"') {
            append(b, p + 1, q - p - 1, q);
            return q + 1;
        }
        JsonText text = context.json;
        q = text.readEscaped(b, p + 1, q, end);
        append(text.source, text.from, text.length, q);
        return q;
    }

    private int jsonOther(byte[] b, int p, int end) {
        if (p >= end || width != 0) {
            throw JsonScan.noOpeningQuote(p);
        }
        byte c = b[p];
        int q;
        if (c == '{' && objects) {
            q = JsonScan.skipBalanced('{', '}', b, p, end);
        } else if (c == '[' && arrays) {
            q = JsonScan.skipBalanced('[', ']', b, p, end);
        } else if (bools && c == 't') {
            q = JsonScan.expectWord("true", b, p, end);
        } else if (bools && c == 'f') {
            q = JsonScan.expectWord("false", b, p, end);
        } else if (numbers) {
            q = JsonScan.skipValue(b, p, end, "", maxDepth);
            if (c != '-' && c != '+' && c != '.' && !JsonScan.isDigit(c)) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Cannot parse JSON String value here: "
                        + ParseFailure.shown(b, p, q, q - p), p);
            }
        } else {
            throw JsonScan.noOpeningQuote(p);
        }
        append(b, p, q - p, q);
        return q;
    }

    private int field(int q) {
        FieldText field = context.field;
        append(field.source, field.from, field.length, q);
        return q;
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        append(b, p, end - p, end);
        return end;
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        if (width != 0 && endExclusive - from > width) {
            throw new ParseFailure(ErrorCode.TOO_LARGE_STRING_SIZE, "String too long for type " + typeName(), from);
        }
        super.whole(b, from, endExclusive);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return field(context.field.quoted(b, p, end));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return field(context.field.escaped(b, p, end));
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        return field(context.field.raw(b, p, end));
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return field(context.field.csv(b, p, end));
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        boolean fits = width == 0 || endExclusive - from <= width;
        if (fits) {
            append(b, from, endExclusive - from, endExclusive);
        }
        return fits;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        if (width != 0) {
            if (p + width > end) {
                throw allData(p, end, width);
            }
            append(b, p, width, p);
            return p + width;
        }
        long at = BinaryScan.varint(b, p, end);
        int from = BinaryScan.position(at);
        int length = BinaryScan.checkedLength(at, from, end);
        if (length > maxBinaryBytes) {
            throw new ParseFailure(ErrorCode.TOO_LARGE_STRING_SIZE, "Too large string size: " + length
                    + ", and format_binary_max_string_size is " + maxBinaryBytes, p);
        }
        append(b, from, length, from);
        return from + length;
    }
}
