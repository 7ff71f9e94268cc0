package io.millrace.values.type.string;

import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueWriter;

/** Bytes that every notation escapes in its own way. */
public class BytesWriter extends ValueWriter {
    private final boolean escapeSlash;
    private final boolean validUtf8;
    private byte[] source = new byte[0];
    private int from;
    private int length;

    public BytesWriter(FormatSettings settings) {
        this.escapeSlash = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES);
        this.validUtf8 = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_VALIDATE_UTF8);
    }

    /** Names the bytes of a value by {@link #show}. */
    protected void load(Column c, int row) {
        if (c instanceof StringColumn s) {
            show(s.bytes(), s.startAt(row), s.lengthAt(row));
        } else {
            FixedBytesColumn f = (FixedBytesColumn) c;
            show(f.bytes(), f.startAt(row), f.width());
        }
    }

    protected final void show(byte[] bytes, int start, int count) {
        source = bytes;
        from = start;
        length = count;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        load(c, row);
        out.put(source, from, length);
    }

    @Override
    public void quoted(Column c, int row, ByteSink out) {
        load(c, row);
        TextEscapes.quoted(source, from, length, out);
    }

    @Override
    public void escaped(Column c, int row, ByteSink out) {
        load(c, row);
        TextEscapes.escaped(source, from, length, out);
    }

    @Override
    public void csv(Column c, int row, ByteSink out) {
        load(c, row);
        TextEscapes.csv(source, from, length, out);
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        load(c, row);
        TextEscapes.json(source, from, length, escapeSlash, validUtf8, out);
    }

    @Override
    public void xml(Column c, int row, ByteSink out) {
        load(c, row);
        TextEscapes.xml(source, from, length, out);
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        load(c, row);
        if (c instanceof StringColumn) {
            out.putVarint(length);
        }
        out.put(source, from, length);
    }
}
