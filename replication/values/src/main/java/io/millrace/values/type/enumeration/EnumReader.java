package io.millrace.values.type.enumeration;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Enum8 and Enum16, by name or by number. */
final class EnumReader extends ValueReader {
    private final EnumType type;
    private final boolean wraps;
    /** Each with a word of zeros after it, so that a short one can be read as one word. */
    private final byte[][] names;
    private final int[] values;
    /** Open addressing: entry + 1 by hash of the name. */
    private final int[] table;

    EnumReader(ReadContext context, ColumnBuilder to, EnumType type) {
        super(context, to, type::text);
        this.type = type;
        this.wraps = context.settings.wrapsIntegers();
        this.names = type.utf8Names()
                .stream()
                .map(name -> Arrays.copyOf(name, name.length + Long.BYTES))
                .toArray(byte[][]::new);
        this.values = type.entries().stream().mapToInt(EnumType.Entry::value).toArray();
        this.table = new int[Integer.highestOneBit(names.length) * 4];
        for (int i = 0; i < names.length; i++) {
            int slot = ShortBytes.hash(names[i], 0, names[i].length - Long.BYTES) & table.length - 1;
            while (table[slot] != 0) {
                slot = slot + 1 & table.length - 1;
            }
            table[slot] = i + 1;
        }
    }

    private void name(byte[] b, int from, int length, int p) {
        int slot = ShortBytes.hash(b, from, length) & table.length - 1;
        int entry = table[slot];
        while (entry != 0) {
            byte[] name = names[entry - 1];
            if (name.length - Long.BYTES == length && ShortBytes.equal(name, 0, b, from, length)) {
                Append.bits(to, values[entry - 1]);
                return;
            }
            slot = slot + 1 & table.length - 1;
            entry = table[slot];
        }
        byNumber(b, from, length, p);
    }

    /** A name may also be the number of an entry. */
    private void byNumber(byte[] b, int from, int length, int p) {
        String text = new String(b, from, length, StandardCharsets.UTF_8);
        boolean number = length > 0 && length < 7;
        for (int i = from; i < from + length; i++) {
            number &= JsonScan.isDigit(b[i]) || length > 1 && i == from && b[i] == '-';
        }
        if (number && type.entryOf(Integer.parseInt(text)) != null) {
            Append.bits(to, Integer.parseInt(text));
            return;
        }
        throw new ParseFailure(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM, "Unknown element '" + text + "' for enum"
                + hint(text), p);
    }

    private int number(byte[] b, int p, int end) {
        int q = Integers.read(b, p, end, true);
        long raw = Integers.sum(b, p, q);
        int wrapped = type.widthBytes() == 1 ? (byte) raw : (short) raw;
        value(wraps ? wrapped : Math.clamp(raw, Integer.MIN_VALUE, Integer.MAX_VALUE), q);
        return q;
    }

    private void value(int value, int p) {
        if (type.entryOf(value) == null) {
            throw new ParseFailure(ErrorCode.UNKNOWN_ELEMENT_OF_ENUM, "Unexpected value " + value + " in enum", p);
        }
        Append.bits(to, value);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] != '"') {
            return number(b, p, end);
        }
        int q = JsonScan.quoteOrBackslash(b, p + 1, end);
        if (q < end && b[q] == '"') {
            name(b, p + 1, q - p - 1, q + 1);
            return q + 1;
        }
        JsonText text = context.json;
        q = text.read(b, p, end);
        name(text.source, text.from, text.length, q);
        return q;
    }

    private int field(int q) {
        FieldText f = context.field;
        name(f.source, f.from, f.length, q);
        return q;
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        name(b, p, end - p, end);
        return end;
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        if (p < end && b[p] != '\'') {
            return number(b, p, end);
        }
        return field(context.field.quoted(b, p, end));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return context.settings.isOn(FormatSetting.INPUT_FORMAT_TSV_ENUM_AS_NUMBER)
                ? number(b, p, end)
                : field(context.field.escaped(b, p, end));
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        return field(context.field.raw(b, p, end));
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return context.settings.isOn(FormatSetting.INPUT_FORMAT_CSV_ENUM_AS_NUMBER)
                ? number(b, p, end)
                : field(context.field.csv(b, p, end));
    }

    /** The name or the number of an entry. The number may be quoted. */
    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind == JsonKind.NUMBER) {
            int end = Integers.read(b, from, endExclusive, true);
            for (int p = end; p < endExclusive; p++) {
                if (b[p] != '.' && b[p] != '0') {
                    return false; // 2.0 is an entry's number, 2.5 is not
                }
            }
            return Integers.isInteger(b, from, end) && number(b, from, end) == end;
        }
        return kind == JsonKind.STRING && super.extract(kind, b, from, endExclusive);
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        value((int) littleEndian(b, p, end, type.widthBytes()), p);
        return p + type.widthBytes();
    }

    /** {@code , maybe you meant: ['x']}, or nothing. */
    private String hint(String text) {
        return NearestNames.of(text, type.entries().stream().map(EnumType.Entry::name).toList())
                .stream()
                .findFirst()
                .map(name -> ", maybe you meant: ['" + ParseFailure.escaped(name) + "']")
                .orElse("");
    }
}
