package io.millrace.sql.function.time;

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
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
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
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongBinaryOperator;
import java.util.function.LongUnaryOperator;

/** addDays, subtractHours and related functions; dateDiff. */
public final class TimeShiftFunctions implements FunctionFamily {
    private static final long DAY = 86_400L;
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** Far beyond all years, and well within what an Instant holds. */
    private static final long FARTHEST_SECOND = 1L << 50;

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (TimeUnit unit : TimeUnit.values()) {
            String plus = "add" + unit.title() + "s";
            String minus = "subtract" + unit.title() + "s";
            r.add(plus, (a, c) -> shift(plus, a, c, unit, 1));
            r.add(minus, (a, c) -> shift(minus, a, c, unit, -1));
        }
        r.add("dateDiff", List.of("date_diff", "DATE_DIFF", "timestampDiff", "timestamp_diff", "TIMESTAMP_DIFF"), (a,
                c) -> difference("dateDiff", a, c, false), Trait.ANY_CASE);
        r.add("age", (a, c) -> difference("age", a, c, true));
    }

    private static Resolved shift(String name, List<Argument> a, FunctionContext c, TimeUnit unit, int sign) {
        Signatures.count(name, a, 2, 3);
        DataType from = a.getFirst().type();
        DataType countType = a.get(1).type();
        if (!NumberRules.isNumber(countType)) {
            throw Signatures.illegal(name, a, 1);
        }
        if (StringType.isStringLike(from)) {
            // Text is read as a time of millisecond precision.
            return ArgumentCasts.withFirstAs(
                    new DateTime64Type(3, null), a.subList(0, 2), c, (cast, _) -> shift(name, cast, c, unit, sign));
        }
        TimeFunctions.time(name, a, 0);
        boolean date = from instanceof DateType;
        DataType zoned = ConversionFunctions.inZone(from, ConversionFunctions.zone(name, a, 2));
        DataType type = result(zoned, unit, date);
        ZoneId zone = TimeFunctions.zone(zoned, c);
        Conversion counts = Casts.of(countType, NumberType.INT64, c.serverZone());
        return new Resolved(type, (columns, n) -> {
            LongInput in = LongInput.of(columns[0], from);
            LongInput count = LongInput.of(counts.apply(columns[1]), true);
            LongBinaryOperator operator = operator(from, type, date, unit, zone);
            return Kernels.longs(type, n, row -> clamp(type, operator.applyAsLong(in.at(row), sign * count.at(row))));
        });
    }

    private static DataType result(DataType from, TimeUnit unit, boolean date) {
        if (unit.isSubSecond()) {
            int digits = Math.max(TimeFunctions.fractionDigits(from), unit.fractionDigits());
            return new DateTime64Type(digits, TimeType.ownZone(from));
        }
        if (date && !unit.isDayOrLonger()) {
            return from == DateType.DATE32 ? new DateTime64Type(0, null) : new DateTimeType(null);
        }
        return from;
    }

    private static long clamp(DataType type, long value) {
        return type == DateType.DATE ? value & 0xFFFF : value;
    }

    private static LongBinaryOperator operator(DataType from, DataType type, boolean date, TimeUnit unit, ZoneId zone) {
        ZoneClock clock = new ZoneClock(zone);
        if (date && unit.isDayOrLonger()) {
            return unit.isCalendar() ? (v, n) -> CivilDate.of(v).plusMonths(n * unit.months()).epochDay()
                    : (v, n) -> v + n * (unit.nanos() / TimeUnit.DAY.nanos());
        }
        long fromTicks = TimeFunctions.ticksPerSecond(from);
        long ticks = TimeFunctions.ticksPerSecond(type);
        if (date) {
            return (v, n) -> clock.startOfDay(v) * ticks + units(n, unit, ticks);
        }
        if (!unit.isDayOrLonger()) {
            return (v, n) -> v * (ticks / fromTicks) + units(n, unit, ticks);
        }
        // Days and longer keep the time of day, whatever the zone does in between.
        return (v, n) -> {
            long second = Math.floorDiv(v, fromTicks);
            long rest = Math.floorMod(v, fromTicks);
            long local = clock.toWall(second);
            long day = Math.floorDiv(local, DAY);
            long moved = unit.isCalendar() ? CivilDate.of(day).plusMonths(n * unit.months()).epochDay()
                    : day + n * (unit.nanos() / TimeUnit.DAY.nanos());
            return clock.toUnix(moved * DAY + Math.floorMod(local, DAY)) * fromTicks + rest;
        };
    }

    private static long units(long count, TimeUnit unit, long ticks) {
        long perTick = 1_000_000_000L / ticks;
        return unit.nanos() >= perTick ? count * (unit.nanos() / perTick)
                : Math.floorDiv(count * unit.nanos(), perTick);
    }

    private static Resolved difference(String name, List<Argument> a, FunctionContext c, boolean whole) {
        Signatures.count(name, a, 3, 4);
        TimeUnit unit = TimeUnit.of(name, Signatures.constantString(name, a, 0));
        DataType left = a.get(1).type();
        DataType right = a.get(2).type();
        for (int i = 1; i <= 2; i++) {
            if (!TimeType.isTime(a.get(i).type()) && !StringType.isStringLike(a.get(i).type())) {
                throw Signatures.illegal(name, a, i);
            }
        }
        ZoneId given = ConversionFunctions.zone(name, a, 3);
        ZoneId leftZone = given == null ? TimeFunctions.zone(left, c) : given;
        ZoneId rightZone = given == null ? TimeFunctions.zone(right, c) : given;
        if (!whole && unit.isDayOrLonger()) {
            Function<Column, LongInput> leftUnits = calendarUnits(unit, left, leftZone);
            Function<Column, LongInput> rightUnits = calendarUnits(unit, right, rightZone);
            return new Resolved(NumberType.INT64, (columns, n) -> {
                LongInput x = leftUnits.apply(columns[1]);
                LongInput y = rightUnits.apply(columns[2]);
                return Kernels.longs(NumberType.INT64, n, row -> y.at(row) - x.at(row));
            });
        }
        Function<Column, IntFunction<Instant>> lefts = instants(left, leftZone);
        Function<Column, IntFunction<Instant>> rights = instants(right, rightZone);
        return new Resolved(NumberType.INT64, (columns, n) -> {
            IntFunction<Instant> x = lefts.apply(columns[1]);
            IntFunction<Instant> y = rights.apply(columns[2]);
            ZoneClock leftClock = new ZoneClock(leftZone);
            ZoneClock rightClock = new ZoneClock(rightZone);
            return Kernels.longs(NumberType.INT64, n, row -> whole
                    ? complete(unit, x.apply(row), y.apply(row), leftClock, rightClock)
                    : boundaries(unit, y.apply(row), rightClock) - boundaries(unit, x.apply(row), leftClock));
        });
    }

    /** Instants, because a long of nanoseconds ends in 2262. */
    private static Function<Column, IntFunction<Instant>> instants(DataType type, ZoneId zone) {
        Conversion toTicks = Casts.of(type, ticksOf(type), zone);
        long perSecond = TimeFunctions.ticksPerSecond(ticksOf(type));
        return column -> {
            LongInput ticks = LongInput.of(toTicks.apply(column), true);
            return row -> Instant.ofEpochSecond(
                    Math.clamp(Math.floorDiv(ticks.at(row), perSecond), -FARTHEST_SECOND, FARTHEST_SECOND),
                    Math.floorMod(ticks.at(row), perSecond) * (SECOND_NANOS / perSecond));
        };
    }

    /** Whole units in so many seconds and the nanoseconds after them. */
    private static long wholeUnits(TimeUnit unit, long seconds, int nanos) {
        return unit.isSubSecond() ? seconds * (SECOND_NANOS / unit.nanos()) + nanos / unit.nanos()
                : Math.floorDiv(seconds, unit.nanos() / SECOND_NANOS);
    }

    /** How many starts of a unit of less than a day lie before the time. */
    private static long boundaries(TimeUnit unit, Instant time, ZoneClock clock) {
        long second = time.getEpochSecond();
        int nanos = time.getNano();
        if (unit == TimeUnit.HOUR) {
            // Hours count elapsed time, whatever the clock shows; only their boundaries follow the zone.
            return Math.floorDiv(second + Math.floorMod(clock.offsetAt(second), 3600), 3600L);
        }
        return wholeUnits(unit, second, nanos);
    }

    /** How many starts of a unit of at least a day lie before each time. */
    private static Function<Column, LongInput> calendarUnits(TimeUnit unit, DataType type, ZoneId zone) {
        // A zone that changes its clocks may have skipped a whole day, whose start is then on the next.
        DataType ticks = type == DateType.DATE && zone.getRules().isFixedOffset() ? type : ticksOf(type);
        Conversion toTicks = Casts.of(type, ticks, zone);
        LongUnaryOperator ofDay = day -> switch (unit) {
            case DAY -> day;
            case WEEK -> Math.floorDiv(day + 3, 7L);
            default -> {
                CivilDate d = CivilDate.of(day);
                yield (d.year() * 12L + d.month() - 1) / unit.months();
            }
        };
        return column -> LongInput
                .of(TimeFunctions.dayParts(toTicks.apply(column), ticks, zone, NumberType.INT64, ofDay), true);
    }

    /** A text is read with nanoseconds. */
    private static DateTime64Type ticksOf(DataType type) {
        return new DateTime64Type(TimeType.isTime(type) ? TimeFunctions.fractionDigits(type) : 9, null);
    }

    private static long complete(TimeUnit unit, Instant x, Instant y, ZoneClock leftClock, ZoneClock rightClock) {
        if (x.isAfter(y)) {
            return -complete(unit, y, x, rightClock, leftClock);
        }
        if (!unit.isDayOrLonger()) {
            Duration between = x.until(y);
            return wholeUnits(unit, between.toSeconds(), between.toNanosPart());
        }
        // Days follow the wall clock: a day on which it is put back has 25 hours.
        long from = leftClock.toWall(x.getEpochSecond());
        // A second is not complete until its fraction is reached again.
        long to = rightClock.toWall(y.getEpochSecond()) - (y.getNano() < x.getNano() ? 1 : 0);
        if (!unit.isCalendar()) {
            return (to - from) / (unit.nanos() / SECOND_NANOS);
        }
        CivilDate start = CivilDate.of(Math.floorDiv(from, DAY));
        CivilDate end = CivilDate.of(Math.floorDiv(to, DAY));
        long months = (end.year() - start.year()) * 12L + end.month() - start.month();
        boolean early = end.day() < start.day()
                || end.day() == start.day() && Math.floorMod(to, DAY) < Math.floorMod(from, DAY);
        return (months - (early ? 1 : 0)) / unit.months();
    }
}
