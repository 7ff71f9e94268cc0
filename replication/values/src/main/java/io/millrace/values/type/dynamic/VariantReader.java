package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.dynamic.VariantPacker.Notation;

/** Finds where a value ends and whether it is NULL. {@link VariantPacker} chooses its type. */
final class VariantReader extends MixedReader {
    private final VariantPacker packer;
    private final ByteSink requoted = new ByteSink(16);
    private final int maxDepth;

    VariantReader(ReadContext context, ColumnBuilder to, VariantType type) {
        super(context, to, type);
        this.packer = new VariantPacker(type, context.settings);
        this.maxDepth = context.settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH);
    }

    private int read(Notation notation, byte[] b, int from, int end) {
        packed.clear();
        if (!packer.tryPack(notation, b, from, end, packed)) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "The value " + ParseFailure.shown(b, from, end, 80) + " fits no type of " + typeName(), end);
        }
        return append(end);
    }

    private int nullOrRead(Notation notation, byte[] b, int from, int end) {
        return FieldText.afterWord("null", b, from, end) == end ? appendNull(end) : read(notation, b, from, end);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        return read(Notation.BARE, b, p, end);
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        if (FieldText.afterWord("null", b, from, endExclusive) == endExclusive) {
            appendDefault();
        } else {
            super.whole(b, from, endExclusive);
        }
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return nullOrRead(Notation.JSON, b, p, JsonScan.skipValue(b, p, end, "", maxDepth));
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return nullOrRead(Notation.SQL, b, p, endOfLiteral(b, p, end));
    }

    private int endOfLiteral(byte[] b, int from, int end) {
        int p = from;
        while (p < end && (Character.isLetterOrDigit(b[p]) || "+-.".indexOf(b[p]) >= 0)) {
            p++;
        }
        int depth = 0;
        while (p == from || depth > 0) {
            if (p >= end) {
                throw ParseFailure.afterEnd(p);
            }
            depth += "([{".indexOf(b[p]) >= 0 ? 1 : ")]}".indexOf(b[p]) >= 0 ? -1 : 0;
            p = b[p] == '\'' ? context.field.quoted(b, p, end) : p + 1;
        }
        return p;
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        int next = context.field.escaped(b, p, end);
        return FieldText.after(tsvNull, b, p, next) == next ? appendNull(next) : read(Notation.ESCAPED, b, p, next);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return nullOrField(csvNull, b, p, context.field.csv(b, p, end));
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind == JsonKind.STRING) {
            requoted.clear();
            TextEscapes.json(b, from, endExclusive - from, false, false, requoted);
            read(Notation.JSON, requoted.array(), 0, requoted.length());
        } else {
            read(Notation.JSON, b, from, endExclusive);
        }
        return true;
    }
}
