package io.millrace.formats.input;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.StringColumn;

/** Appends values of plain columns to builders that keep them in another shape: nullable, or by dictionary. */
final class NullSink {
    private NullSink() {}

    static void appendNull(ColumnBuilder to) {
        if (to instanceof NullableColumnBuilder n) {
            n.appendNull();
        } else {
            ((DictionaryColumnBuilder) to).appendNull();
        }
    }

    static void append(ColumnBuilder to, Column from, int row) {
        if (to instanceof DictionaryColumnBuilder d
                && !(from instanceof DictionaryColumn)) {
            if (from.isNull(row)) {
                d.appendNull();
            } else {
                appendPlain(d, from instanceof NullableColumn n ? n.values() : from,
                        row);
            }
        } else {
            to.appendFrom(from, row);
        }
    }

    static void appendPlain(DictionaryColumnBuilder to, Column from, int row) {
        switch (from) {
            case StringColumn s -> to.append(s.bytes(), s.startAt(row), s.lengthAt(row));
            case FixedBytesColumn f -> to.append(f.bytes(), f.startAt(row), f.width());
            case FloatColumn f -> to.appendBits(Float.floatToRawIntBits(f.valueAt(row)));
            case DoubleColumn d -> to.appendBits(Double.doubleToRawLongBits(d.valueAt(row)));
            case ByteColumn b -> to.appendBits(b.valueAt(row));
            default -> to.appendBits(Cells.integer(from, row, true));
        }
    }
}
