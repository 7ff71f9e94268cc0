package io.millrace.values.text;

import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;

/** Values whose text has no character to escape, but which other notations put in quotes: dates, times, UUIDs. */
public abstract class PlainTextWriter extends FixedWidthWriter {
    protected PlainTextWriter(Shape shape) {
        super(shape);
    }

    @Override
    public final void quoted(Column c, int row, ByteSink out) {
        out.put('\'');
        text(c, row, out);
        out.put('\'');
    }

    @Override
    public final void csv(Column c, int row, ByteSink out) {
        out.put('"');
        text(c, row, out);
        out.put('"');
    }

    @Override
    public final void json(Column c, int row, ByteSink out) {
        csv(c, row, out);
    }
}
