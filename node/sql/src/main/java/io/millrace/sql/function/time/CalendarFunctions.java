package io.millrace.sql.function.time;

import static io.millrace.sql.function.Takes.INSTANT;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.TIME;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Append;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Dates as numbers and back, time slots, and shifts between a zone and UTC. */
public final class CalendarFunctions implements FunctionFamily {
    private static final long DAYS_BEFORE_1970 = 719_528;
    private static final long DEFAULT_SLOT_SECONDS = 1800;

    @Override
    public void register(FunctionRegistry.Registration r) {
        ofDate(r, "toDaysInMonth", NumberType.UINT8, d -> CivilDate.daysInMonth(d.year(), d.month()));
        ofDate(r, "toDaysSinceYearZero", NumberType.UINT32, d -> d.epochDay() + DAYS_BEFORE_1970);
        ofDate(r, "toRelativeQuarterNum", NumberType.UINT32, d -> d.year() * 4L + (d.month() - 1) / 3);
        ofDate(r, "toMonthNumSinceEpoch", NumberType.UINT32, d -> (d.year() - 1970) * 12L + d.month() - 1);
        ofDate(r, "toYearNumSinceEpoch", NumberType.UINT16, d -> d.year() - 1970);
        relative(r, "toRelativeSecondNum", 1);
        relative(r, "toRelativeMinuteNum", 60);
        relative(r, "toRelativeHourNum", 3600);
        r.add("toMicrosecond", takes(INSTANT).optional(TEXT), (a, c) -> fraction(NumberType.UINT32, a, 1_000_000));
        r.add("toNanosecond", takes(INSTANT).optional(TEXT), (a, c) -> fraction(NumberType.UINT32, a, 1_000_000_000));
        fromDays(r, "fromDaysSinceYearZero", DateType.DATE);
        fromDays(r, "fromDaysSinceYearZero32", DateType.DATE32);
        r.add("YYYYMMDDToDate", takes(NUMBER), Composition.of(f -> f.call("makeDate", digitPairs(f, 2))));
        r.add("YYYYMMDDToDate32", takes(NUMBER), Composition.of(f -> f.call("makeDate32", digitPairs(f, 2))));
        r.add("YYYYMMDDhhmmssToDateTime", takes(NUMBER).optional(TEXT),
                Composition.of(f -> f.call("makeDateTime", digitPairs(f, 5))));
        r.add("YYYYMMDDhhmmssToDateTime64", takes(INTEGER).optional(INTEGER).optional(TEXT), Composition.of(f -> {
            List<Composition.Term> parts = digitPairs(f, 5);
            parts.add(6, f.integer(0)); // the fraction
            return f.call("makeDateTime64", parts);
        }));
        r.add("toLastDayOfWeek", takes(TIME).optional(INTEGER).optional(TEXT), (a, c) -> {
            int lastDay = a.size() > 1 && (Signatures.constantInteger("toLastDayOfWeek", a, 1) & 1) != 0 ? 7 : 6;
            ZoneId zone = TimeFunctions.zone("toLastDayOfWeek", a, 2, c);
            return TimeRoundFunctions.toDate(a.getFirst().type(), zone,
                    day -> day + Math.floorMod(lastDay - CivilDate.dayOfWeek(day), 7));
        });
        r.add("timeDiff", takes(TIME, TIME),
                Composition.of(f -> f.call("dateDiff", f.text("second"), f.argument(0), f.argument(1))),
                Trait.ANY_CASE);
        r.add("timestamp", takes(TEXT), Composition.of(f -> f.call("toDateTime64", f.argument(0), f.integer(6))),
                Trait.ANY_CASE, Trait.MAY_THROW);
        r.add("UTCTimestamp", takes(), Composition.of(f -> f.call("now", f.text("UTC"))), Trait.PER_QUERY,
                Trait.ANY_CASE);
        r.add("nowInBlock", takes().optional(TEXT), (a, c) -> {
            DataType type = new DateTimeType(ConversionFunctions.zone("nowInBlock", a, 0));
            return new Resolved(type,
                    (columns, n) -> ColumnShapes.constantLong(type, Instant.now().getEpochSecond(), n));
        }, Trait.VOLATILE);
        shifted(r, "toUTCTimestamp", -1);
        shifted(r, "fromUTCTimestamp", 1);
        r.add("timeSlots", takes(INSTANT, NUMBER).optional(NUMBER), CalendarFunctions::slots, Trait.MAY_THROW);
    }

    private static void ofDate(FunctionRegistry.Registration r, String name, DataType type,
            ToLongFunction<CivilDate> part) {
        TimeFunctions.dayPart(r, name, List.of(), type, day -> part.applyAsLong(CivilDate.of(day)));
    }

    private static void relative(FunctionRegistry.Registration r, String name, int unitSeconds) {
        r.add(name, takes(TIME).optional(TEXT), (a, c) -> {
            ZoneId zone = TimeFunctions.zone(name, a, 1, c);
            DataType from = a.getFirst().type();
            long ticks = TimeFunctions.ticksPerSecond(from);
            // Where hours do not start with those of UTC, ClickHouse counts from another origin.
            int offset = new ZoneClock(zone).offsetAt(0);
            long origin = unitSeconds == 3600 && offset % 3600 != 0 ? offset - 86_400L : 0;
            return new Resolved(NumberType.UINT32, (columns, n) -> {
                LongInput in = Kernels.integers(columns, a, 0);
                ZoneClock clock = new ZoneClock(zone);
                return Kernels.longs(NumberType.UINT32, n, row -> Math.floorDiv(
                        (from instanceof DateType ? clock.startOfDay(in.at(row)) : Math.floorDiv(in.at(row), ticks))
                                - origin,
                        unitSeconds));
            });
        });
    }

    /** The part of a time that is less than a second. */
    static Resolved fraction(DataType type, List<Argument> a, long perSecond) {
        long ticks = TimeFunctions.ticksPerSecond(a.getFirst().type());
        return ArithmeticFunctions.longs(type, a.subList(0, 1), (x, y) -> Math.floorMod(x, ticks) * perSecond / ticks);
    }

    private static void fromDays(FunctionRegistry.Registration r, String name, DateType type) {
        r.add(name, takes(INTEGER), (a, c) -> ArithmeticFunctions.longs(type, a, (days, _) -> {
            if (days < 0) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "The argument of function " + name + " must not be negative: " + days);
            }
            return days - DAYS_BEFORE_1970;
        }), Trait.MAY_THROW);
    }

    /** The year and the pairs of digits after it in the first argument, then the other arguments. */
    private static List<Composition.Term> digitPairs(Composition f, int pairCount) {
        List<Composition.Term> terms = new ArrayList<>();
        for (int pair = pairCount; pair >= 0; pair--) {
            Composition.Term high = f.call("intDiv", f.call("toInt64", f.argument(0)),
                    f.integer(Integers.powerOfTen(2 * pair)));
            terms.add(pair == pairCount ? high : f.call("modulo", high, f.integer(100)));
        }
        terms.addAll(f.argumentsFrom(1));
        return terms;
    }

    private static void shifted(FunctionRegistry.Registration r, String name, int sign) {
        Predicate<DataType> withoutZone = type -> type.equals(new DateTimeType(null))
                || (type instanceof DateTime64Type t && t.zone() == null);
        r.add(name, takes(withoutZone, TEXT), (a, c) -> {
            ZoneId zone = TimeFunctions.zone(name, a, 1, c);
            DataType type = a.getFirst().type();
            long ticks = TimeFunctions.ticksPerSecond(type);
            return new Resolved(type, (columns, n) -> {
                LongInput in = Kernels.integers(columns, a, 0);
                ZoneClock clock = new ZoneClock(zone);
                return Kernels.longs(type, n,
                        row -> in.at(row) + sign * ticks * clock.offsetAt(Math.floorDiv(in.at(row), ticks)));
            });
        });
    }

    private static Resolved slots(List<Argument> a, FunctionContext c) {
        int scale = a.stream().mapToInt(argument -> TimeFunctions.fractionDigits(argument.type())).max().orElseThrow();
        for (int i = 1; i < a.size(); i++) {
            DataType given = a.get(i).type();
            boolean fits = a.getFirst().type() instanceof DateTimeType
                    ? given == NumberType.UINT32 || (i == 2 && INTEGER.test(given))
                    : given instanceof DecimalType d && d.widthBytes() == Long.BYTES && d.scale() <= 9;
            if (!fits) {
                throw Signatures.illegal("timeSlots", a, i);
            }
        }
        DataType type = a.getFirst().type() instanceof DateTime64Type t ? new DateTime64Type(scale, t.zone())
                : a.getFirst().type();
        return new Resolved(new ArrayType(type), (columns, n) -> {
            IntFunction<Kernels.RowToLong> ticks = i -> {
                LongInput in = Kernels.integers(columns, a, i);
                long factor = Integers.powerOfTen(scale - TimeFunctions.fractionDigits(a.get(i).type()));
                return row -> in.at(row) * factor;
            };
            Kernels.RowToLong starts = ticks.apply(0);
            Kernels.RowToLong lengths = ticks.apply(1);
            Kernels.RowToLong sizes = a.size() == 3 ? ticks.apply(2)
                    : row -> DEFAULT_SLOT_SECONDS * Integers.powerOfTen(scale);
            return Kernels.arrays(type, n, (row, out) -> {
                long size = sizes.apply(row);
                if (size <= 0) {
                    throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                            "The third argument of function timeSlots must be greater than zero");
                }
                long last = (starts.apply(row) + lengths.apply(row)) / size;
                for (long slot = starts.apply(row) / size; slot <= last; slot++) {
                    Append.bits(out, slot * size);
                }
            });
        });
    }
}
