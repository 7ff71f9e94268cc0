package io.millrace.values.text;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.Shape;

/** A writer of a type whose RowBinary is its stored value: an integer of up to 8 bytes, or more bytes as they are. */
public abstract class FixedWidthWriter extends ValueWriter {
    private final int widthBytes;

    protected FixedWidthWriter(Shape shape) {
        this.widthBytes = shape.widthBytes();
    }

    @Override
    public final void binary(Column c, int row, ByteSink out) {
        if (c instanceof FixedBytesColumn wide) {
            out.put(wide.bytes(), wide.startAt(row), widthBytes);
        } else {
            out.putLittleEndian(Cells.integer(c, row, true), widthBytes);
        }
    }
}
