package io.millrace.values.type.time;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.PlainTextWriter;

/** Time and Time64 as {@code [-]HH:MM:SS[.fraction]}. As in ClickHouse, a value beyond 999:59:59 is shown as that. */
final class TimeOfDayWriter extends PlainTextWriter {
    private final TimeOfDayType type;

    TimeOfDayWriter(TimeOfDayType type) {
        super(type.shape());
        this.type = type;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        long ticks = Cells.integer(c, row, true);
        if (ticks < 0) {
            out.put('-');
        }
        long seconds = Math.abs(Math.clamp(ticks / type.ticksPerSecond(), -TimeOfDayType.MAX_SECONDS,
                TimeOfDayType.MAX_SECONDS));
        out.putPadded(seconds / 3600, seconds < 100 * 3600 ? 2 : 3);
        out.put(':');
        out.putPadded(seconds / 60 % 60, 2);
        out.put(':');
        out.putPadded(seconds % 60, 2);
        if (type.scale() > 0) {
            out.put('.');
            out.putPadded(Math.abs(ticks % type.ticksPerSecond()), type.scale());
        }
    }
}
