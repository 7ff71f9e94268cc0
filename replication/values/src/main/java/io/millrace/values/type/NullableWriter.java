package io.millrace.values.type;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import java.nio.charset.StandardCharsets;

/** Nullable columns, and dictionaries, which it looks through. */
final class NullableWriter extends ValueWriter {
    private static final byte[] FANCY_NULL = "ᴺᵁᴸᴸ".getBytes(StandardCharsets.UTF_8);

    private final ValueWriter inner;
    private final boolean nullable;
    private final byte[] tsvNull;
    private final byte[] csvNull;

    /** {@code nullable} is false for a dictionary of plain values. */
    NullableWriter(ValueWriter inner, boolean nullable, FormatSettings settings) {
        this.inner = inner;
        this.nullable = nullable;
        this.tsvNull = ByteText.encode(settings.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.csvNull = ByteText.encode(settings.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put(FANCY_NULL);
        } else {
            inner.text(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void quoted(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put("NULL");
        } else {
            inner.quoted(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void escaped(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put(tsvNull);
        } else {
            inner.escaped(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void raw(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put(tsvNull);
        } else {
            inner.raw(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void csv(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put(csvNull);
        } else {
            inner.csv(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put("null");
        } else {
            inner.json(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void xml(Column c, int row, ByteSink out) {
        if (c.isNull(row)) {
            out.put("\\N");
        } else {
            inner.xml(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        if (nullable) {
            out.put(c.isNull(row) ? 1 : 0);
        }
        if (!c.isNull(row)) {
            inner.binary(Cells.plain(c), Cells.plainRow(c, row), out);
        }
    }
}
