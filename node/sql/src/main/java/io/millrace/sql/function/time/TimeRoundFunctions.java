package io.millrace.sql.function.time;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** toStartOfHour and the like, toStartOfInterval, dateTrunc: a time moved back to where its hour, day or month began. */
public final class TimeRoundFunctions implements FunctionFamily {
    private static final long DAY = 86_400L;
    private static final long MAX_DATE_TIME = 0xFFFF_FFFFL;

    @Override
    public void register(FunctionRegistry.Registration r) {
        toDay(r, "toStartOfYear", day -> CivilDate.epochDay(CivilDate.of(day).year(), 1, 1));
        toDay(r, "toStartOfISOYear", day -> {
            long fourth = CivilDate.epochDay((int) TimeFunctions.isoYear(day), 1, 4);
            return fourth - CivilDate.dayOfWeek(fourth) + 1;
        });
        toDay(r, "toStartOfQuarter", day -> {
            CivilDate d = CivilDate.of(day);
            return CivilDate.epochDay(d.year(), (d.month() - 1) / 3 * 3 + 1, 1);
        });
        toDay(r, "toStartOfMonth", day -> day - CivilDate.of(day).day() + 1);
        toDay(r, "toLastDayOfMonth", day -> {
            CivilDate d = CivilDate.of(day);
            return CivilDate.epochDay(d.year(), d.month(), CivilDate.daysInMonth(d.year(), d.month()));
        });
        toDay(r, "toMonday", day -> day - CivilDate.dayOfWeek(day) + 1);
        r.add("toStartOfWeek", (a, c) -> {
            Signatures.count("toStartOfWeek", a, 1, 3);
            long mode = a.size() > 1 ? Signatures.constantInteger("toStartOfWeek", a, 1) : 0;
            return day("toStartOfWeek", a, c, 2,
                    day -> (mode & 1) != 0 ? day - CivilDate.dayOfWeek(day) + 1
                            : day - CivilDate.dayOfWeek(day)
                                    % 7);
        });
        toSeconds(r, "toStartOfDay", DAY);
        toSeconds(r, "toStartOfHour", 3600);
        toSeconds(r, "toStartOfMinute", 60);
        toSeconds(r, "toStartOfFiveMinutes", 300);
        toSeconds(r, "toStartOfTenMinutes", 600);
        toSeconds(r, "toStartOfFifteenMinutes", 900);
        toSeconds(r, "timeSlot", 1800);
        toSeconds(r, "toStartOfFiveMinute", 300);
        subSecond(r, "toStartOfSecond", 0);
        subSecond(r, "toStartOfMillisecond", 3);
        subSecond(r, "toStartOfMicrosecond", 6);
        subSecond(r, "toStartOfNanosecond", 9);
        r.add("toStartOfInterval", (a, c) -> interval(a, c));
        r.add("dateTrunc", List.of("date_trunc", "DATE_TRUNC"), (a, c) -> truncate(a, c), Trait.ANY_CASE);
        r.add("toTime", (a, c) -> {
            Signatures.count("toTime", a, 1, 2);
            TimeFunctions.time("toTime", a, 0);
            DataType from = a.getFirst().type();
            ZoneId zone = TimeFunctions.zone("toTime", a, 1, c);
            DataType type = new DateTimeType(a.size() > 1 ? zone : TimeType.ownZone(from));
            return new Resolved(type, (columns, n) -> {
                ZoneClock clock = new ZoneClock(zone);
                return TimeFunctions.parts(columns[0], from, zone, type, n,
                        (day, second) -> clock.toUnix(DAY + second));
            });
        });
    }

    private static void toDay(FunctionRegistry.Registration r, String name, LongUnaryOperator operator) {
        r.add(name, (a, c) -> {
            Signatures.count(name, a, 1, 2);
            return day(name, a, c, 1, operator);
        });
    }

    private static Resolved day(String name, List<Argument> a, FunctionContext c, int zoneAt,
            LongUnaryOperator operator) {
        TimeFunctions.time(name, a, 0);
        return toDate(a.getFirst().type(), TimeFunctions.zone(name, a, zoneAt, c), operator);
    }

    private static void toSeconds(FunctionRegistry.Registration r, String name, long unit) {
        r.add(name, (a, c) -> seconds(name, a, c, unit));
    }

    private static Resolved seconds(String name, List<Argument> a, FunctionContext c, long unit) {
        Signatures.count(name, a, 1, 2);
        TimeFunctions.time(name, a, 0);
        DataType from = a.getFirst().type();
        ZoneId given = ConversionFunctions.zone(name, a, 1);
        if (unit < DAY && from instanceof DateType) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal type " + from.text() + " of argument of function "
                            + name + ". Should be DateTime or DateTime64");
        }
        ZoneId zone = given == null ? TimeFunctions.zone(from, c) : given;
        DataType type = new DateTimeType(given != null ? given : TimeType.ownZone(from));
        return toDateTime(type, c, (columns, n) -> startOf(columns[0], from, zone, n, unit));
    }

    /**
     * A time that DateTime does not have becomes its first or last. In stored keys it wraps around, since parts are in that order.
     *
     * @param seconds gives a {@link LongColumn} with an array of its own
     */
    private static Resolved toDateTime(DataType type, FunctionContext c, Kernel seconds) {
        boolean saturates = !c.isForStoredKeys();
        return new Resolved(type, (columns, n) -> {
            long[] values = ((LongColumn) seconds.apply(columns, n)).values();
            for (int row = 0; saturates && row < n; row++) {
                values[row] = Math.clamp(values[row], 0, MAX_DATE_TIME);
            }
            return ColumnShapes.ofLongs(type, values, n);
        });
    }

    private static Column startOf(Column column, DataType from, ZoneId zone, int n, long unit) {
        ZoneClock clock = new ZoneClock(zone);
        if (unit == DAY) {
            return TimeFunctions.dayParts(column, from, zone, NumberType.INT64, clock::startOfDay);
        }
        long ticks = TimeFunctions.ticksPerSecond(from);
        LongInput in = LongInput.of(column, from);
        long[] out = new long[n];
        double inverse = 1.0 / unit;
        for (int row = 0; row < n; row++) {
            long second = ticks == 1 ? in.at(row) : Math.floorDiv(in.at(row), ticks);
            out[row] = second - remainder(clock.toWall(second), unit, inverse);
        }
        return new LongColumn(out, 0, n);
    }

    /** {@link Math#floorMod} of up to 2^50, without the division, which takes most of a row's time on many processors. */
    static long remainder(long value, long unit, double inverse) {
        long quotient = (long) (value * inverse);
        long rest = value - quotient * unit;
        rest += unit & rest >> 63;
        return rest - (unit & (unit - 1 - rest) >> 63);
    }

    /** Times are often in order, and the multiple of the row before saves a division. */
    private static long multipleBelow(long value, long unit, long last) {
        return value >= last && Long.compareUnsigned(value - last, unit) < 0 ? last : Math.floorDiv(value, unit) * unit;
    }

    private static void subSecond(FunctionRegistry.Registration r, String name, int digits) {
        r.add(name, takes(DateTime64Type.class::isInstance).optional(TEXT),
                (a, c) -> withinSecond(a.getFirst(), digits, 1, ConversionFunctions.zone(name, a, 1)));
    }

    /** Rounds a DateTime64 down to a multiple of {@code count} in the last of so many digits. */
    private static Resolved withinSecond(Argument time, int digits, long count, @Nullable ZoneId given) {
        DateTime64Type from = (DateTime64Type) time.type();
        DataType type = new DateTime64Type(Math.max(digits, from.precision()), given == null ? from.zone() : given);
        long up = Integers.powerOfTen(Math.max(0, digits - from.precision()));
        long stepTicks = Integers.powerOfTen(Math.max(0, from.precision() - digits)) * count;
        return ArithmeticFunctions.longs(type, List.of(time), (x, y) -> Math.floorDiv(x * up, stepTicks) * stepTicks);
    }

    /** toStartOfInterval(time, count, 'unit'[, zone]): the analysis has taken the interval apart. */
    private static Resolved interval(List<Argument> a, FunctionContext c) {
        Signatures.count("toStartOfInterval", a, 3, 4);
        TimeFunctions.time("toStartOfInterval", a, 0);
        long count = Signatures.constantInteger("toStartOfInterval", a, 1);
        if (count <= 0) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Value for second argument of function toStartOfInterval must be "
                            + "positive.");
        }
        TimeUnit unit = TimeUnit.of("toStartOfInterval", Signatures.constantString("toStartOfInterval", a, 2));
        ZoneId given = ConversionFunctions.zone("toStartOfInterval", a, 3);
        return rounded("toStartOfInterval", a.getFirst(), unit, count, given, c);
    }

    private static Resolved rounded(String name, Argument time, TimeUnit unit, long count,
            @Nullable ZoneId given, FunctionContext c) {
        DataType from = time.type();
        ZoneId zone = given == null ? TimeFunctions.zone(from, c) : given;
        ZoneId kept = given != null ? given : TimeType.ownZone(from);
        return switch (unit) {
            case WEEK -> toDate(from, zone, day -> count == 1 ? day - CivilDate.dayOfWeek(day) + 1
                    : Math.floorDiv(day - 4, 7 * count) * 7 * count + 4);
            case MONTH, QUARTER, YEAR -> toDate(from, zone, day -> {
                CivilDate d = CivilDate.of(day);
                long span = unit.months() * count;
                long months = unit == TimeUnit.YEAR ? d.year() / count * count * 12
                        : Math.floorDiv(d.year() * 12L + d.month() - 1, span) * span;
                return CivilDate.epochDay((int) (months / 12), (int) (months % 12) + 1, 1);
            });
            case DAY, HOUR, MINUTE, SECOND -> {
                if (from instanceof DateType && unit != TimeUnit.DAY) {
                    throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal type " + from.text()
                            + " of argument of function " + name + " for an interval shorter than a day");
                }
                DataType type = new DateTimeType(kept);
                long seconds = unit.nanos() / 1_000_000_000L * count;
                if (unit == TimeUnit.DAY) {
                    yield toDateTime(type, c, (columns, n) -> {
                        ZoneClock clock = new ZoneClock(zone);
                        return TimeFunctions.dayParts(columns[0], from, zone, NumberType.INT64,
                                day -> clock.startOfDay(Math.floorDiv(day, count) * count));
                    });
                }
                yield toDateTime(type, c, unit == TimeUnit.HOUR ? hours(from, zone, count)
                        : (columns, n) -> sinceEpoch(columns[0], from, n, seconds));
            }
            case MILLISECOND, MICROSECOND, NANOSECOND -> {
                if (!(from instanceof DateTime64Type)) {
                    throw Signatures.illegal(name, List.of(time), 0);
                }
                yield withinSecond(time, unit.fractionDigits(), count, given);
            }
        };
    }

    /** Several hours are counted from midnight, by the hours that the clock shows: the last of a day may be shorter. */
    private static Kernel hours(DataType from, ZoneId zone, long count) {
        return (columns, n) -> {
            ZoneClock clock = new ZoneClock(zone);
            return count == 1 ? startOf(columns[0], from, zone, n, 3600)
                    : TimeFunctions.parts(columns[0], from, zone, NumberType.INT64, n,
                            (day, second) -> clock.firstFrom(day * DAY + second / (3600 * count) * 3600 * count));
        };
    }

    /** Minutes and seconds are counted from the epoch, whatever the zone. */
    private static Column sinceEpoch(Column column, DataType from, int n, long seconds) {
        long ticks = TimeFunctions.ticksPerSecond(from);
        LongInput in = LongInput.of(column, from);
        long[] out = new long[n];
        long start = 0;
        for (int row = 0; row < n; row++) {
            start = multipleBelow(ticks == 1 ? in.at(row) : Math.floorDiv(in.at(row), ticks), seconds, start);
            out[row] = start;
        }
        return new LongColumn(out, 0, n);
    }

    /** A day that Date does not have becomes its first or last. */
    static Resolved toDate(DataType from, ZoneId zone, LongUnaryOperator operator) {
        return TimeFunctions.ofLocalDay(from, zone, DateType.DATE,
                day -> Math.clamp(operator.applyAsLong(day), 0, CivilDate.MAX_DATE));
    }

    private static Resolved truncate(List<Argument> a, FunctionContext c) {
        Signatures.count("dateTrunc", a, 2, 3);
        TimeUnit unit = TimeUnit.of("dateTrunc", Signatures.constantString("dateTrunc", a, 0));
        TimeFunctions.time("dateTrunc", a, 1);
        Argument time = a.get(1);
        ZoneId given = ConversionFunctions.zone("dateTrunc", a, 2);
        Resolved inner = rounded("dateTrunc", time, unit, 1, given, c);
        return new Resolved(inner.type(), (columns, n) -> inner.kernel().apply(new Column[] {columns[1]}, n));
    }
}
