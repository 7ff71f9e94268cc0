package io.millrace.sql.function.time;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.TIME;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.time.JodaToken;
import io.millrace.sql.time.TimeNames;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.ByteText;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Integers;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalField;
import java.util.List;

/** Writes times by a pattern such as {@code yyyy-MM-dd}. */
public final class JodaFormatFunctions implements FunctionFamily {
    /** Keeps every year within what {@link LocalDateTime} takes. */
    private static final long MAX_SECONDS = 1L << 50;
    private static final int MOST_PADDED_DIGITS = 18;

    private interface Piece {
        void write(LocalDateTime time, ByteSink out);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("formatDateTimeInJodaSyntax", takes(TIME, TEXT).optional(TEXT),
                (a, c) -> format("formatDateTimeInJodaSyntax", a, c));
        r.add("fromUnixTimestampInJodaSyntax", takes(TIME.or(INTEGER), TEXT).optional(TEXT),
                (a, c) -> format("fromUnixTimestampInJodaSyntax", a, c));
    }

    private static Resolved format(String name, List<Argument> a, FunctionContext c) {
        ZoneId zone = TimeFunctions.zone(name, a, 2, c);
        List<Piece> pieces = parse(Signatures.constantString(name, a, 1), zone);
        DataType type = a.getFirst().type();
        long ticks = TimeFunctions.ticksPerSecond(type);
        return new Resolved(StringType.STRING, (columns, n) -> {
            LongInput in = Kernels.integers(columns, a, 0);
            ZoneClock clock = new ZoneClock(zone);
            return Kernels.joinedStrings(n, (row, out) -> {
                long local = type instanceof DateType ? in.at(row) * 86_400
                        : clock.toWall(Math.clamp(Math.floorDiv(in.at(row), ticks), -MAX_SECONDS, MAX_SECONDS));
                LocalDateTime time = LocalDateTime.ofEpochSecond(local,
                        (int) (Math.floorMod(in.at(row), ticks) * (1_000_000_000 / ticks)), ZoneOffset.UTC);
                for (Piece piece : pieces) {
                    piece.write(time, out);
                }
            });
        });
    }

    private static List<Piece> parse(String pattern, ZoneId zone) {
        return JodaToken.split(pattern).stream().map(token -> switch (token) {
            case JodaToken.Verbatim verbatim -> text(verbatim.text());
            case JodaToken.Letters letters -> field(letters, zone);
        }).toList();
    }

    private static Piece field(JodaToken.Letters letters, ZoneId zone) {
        char letter = letters.letter();
        int count = letters.count();
        if (letter == 'z' && count > 3) {
            return text(zone.getId());
        }
        return switch (letter) {
            case 'G' -> text(count > 3 ? "Anno Domini" : "AD");
            case 'C' -> (time, out) -> putAtLeast(count, time.getYear() / 100, out);
            case 'y', 'Y' -> count == 2 ? (time, out) -> out.putPadded(Math.floorMod(time.getYear(), 100), 2)
                    : number(ChronoField.YEAR, count);
            case 'x' -> number(IsoFields.WEEK_BASED_YEAR, count);
            case 'w' -> number(IsoFields.WEEK_OF_WEEK_BASED_YEAR, count);
            case 'e' -> number(ChronoField.DAY_OF_WEEK, count);
            case 'E' -> name(TimeNames.DAYS, ChronoField.DAY_OF_WEEK, count);
            case 'D' -> number(ChronoField.DAY_OF_YEAR, count);
            case 'M' -> count > 2 ? name(TimeNames.MONTHS, ChronoField.MONTH_OF_YEAR, count)
                    : number(ChronoField.MONTH_OF_YEAR, count);
            case 'd' -> number(ChronoField.DAY_OF_MONTH, count);
            case 'a' -> (time, out) -> out.put(time.getHour() < 12 ? "AM" : "PM");
            case 'K' -> number(ChronoField.HOUR_OF_AMPM, count);
            case 'h' -> number(ChronoField.CLOCK_HOUR_OF_AMPM, count);
            case 'H' -> number(ChronoField.HOUR_OF_DAY, count);
            case 'k' -> number(ChronoField.CLOCK_HOUR_OF_DAY, count);
            case 'm' -> number(ChronoField.MINUTE_OF_HOUR, count);
            case 's' -> number(ChronoField.SECOND_OF_MINUTE, count);
            case 'S' -> (time, out) -> {
                out.putPadded(time.get(ChronoField.NANO_OF_SECOND) / Integers.powerOfTen(Math.max(0, 9 - count)),
                        Math.min(9, count));
                out.repeat("0", Math.max(0, count - 9));
            };
            default -> throw letters.unsupported();
        };
    }

    private static Piece text(String text) {
        byte[] bytes = ByteText.encode(text);
        return bytes.length == 1 ? (time, out) -> out.put(bytes[0]) : (time, out) -> out.put(bytes);
    }

    private static Piece number(TemporalField field, int width) {
        return (time, out) -> putAtLeast(width, time.getLong(field), out);
    }

    private static void putAtLeast(int width, long value, ByteSink out) {
        if (value >= 0 && width <= MOST_PADDED_DIGITS && value < Integers.powerOfTen(width)) {
            out.putPadded(value, width);
            return;
        }
        String digits = Long.toString(value);
        out.repeat("0", Math.max(0, width - digits.length()));
        out.put(digits);
    }

    private static Piece name(List<String> names, TemporalField field, int count) {
        List<String> shown = names.stream().map(name -> count > 3 ? name : name.substring(0, 3)).toList();
        return (time, out) -> out.put(shown.get(time.get(field) - 1));
    }
}
