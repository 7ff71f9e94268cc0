package io.millrace.sql.function.time;

import static io.millrace.sql.function.Takes.INSTANT;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.sql.time.Weeks;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.LocalDays;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.LongUnaryOperator;

/** Now, parts of dates and times, unix timestamps. */
public final class TimeFunctions implements FunctionFamily {
    /** From a local time to a number; {@code day} is days since the epoch, {@code second} of the day. */
    interface LocalPart {
        long of(long day, int second);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("now", List.of("NOW", "CURRENT_TIMESTAMP", "current_timestamp", "localtimestamp"), (a, c) -> now(a, c),
                Trait.PER_QUERY, Trait.ANY_CASE);
        r.add("now64", (a, c) -> now64(a, c), Trait.PER_QUERY);
        r.add("today", List.of("current_date", "CURRENT_DATE", "curdate"), (a, c) -> day(a, c, 0), Trait.PER_QUERY,
                Trait.ANY_CASE);
        r.add("yesterday", (a, c) -> day(a, c, -1), Trait.PER_QUERY);
        dayPart(r, "toYear", List.of("YEAR"), NumberType.UINT16, day -> CivilDate.of(day).year());
        dayPart(r, "toQuarter", List.of("QUARTER"), NumberType.UINT8,
                day -> (CivilDate.of(day).month() + 2) / 3);
        dayPart(r, "toMonth", List.of("MONTH"), NumberType.UINT8, day -> CivilDate.of(day).month());
        dayPart(r, "toDayOfMonth", List.of("DAY", "DAYOFMONTH"), NumberType.UINT8,
                day -> CivilDate.of(day).day());
        dayPart(r, "toDayOfYear", List.of("DAYOFYEAR"), NumberType.UINT16, day -> CivilDate.of(day).dayOfYear());
        part(r, "toHour", List.of("HOUR"), NumberType.UINT8, (day, second) -> second / 3600);
        part(r, "toMinute", List.of("MINUTE"), NumberType.UINT8, (day, second) -> second / 60 % 60);
        part(r, "toSecond", List.of("SECOND"), NumberType.UINT8, (day, second) -> second % 60);
        dayPart(r, "toYYYYMM", List.of(), NumberType.UINT32, day -> {
            CivilDate d = CivilDate.of(day);
            return d.year() * 100L + d.month();
        });
        dayPart(r, "toYYYYMMDD", List.of(), NumberType.UINT32, day -> yearMonthDay(day));
        part(r, "toYYYYMMDDhhmmss", List.of(), NumberType.UINT64,
                (day, second) -> yearMonthDay(day) * 1_000_000 + second / 3600
                        * 10_000L + second / 60 % 60 * 100L + second % 60);
        dayPart(r, "toRelativeYearNum", List.of(), NumberType.UINT16, day -> CivilDate.of(day).year());
        dayPart(r, "toRelativeMonthNum", List.of(), NumberType.UINT32,
                day -> CivilDate.of(day).year() * 12L + CivilDate.of(day)
                        .month());
        dayPart(r, "toRelativeWeekNum", List.of(), NumberType.UINT32, day -> (day + 3) / 7);
        dayPart(r, "toRelativeDayNum", List.of(), NumberType.UINT32, day -> day);
        dayPart(r, "toISOYear", List.of(), NumberType.UINT16, day -> isoYear(day));
        dayPart(r, "toISOWeek", List.of(), NumberType.UINT8, day -> isoWeek(day));
        r.add("toDayOfWeek", List.of("DAYOFWEEK"), (a, c) -> dayOfWeek(a, c), Trait.ANY_CASE);
        r.add("toWeek", List.of("week"), (a, c) -> week("toWeek", a, c, NumberType.UINT8, Weeks::week), Trait.ANY_CASE);
        r.add("toYearWeek", List.of("yearweek"),
                (a, c) -> week("toYearWeek", a, c, NumberType.UINT32, Weeks::yearWeek), Trait.ANY_CASE);
        r.add("timeZoneOffset", List.of("timezoneOffset"), takes(INSTANT), (a, c) -> offset(a, c));
        r.add("toMillisecond", (a, c) -> {
            Signatures.count("toMillisecond", a, 1, 2);
            time("toMillisecond", a, 0);
            return CalendarFunctions.fraction(NumberType.UINT16, a, 1000);
        });
        r.add("toUnixTimestamp", (a, c) -> unixTimestamp(a, c), Trait.MAY_THROW);
        unix64(r, "Second", 0);
        unix64(r, "Milli", 3);
        unix64(r, "Micro", 6);
        unix64(r, "Nano", 9);
        r.add("fromUnixTimestamp", List.of("FROM_UNIXTIME"), (a, c) -> {
            Signatures.count("fromUnixTimestamp", a, 1, 3);
            if (a.size() > 1 && TimeType.isTime(a.getFirst().type())) {
                return DateTimeTextFunctions.format(a, c);
            }
            Signatures.integer("fromUnixTimestamp", a, 0);
            if (a.size() == 1) {
                return ArithmeticFunctions.longs(new DateTimeType(null), a, (x, y) -> Math.clamp(x, 0L, 0xFFFFFFFFL));
            }
            // A text is not bound to the years of DateTime.
            return ArgumentCasts.withFirstAs(new DateTime64Type(0, null), a, c, DateTimeTextFunctions::format);
        });
        r.add("toTimeZone", List.of("toTimezone"), (a, c) -> {
            Signatures.count("toTimeZone", a, 2);
            ZoneId zone = ConversionFunctions.zone("toTimeZone", a, 1);
            DataType type = switch (a.getFirst().type()) {
                case DateTimeType t -> new DateTimeType(zone);
                case DateTime64Type t -> new DateTime64Type(t.precision(), zone);
                default -> throw Signatures.illegal("toTimeZone", a, 0);
            };
            return new Resolved(type, (columns, n) -> columns[0]);
        });
        r.add("timezoneOf", List.of("timeZoneOf"),
                (a, c) -> {
                    Signatures.count("timeZoneOf", a, 1);
                    return Kernels.constantString(zone(a.getFirst().type(), c).getId());
                });
    }

    /** Seconds east of UTC. */
    private static Resolved offset(List<Argument> a, FunctionContext c) {
        DataType from = a.getFirst().type();
        long ticks = ticksPerSecond(from);
        return new Resolved(NumberType.INT32, (columns, n) -> {
            ZoneClock clock = new ZoneClock(zone(from, c));
            LongInput in = LongInput.of(columns[0], from);
            return Kernels.longs(NumberType.INT32, n, row -> clock.offsetAt(Math.floorDiv(in.at(row), ticks)));
        });
    }

    private static long yearMonthDay(long day) {
        CivilDate d = CivilDate.of(day);
        return d.year() * 10_000L + d.month() * 100L + d.day();
    }

    /** The year of the week's Thursday. */
    static long isoYear(long day) {
        return CivilDate.of(day - CivilDate.dayOfWeek(day) + 4).year();
    }

    static long isoWeek(long day) {
        long thursday = day - CivilDate.dayOfWeek(day) + 4;
        return (CivilDate.of(thursday).dayOfYear() - 1) / 7 + 1L;
    }

    static ZoneId zone(DataType type, FunctionContext c) {
        return TimeType.zoneOf(type, c.serverZone());
    }

    /** The zone that an argument names, or else that of the first argument. */
    static ZoneId zone(String name, List<Argument> a, int index, FunctionContext c) {
        return Objects.requireNonNullElse(ConversionFunctions.zone(name, a, index), zone(a.getFirst().type(), c));
    }

    /** The digits after the point in a time or a decimal number of seconds. */
    public static int fractionDigits(DataType type) {
        return type instanceof DateTime64Type t ? t.precision() : type.scale();
    }

    public static long ticksPerSecond(DataType type) {
        return Integers.powerOfTen(fractionDigits(type));
    }

    /** Reads dates and times of any type as local days and seconds. */
    static Column parts(Column column, DataType type, ZoneId zone, DataType result, int n, LocalPart part) {
        LongInput in = LongInput.of(column, type);
        long[] values = new long[n];
        if (type instanceof DateType) {
            Arrays.setAll(values, row -> in.at(row) * 86_400L);
        } else {
            localSeconds(in, ticksPerSecond(type), new ZoneClock(zone), values);
        }
        for (int row = 0; row < n; row++) {
            long day = Math.floorDiv(values[row], 86_400L);
            values[row] = part.of(day, (int) (values[row] - day * 86_400L));
        }
        return ColumnShapes.ofLongs(result, values, n);
    }

    /** As {@link #parts}, of the local day alone. Rows of one day mostly follow each other, and then share the work. */
    static Column dayParts(Column column, DataType type, ZoneId zone, DataType result, LongUnaryOperator part) {
        LongInput in = LongInput.of(column, type);
        LocalDays days = type instanceof DateType ? null : new LocalDays(zone, ticksPerSecond(type));
        long[] values = new long[column.rowCount()];
        long lastDay = Long.MIN_VALUE;
        long value = 0;
        for (int row = 0; row < values.length; row++) {
            long day = days == null ? in.at(row) : days.of(in.at(row));
            if (day != lastDay) {
                lastDay = day;
                value = part.applyAsLong(day);
            }
            values[row] = value;
        }
        return ColumnShapes.ofLongs(result, values, values.length);
    }

    /** {@link #dayParts} of the first argument. */
    static Resolved ofLocalDay(DataType from, ZoneId zone, DataType result, LongUnaryOperator part) {
        return new Resolved(result, (columns, n) -> dayParts(columns[0], from, zone, result, part));
    }

    private static void localSeconds(LongInput times, long ticks, ZoneClock clock, long[] out) {
        for (int row = 0; row < out.length; row++) {
            out[row] = clock.toWall(ticks == 1 ? times.at(row) : Math.floorDiv(times.at(row), ticks));
        }
    }

    static void time(String name, List<Argument> a, int index) {
        if (!TimeType.isTime(a.get(index).type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal type " + a.get(index).type().text()
                    + " of argument of function " + name + ". Should be Date, Date32, DateTime or DateTime64");
        }
    }

    private static void part(FunctionRegistry.Registration r, String name, List<String> aliases, DataType type,
            LocalPart part) {
        add(r, name, aliases,
                (from, zone) -> new Resolved(type, (columns, n) -> parts(columns[0], from, zone, type, n, part)));
    }

    static void dayPart(FunctionRegistry.Registration r, String name, List<String> aliases, DataType type,
            LongUnaryOperator part) {
        add(r, name, aliases, (from, zone) -> ofLocalDay(from, zone, type, part));
    }

    /** A function of a time, which a zone may follow. */
    private static void add(FunctionRegistry.Registration r, String name, List<String> aliases,
            BiFunction<DataType, ZoneId, Resolved> function) {
        r.add(name, aliases, (a, c) -> {
            Signatures.count(name, a, 1, 2);
            time(name, a, 0);
            return function.apply(a.getFirst().type(), zone(name, a, 1, c));
        }, aliases.isEmpty() ? new Trait[0] : new Trait[] {Trait.ANY_CASE});
    }

    private static Resolved now(List<Argument> a, FunctionContext c) {
        Signatures.count("now", a, 0, 1);
        return Kernels.constantLong(new DateTimeType(ConversionFunctions.zone("now", a, 0)), c.now().getEpochSecond());
    }

    private static Resolved now64(List<Argument> a, FunctionContext c) {
        Signatures.count("now64", a, 0, 2);
        int precision = ConversionFunctions.precision("now64", a, 0);
        DataType type = new DateTime64Type(precision, ConversionFunctions.zone("now64", a, 1));
        Instant now = c.now();
        long perSecond = Integers.powerOfTen(precision);
        return Kernels.constantLong(type,
                now.getEpochSecond() * perSecond + now.getNano() / (1_000_000_000L / perSecond));
    }

    private static Resolved day(List<Argument> a, FunctionContext c, int shift) {
        Signatures.count("today", a, 0);
        return Kernels.constantLong(DateType.DATE,
                new ZoneClock(c.serverZone()).localDay(c.now().getEpochSecond()) + shift);
    }

    private static Resolved dayOfWeek(List<Argument> a, FunctionContext c) {
        Signatures.count("toDayOfWeek", a, 1, 3);
        time("toDayOfWeek", a, 0);
        long mode = a.size() > 1 ? Signatures.constantInteger("toDayOfWeek", a, 1) : 0;
        return ofLocalDay(a.getFirst().type(), zone("toDayOfWeek", a, 2, c), NumberType.UINT8, day -> {
            int monday = CivilDate.dayOfWeek(day);
            return switch ((int) mode & 3) {
                case 0 -> monday;
                case 1 -> monday - 1;
                case 2 -> monday % 7;
                default -> monday % 7 + 1;
            };
        });
    }

    private interface WeekNumber {
        long of(long day, int mode);
    }

    private static Resolved week(String name, List<Argument> a, FunctionContext c, DataType type, WeekNumber number) {
        Signatures.count(name, a, 1, 3);
        if (StringType.isStringLike(a.getFirst().type())) {
            return ArgumentCasts.withFirstAs(
                    new DateTimeType(null), a, c, (cast, _) -> week(name, cast, c, type, number));
        }
        time(name, a, 0);
        long mode = a.size() > 1 ? Signatures.constantInteger(name, a, 1) : 0;
        if (mode < 0) {
            throw Signatures.illegal(name, a, 1);
        }
        return ofLocalDay(a.getFirst().type(), zone(name, a, 2, c), type, day -> number.of(day, (int) mode));
    }

    private static Resolved unixTimestamp(List<Argument> a, FunctionContext c) {
        Signatures.count("toUnixTimestamp", a, 1, 2);
        DataType from = a.getFirst().type();
        ZoneId given = ConversionFunctions.zone("toUnixTimestamp", a, 1);
        DateTimeType as = new DateTimeType(given);
        if (!TimeType.isTime(from) && !StringType.isStringLike(from) && !NumberRules.isInteger(from)) {
            throw Signatures.illegal("toUnixTimestamp", a, 0);
        }
        Conversion conversion = Casts.of(from, as, c.serverZone());
        return new Resolved(NumberType.UINT32, (columns, n) -> conversion.apply(columns[0]));
    }

    private static void unix64(FunctionRegistry.Registration r, String unit, int precision) {
        String to = "toUnixTimestamp64" + unit;
        String from = "fromUnixTimestamp64" + unit;
        r.add(to, takes(DateTime64Type.class::isInstance), (a, c) -> toUnix64(to, a, precision), Trait.MAY_THROW);
        r.add(from, takes(INTEGER).optional(TEXT), (a, c) -> {
            DataType type = new DateTime64Type(precision, ConversionFunctions.zone(from, a, 1));
            return ArithmeticFunctions.longs(type, a.subList(0, 1), (x, y) -> x);
        });
    }

    private static Resolved toUnix64(String name, List<Argument> a, int precision) {
        DateTime64Type t = (DateTime64Type) a.getFirst().type();
        long up = Integers.powerOfTen(Math.max(0, precision - t.precision()));
        long down = Integers.powerOfTen(Math.max(0, t.precision() - precision));
        return ArithmeticFunctions.longs(NumberType.INT64, a, (x, y) -> {
            if (Math.multiplyHigh(x, up) != x * up >> 63) {
                throw new UserException(ErrorCode.DECIMAL_OVERFLOW,
                        "The time " + x + " of " + t.text() + " does not fit Int64: in function " + name);
            }
            return x * up / down;
        });
    }
}
