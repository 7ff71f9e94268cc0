package io.millrace.values.type.number;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueWriter;

/** Bool as {@code true} and {@code false}. */
final class BoolWriter extends ValueWriter {
    @Override
    public void text(Column c, int row, ByteSink out) {
        out.put(Cells.integer(c, row, false) == 0 ? "false" : "true");
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        out.put((int) Cells.integer(c, row, false));
    }
}
