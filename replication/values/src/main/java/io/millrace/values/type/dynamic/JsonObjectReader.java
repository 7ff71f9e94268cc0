package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.BinaryScan;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.ReadContext;

/** Objects: as they are in JSON formats, and as strings in other text. */
final class JsonObjectReader extends SchemalessReader {
    private final JsonType type;
    private final boolean isBinaryText;

    JsonObjectReader(ReadContext context, ColumnBuilder to, JsonType type) {
        super(context, to, type);
        this.type = type;
        this.isBinaryText = context.settings.isOn(FormatSetting.INPUT_FORMAT_BINARY_READ_JSON_AS_STRING);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        begin().packWholeObject(type, b, p, end);
        return append(end);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return append(begin().packObject(type, b, p, end));
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return appendField(context.field.quoted(b, p, end));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        return appendField(context.field.escaped(b, p, end));
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        return appendField(context.field.raw(b, p, end));
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        return appendField(context.field.csv(b, p, end));
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        return kind == JsonKind.OBJECT && super.extract(kind, b, from, endExclusive);
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        if (!isBinaryText) {
            return super.binary(b, p, end);
        }
        long length = BinaryScan.varint(b, p, end);
        int from = BinaryScan.position(length);
        return bare(b, from, from + BinaryScan.checkedLength(length, from, end));
    }
}
