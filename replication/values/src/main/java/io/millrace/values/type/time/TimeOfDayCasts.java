package io.millrace.values.type.time;

import io.millrace.values.calendar.ZoneClock;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** Casts of Time and Time64. Numbers are seconds. Digits that do not fit are cut off, and CAST stops at 999:59:59. */
final class TimeOfDayCasts {
    private static final long DAY_SECONDS = 86_400;
    private static final long MAX = TimeOfDayType.MAX_SECONDS;

    private TimeOfDayCasts() {}

    static @Nullable Conversion from(DataType from, TimeOfDayType to, CastContext context) {
        long unit = to.ticksPerSecond();
        if (NumberRules.isFloating(from)) {
            return column -> {
                DoubleInput seconds = DoubleInput.of(column, from);
                return each(column, to, row -> ticksOf(seconds.at(row), to));
            };
        }
        if (from instanceof DecimalType || from.shape() instanceof Shape.OfWideInteger) {
            return column -> each(column, to, row -> ticksOf(
                    new BigDecimal(WideIntegers.at(column, row, TypeTraits.isSigned(from)), from.scale()), to));
        }
        return switch (from) {
            case TimeOfDayType time -> TimeCasts.longs(from, to, () -> v -> rescaled(v, time.scale(), to));
            case DateType _ -> TimeCasts.longs(from, to, () -> _ -> 0);
            case DateTimeType(ZoneId zone) -> onTheClock(from, 0, zone, to, context);
            case DateTime64Type(int precision, ZoneId zone) -> onTheClock(from, precision, zone, to, context);
            default -> !NumberRules.isInteger(from) ? null
                    : TimeCasts.longs(from, to,
                            () -> v -> unit * (v < 0 && from == NumberType.UINT64 ? MAX : Math.clamp(v, -MAX, MAX)));
        };
    }

    /** To a date or a time, it is that long after 1970-01-01 00:00:00 UTC. */
    static @Nullable Conversion to(TimeOfDayType from, DataType to, CastContext context) {
        if (TimeType.isTime(to)) {
            DataType instant = new DateTime64Type(from.scale(), ZoneId.of("UTC"));
            Conversion widened = TimeCasts.longs(from, instant, () -> v -> v);
            Conversion onward = context.between(instant, to);
            return column -> onward.apply(widened.apply(column));
        }
        return NumberRules.isAnyNumber(to) || to instanceof DecimalType ? context.between(from.asSeconds(), to) : null;
    }

    /**
     * Typed input differs from CAST in two ways. An integer out of range is an error: it is probably in another unit. And files bring
     * a time of day as an instant near 1970-01-01, which keeps its sign and its hours beyond 24.
     */
    static @Nullable ValueCast ofValue(DataType from, TimeOfDayType to) {
        if (from instanceof DateTime64Type(int precision, _)) {
            long most = TimeOfDayType.time64(precision).maxTicks();
            return (ticks, out) -> {
                boolean fits = ticks >= -most && ticks <= most;
                if (fits) {
                    Append.bits(out, rescaled(ticks, precision, to));
                }
                return fits;
            };
        }
        if (!NumberRules.isInteger(from) && !(from instanceof DecimalType && from.scale() <= 9)) {
            return null;
        }
        boolean isSigned = TypeTraits.isSigned(from);
        long most = TimeOfDayType.time64(from.scale()).maxTicks();
        return ValueCast.ofBits(ticks -> {
            if (ticks > most || ticks < (isSigned ? -most : 0)) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        outOfRange(isSigned ? Long.toString(ticks) : Long.toUnsignedString(ticks), to));
            }
            return rescaled(ticks, from.scale(), to);
        });
    }

    static String outOfRange(String value, TimeOfDayType type) {
        return "Value " + value + " is out of range of type " + type.text() + ", which ends at 999:59:59";
    }

    /** By the digits that the number is printed with, so 0.29 is not cut to 0.28. */
    static long ticksOf(double seconds, TimeOfDayType to) {
        if (Double.isNaN(seconds)) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE, "Cannot convert NaN to " + to.text());
        }
        return ticksOf(BigDecimal.valueOf(Math.clamp(seconds, -MAX - 1.0, MAX + 1.0)), to);
    }

    private static long ticksOf(BigDecimal seconds, TimeOfDayType to) {
        return seconds.abs().compareTo(BigDecimal.valueOf(MAX + 1)) >= 0 ? seconds.signum() * MAX * to.ticksPerSecond()
                : seconds.movePointRight(to.scale()).longValue();
    }

    private static long rescaled(long ticks, int scale, TimeOfDayType to) {
        long most = (MAX + 1) * Integers.powerOfTen(scale) - 1;
        long within = Math.clamp(ticks, -most, most);
        return scale > to.scale() ? within / Integers.powerOfTen(scale - to.scale())
                : within * Integers.powerOfTen(to.scale() - scale);
    }

    private static Conversion onTheClock(DataType from, int precision, @Nullable ZoneId zone, TimeOfDayType to,
            CastContext context) {
        long unit = Integers.powerOfTen(precision);
        return TimeCasts.longs(from, to, () -> {
            ZoneClock clock = new ZoneClock(zone == null ? context.serverZone() : zone);
            return v -> rescaled(
                    Math.floorMod(clock.toLocal(Math.floorDiv(v, unit)), DAY_SECONDS) * unit + Math.floorMod(v, unit),
                    precision, to);
        });
    }

    private static Column each(Column column, DataType to, IntToLongFunction ofRow) {
        long[] out = new long[column.rowCount()];
        Arrays.setAll(out, ofRow);
        return ColumnShapes.ofLongs(to, out, out.length);
    }
}
