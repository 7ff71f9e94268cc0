package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.PlainTextWriter;

/** Date and Date32 as {@code YYYY-MM-DD}. */
final class DateWriter extends PlainTextWriter {
    /** Arithmetic can take a Date32 beyond the years that four digits show. */
    private static final int FIRST_DAY = CivilDate.days(0, 1, 1);
    private static final int LAST_DAY = CivilDate.days(9999, 12, 31);

    private final boolean wide;

    DateWriter(DateType type) {
        super(type.shape());
        this.wide = type == DateType.DATE32;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        write(Math.clamp(Cells.integer(c, row, wide), FIRST_DAY, LAST_DAY), out);
    }

    static void write(int days, ByteSink out) {
        int date = CivilDate.yyyymmdd(days);
        out.putPadded(date / 10_000, 4);
        out.put('-');
        out.putPadded(date / 100 % 100, 2);
        out.put('-');
        out.putPadded(date % 100, 2);
    }
}
