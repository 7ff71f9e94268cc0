package io.millrace.values.type.time;

import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.PlainTextWriter;

/** DateTime and DateTime64 in their zone, or as {@code date_time_output_format} says. */
final class DateTimeWriter extends PlainTextWriter {
    private static final int DAY_SECONDS = 86_400;

    private enum Style {
        SIMPLE, ISO, UNIX
    }

    private final ZoneClock clock;
    /** Digits after the point; -1 for DateTime. */
    private final int precision;
    private final Style style;

    DateTimeWriter(TimeType type, FormatSettings settings) {
        super(type.shape());
        this.clock = new ZoneClock(TimeType.zoneOf(type, settings.zone()));
        this.precision = type instanceof DateTime64Type time ? time.precision() : -1;
        this.style = switch (settings.text(FormatSetting.DATE_TIME_OUTPUT_FORMAT)) {
            case "iso" -> Style.ISO;
            case "unix_timestamp" -> Style.UNIX;
            default -> Style.SIMPLE;
        };
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        long value = Cells.integer(c, row, precision >= 0);
        long unit = precision > 0 ? Integers.powerOfTen(precision) : 1;
        long seconds = Math.floorDiv(value, unit);
        long fraction = Math.floorMod(value, unit);
        switch (style) {
            case SIMPLE -> {
                face(clock.toWall(seconds), ' ', out);
                fraction(fraction, out);
            }
            case ISO -> {
                face(seconds, 'T', out);
                fraction(fraction, out);
                out.put('Z');
            }
            case UNIX -> {
                if (value < 0) {
                    out.put('-');
                    seconds = -value / unit;
                    fraction = -value % unit;
                }
                out.putLong(seconds);
                fraction(fraction, out);
            }
        }
    }

    private static void face(long seconds, char separator, ByteSink out) {
        long localSeconds = Math.clamp(seconds, ZoneClock.FIRST_SECOND, ZoneClock.LAST_SECOND);
        DateWriter.write((int) Math.floorDiv(localSeconds, DAY_SECONDS), out);
        int second = Math.floorMod(localSeconds, DAY_SECONDS);
        out.put(separator);
        // These are the digits of hh0mm0ss. A colon is ten more than a zero.
        out.putWord(Digits.word(second / 3600 * 1_000_000 + second / 60 % 60 * 1000 + second % 60) + 0x0A00_000A_0000L,
                8);
    }

    private void fraction(long fraction, ByteSink out) {
        if (precision > 0) {
            out.put('.');
            out.putPadded(fraction, precision);
        }
    }
}
