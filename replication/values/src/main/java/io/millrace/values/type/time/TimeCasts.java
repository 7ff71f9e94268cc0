package io.millrace.values.type.time;

import io.millrace.values.calendar.CivilDate;
import io.millrace.values.calendar.LocalDays;
import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Among dates and times, and between them and numbers. What is out of range is cut to the nearest value that is in it. */
final class TimeCasts {
    private static final long MAX_SECONDS = 0xFFFFFFFFL;

    private TimeCasts() {}

    static @Nullable Conversion of(DataType from, DataType to, ZoneId serverZone) {
        if (TimeType.isTime(to)) {
            if (TimeType.isTime(from)) {
                return longs(from, to, between(from, to, serverZone));
            }
            if (NumberRules.isInteger(from)) {
                return longs(from, to, fromNumber(from, to, serverZone));
            }
            if (from instanceof DecimalType decimal && to instanceof DateTime64Type time) {
                return fromDecimal(decimal, time);
            }
            if (NumberRules.isFloating(from) || from instanceof DecimalType) {
                return fromFloat(from, to, serverZone);
            }
            return null;
        }
        if (TimeType.isTime(from) && to instanceof NumberType number) {
            return toNumber(from, number);
        }
        return to == BoolType.BOOL ? longs(from, to, () -> v -> v == 0 ? 0 : 1) : null;
    }

    static @Nullable ValueCast ofValue(DataType from, TimeType to, ZoneId serverZone) {
        if (TimeType.isTime(from)) {
            return ValueCast.ofBits(between(from, to, serverZone).get());
        }
        return NumberRules.isInteger(from) ? ValueCast.ofBits(fromNumber(from, to, serverZone).get()) : null;
    }

    /** @param operator is made anew for each column, because it may hold a clock that is not thread-safe */
    static Conversion longs(DataType from, DataType to, Supplier<LongUnaryOperator> operator) {
        return column -> {
            LongUnaryOperator f = operator.get();
            LongInput in = LongInput.of(column, from);
            long[] out = new long[column.rowCount()];
            for (int i = 0; i < out.length; i++) {
                out[i] = f.applyAsLong(in.at(i));
            }
            return ColumnShapes.ofLongs(to, out, out.length);
        };
    }

    private static Supplier<LongUnaryOperator> between(DataType from, DataType to, ZoneId serverZone) {
        long fromTicks = from instanceof DateTime64Type t ? Integers.powerOfTen(t.precision()) : 1;
        boolean fromDate = from == DateType.DATE || from == DateType.DATE32;
        ZoneId fromZone = TimeType.zoneOf(from, serverZone);
        ZoneId toZone = TimeType.zoneOf(to, serverZone);
        if (to == DateType.DATE || to == DateType.DATE32) {
            // Text and numbers give a Date32 from 1900 to 2299, but it holds the day of every DateTime64.
            long least = to == DateType.DATE ? 0 : Integer.MIN_VALUE;
            long most = to == DateType.DATE ? CivilDate.MAX_DATE : Integer.MAX_VALUE;
            return () -> {
                LocalDays days = new LocalDays(fromZone, fromTicks);
                return fromDate ? v -> Math.clamp(v, least, most)
                        : v -> Math.clamp(days.of(v), least, most);
            };
        }
        if (to instanceof DateTimeType) {
            return () -> {
                ZoneClock clock = new ZoneClock(toZone);
                return fromDate ? v -> Math.clamp(clock.startOfDay(v), 0L, MAX_SECONDS)
                        : v -> Math.clamp(Math.floorDiv(v, fromTicks), 0L, MAX_SECONDS);
            };
        }
        long toTicks = Integers.powerOfTen(((DateTime64Type) to).precision());
        if (fromDate) {
            return () -> {
                ZoneClock clock = new ZoneClock(toZone);
                return v -> nearestTicks(clock.startOfDay(v), toTicks);
            };
        }
        return toTicks >= fromTicks
                ? () -> v -> scaled(v, toTicks / fromTicks, to)
                : () -> v -> Math.floorDiv(v, fromTicks / toTicks);
    }

    private static Supplier<LongUnaryOperator> fromNumber(DataType from, DataType to, ZoneId serverZone) {
        boolean unsigned = !TypeTraits.isSigned(from);
        if (to == DateType.DATE) {
            // Small numbers are days, larger ones are seconds.
            return () -> {
                ZoneClock clock = new ZoneClock(serverZone);
                return v -> v < 0 ? unsigned ? 0xFFFF : 0
                        : v <= 0xFFFF ? v : Math.clamp(clock.localDay(Math.min(v, MAX_SECONDS)), 0L, 0xFFFFL);
            };
        }
        if (to == DateType.DATE32) {
            return () -> {
                ZoneClock clock = new ZoneClock(serverZone);
                return v -> Math.clamp(v <= CivilDate.MAX_DATE32 ? v : clock.localDay(v), CivilDate.MIN_DATE32,
                        CivilDate.MAX_DATE32);
            };
        }
        if (to instanceof DateTimeType) {
            return () -> v -> v < 0 ? unsigned ? MAX_SECONDS : 0 : Math.min(v, MAX_SECONDS);
        }
        long ticks = Integers.powerOfTen(((DateTime64Type) to).precision());
        return () -> v -> nearestTicks(
                Math.clamp(unsigned && v < 0 ? Long.MAX_VALUE : v, ZoneClock.FIRST_SECOND, ZoneClock.LAST_SECOND),
                ticks);
    }

    private static long nearestTicks(long seconds, long perSecond) {
        return Math.clamp(seconds, Long.MIN_VALUE / perSecond, Long.MAX_VALUE / perSecond) * perSecond;
    }

    private static long scaled(long value, long factor, DataType to) {
        long ticks = value * factor;
        if (Math.multiplyHigh(value, factor) != ticks >> 63) {
            throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Convert overflow: the time does not fit " + to.text());
        }
        return ticks;
    }

    /** Exact: a double has too few digits for nanoseconds. */
    private static Conversion fromDecimal(DecimalType from, DateTime64Type to) {
        long ticks = Integers.powerOfTen(to.precision());
        BigDecimal least = BigDecimal.valueOf(nearestTicks(Long.MIN_VALUE, ticks));
        BigDecimal most = BigDecimal.valueOf(nearestTicks(Long.MAX_VALUE, ticks));
        return column -> {
            long[] out = new long[column.rowCount()];
            for (int i = 0; i < out.length; i++) {
                out[i] = new BigDecimal(WideIntegers.at(column, i), from.scale() - to.precision()).max(least)
                        .min(most)
                        .longValue();
            }
            return ColumnShapes.ofLongs(to, out, out.length);
        };
    }

    private static Conversion fromFloat(DataType from, DataType to, ZoneId serverZone) {
        if (to instanceof DateTime64Type t) {
            long ticks = Integers.powerOfTen(t.precision());
            long least = nearestTicks(ZoneClock.FIRST_SECOND, ticks);
            long most = nearestTicks(ZoneClock.LAST_SECOND, ticks);
            return column -> {
                DoubleInput in = DoubleInput.of(column, from);
                long[] out = new long[column.rowCount()];
                for (int i = 0; i < out.length; i++) {
                    double seconds = in.at(i);
                    if (Double.isNaN(seconds)) {
                        throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Cannot convert NaN to " + to.text());
                    }
                    // As in ClickHouse, a Float32 is scaled in its own precision.
                    long cut = from == NumberType.FLOAT32 ? (long) ((float) seconds * (float) ticks)
                            : wholeTicks(seconds, (double) ticks);
                    out[i] = Math.clamp(cut, least, most);
                }
                return ColumnShapes.ofLongs(to, out, out.length);
            };
        }
        Conversion whole = longs(NumberType.INT64, to, fromNumber(NumberType.INT64, to, serverZone));
        return column -> {
            DoubleInput in = DoubleInput.of(column, from);
            long[] cut = new long[column.rowCount()];
            for (int i = 0; i < cut.length; i++) {
                cut[i] = (long) in.at(i);
            }
            return whole.apply(ColumnShapes.ofLongs(NumberType.INT64, cut, cut.length));
        };
    }

    /** Drops surplus digits, but not a tick that only the binary form lacks: 1.005 is a little less than 1005 ms. */
    private static long wholeTicks(double seconds, double perSecond) {
        double nearest = Math.rint(seconds * perSecond);
        return (long) (nearest / perSecond == seconds ? nearest : seconds * perSecond);
    }

    private static Conversion toNumber(DataType from, NumberType to) {
        long ticks = from instanceof DateTime64Type t ? Integers.powerOfTen(t.precision()) : 1;
        if (to.isFloating()) {
            return column -> {
                LongInput in = LongInput.of(column, from);
                double[] out = new double[column.rowCount()];
                for (int i = 0; i < out.length; i++) {
                    out[i] = in.at(i) / (double) ticks;
                }
                return ColumnShapes.ofDoubles(to, out, out.length);
            };
        }
        return column -> {
            LongInput in = LongInput.of(column, from);
            long[] out = new long[column.rowCount()];
            for (int i = 0; i < out.length; i++) {
                out[i] = ticks == 1 ? in.at(i) : in.at(i) / ticks;
            }
            return ColumnShapes.ofLongs(to, out, out.length);
        };
    }

    /** Of dates and times. Which of several zones the result has is ClickHouse's choice. */
    static DataType common(List<DataType> types) {
        List<DateTime64Type> fine = types.stream()
                .filter(DateTime64Type.class::isInstance)
                .map(DateTime64Type.class::cast)
                .toList();
        if (!fine.isEmpty()) {
            // The first of the finest if only the zones differ, else the last.
            return types.stream().allMatch(t -> TimeType.areAlike(t, fine.getFirst())) ? fine.getFirst()
                    : Collections.max(fine.reversed(), Comparator.comparingInt(DateTime64Type::precision));
        }
        DataType first = types.stream().filter(DateTimeType.class::isInstance).findFirst().orElse(null);
        if (types.contains(DateType.DATE32)) {
            return first == null ? DateType.DATE32 : new DateTime64Type(0, null);
        }
        return first == null ? DateType.DATE : first;
    }
}
