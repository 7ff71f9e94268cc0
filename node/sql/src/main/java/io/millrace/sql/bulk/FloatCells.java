package io.millrace.sql.bulk;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;

/** Single floats out of columns of any form. */
public final class FloatCells {
    private FloatCells() {}

    /** For a column of any type. */
    public static boolean isNullOrNan(Column column, int row) {
        Column plain = Cells.plain(column);
        return column.isNull(row)
                || ((plain instanceof DoubleColumn || plain instanceof FloatColumn) && Double.isNaN(at(column, row)));
    }

    public static double at(Column column, int row) {
        Column plain = Cells.plain(column);
        int place = Cells.plainRow(column, row);
        return plain instanceof FloatColumn floats ? floats.valueAt(place) : ((DoubleColumn) plain).valueAt(place);
    }
}
