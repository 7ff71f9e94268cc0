package io.millrace.values.text;

import io.millrace.values.column.Column;

/**
 * Writes values of one type in each of the notations that formats use. Columns are never ConstColumns here. Owned by the thread of
 * its encoder.
 */
public abstract class ValueWriter {
    /** Plain text, as toString gives it. */
    public abstract void text(Column c, int row, ByteSink out);

    /** As in a SQL literal, or inside an array. */
    public void quoted(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    /** As a tab-separated field. */
    public void escaped(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    /** As a tab-separated field whose strings are not escaped. */
    public void raw(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    public void csv(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    public void json(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    /** As {@link #json}, nested arrays on lines of their own. */
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        json(c, row, out);
    }

    public void xml(Column c, int row, ByteSink out) {
        text(c, row, out);
    }

    /** Whether {@link #prettyJson} writes an object on several lines, though the type has no inner types. */
    public boolean writesObjects() {
        return false;
    }

    /** As RowBinary. */
    public abstract void binary(Column c, int row, ByteSink out);
}
