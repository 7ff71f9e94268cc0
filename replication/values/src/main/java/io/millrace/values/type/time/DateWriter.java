package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.text.PlainTextWriter;

/** Date and Date32 as {@code YYYY-MM-DD}. */
final class DateWriter extends PlainTextWriter {
    /** Arithmetic can take a Date32 beyond the years that four digits show. */
    private static final int FIRST_DAY = CivilDate.days(0, 1, 1);
    private static final int LAST_DAY = CivilDate.days(9999, 12, 31);

    /** Those of {@code YYYY-MM-} as a little-endian word. */
    private static final long DASHES = 0x2D00_002D_0000_0000L;

    private final boolean wide;

    DateWriter(DateType type) {
        super(type.shape());
        this.wide = type == DateType.DATE32;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        write(Math.clamp(Cells.integer(c, row, wide), FIRST_DAY, LAST_DAY), out);
    }

    /** @param days of the years 0 to 9999 */
    static void write(int days, ByteSink out) {
        long digits = Digits.word(CivilDate.yyyymmdd(days));
        out.putWord(digits & 0xFFFF_FFFFL | (digits & 0xFFFFL << 32) << 8 | DASHES, 8);
        out.putWord(digits >>> 48, 2);
    }
}
