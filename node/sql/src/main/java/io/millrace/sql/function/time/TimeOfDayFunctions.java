package io.millrace.sql.function.time;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.syntax.ToTimeCalls;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.cast.TextCasts;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;

/** Time and Time64: conversions to them, and what comparisons, arithmetic and toHour mean for them. */
public final class TimeOfDayFunctions implements FunctionFamily {
    private static final long SECOND_NANOS = 1_000_000_000L;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add(ToTimeCalls.CONVERSION, (a, c) -> toTime(a, c), Trait.MAY_THROW);
        for (String name : List.of(ToTimeCalls.CONVERSION, "toTime")) {
            r.overload(name, TimeOfDayFunctions::isNullableText, (a, c) -> orNull("toTime", a, time("toTime", a), c));
        }
        // The old meaning of toTime applies only to dates and times.
        r.overload("toTime", a -> a.size() == 1 && !TimeType.isTime(plain(a, 0)), (a, c) -> toTime(a, c),
                Trait.MAY_THROW);
        r.add("toTime64", (a, c) -> {
            Signatures.count("toTime64", a, 2);
            return cast(a, time64("toTime64", a), c);
        }, Trait.MAY_THROW);
        lenient(r, "toTime", TimeOfDayFunctions::time);
        lenient(r, "toTime64", TimeOfDayFunctions::time64);
        for (String name : List.of("equals", "notEquals", "less", "lessOrEquals", "greater", "greaterOrEquals")) {
            r.overload(name, TimeOfDayFunctions::needsCommonType, (a, c) -> compare(name, a, c));
        }
        r.overload("plus", TimeOfDayFunctions::hasTime, (a, c) -> sum("plus", a, 1, c));
        r.overload("minus", TimeOfDayFunctions::hasTime, (a, c) -> sum("minus", a, -1, c));
        r.overload("modulo", a -> a.size() == 2 && plain(a, 0).equals(TimeOfDayType.TIME),
                (a, c) -> inSeconds("modulo", a, c));
        r.overload("toUnixTimestamp", a -> a.size() == 1 && isTime(a, 0), (a, c) -> cast(a, NumberType.UINT32, c));
        for (TimeUnit unit : TimeUnit.values()) {
            shift(r, "add" + unit.title() + "s", unit, 1);
            shift(r, "subtract" + unit.title() + "s", unit, -1);
        }
        part(r, "toHour", 3600, 24);
        part(r, "toMinute", 60, 60);
        part(r, "toSecond", 1, 60);
    }

    private static DataType plain(List<Argument> a, int index) {
        return TypeTraits.plain(a.get(index).type());
    }

    private static boolean isTime(List<Argument> a, int index) {
        return index < a.size() && plain(a, index) instanceof TimeOfDayType;
    }

    private static boolean hasTime(List<Argument> a) {
        return a.size() == 2 && (isTime(a, 0) || isTime(a, 1)) && a.stream()
                .noneMatch(each -> NothingType.isNothing(each.type()) || each.type() instanceof TupleType
                        || each.type() instanceof ArrayType || each.type() instanceof MixedType);
    }

    private static boolean isNullableText(List<Argument> a) {
        return a.size() == 1 && a.getFirst().type().isNullable() && StringType.isStringLike(plain(a, 0));
    }

    private static TimeOfDayType time(String name, List<Argument> a) {
        Signatures.count(name, a, 1);
        return TimeOfDayType.TIME;
    }

    private static TimeOfDayType time64(String name, List<Argument> a) {
        Signatures.count(name, a, 1, 2);
        return TimeOfDayType.time64(ConversionFunctions.precision(name, a, 1));
    }

    private static Resolved toTime(List<Argument> a, FunctionContext c) {
        return cast(a, time("toTime", a), c);
    }

    private static Resolved cast(List<Argument> a, DataType to, FunctionContext c) {
        Conversion conversion = Casts.of(a.getFirst().type(), to, c.serverZone());
        return new Resolved(to, (columns, _) -> conversion.apply(columns[0]));
    }

    private static void lenient(FunctionRegistry.Registration r, String name,
            BiFunction<String, List<Argument>, TimeOfDayType> target) {
        r.add(name + "OrNull", (a, c) -> orNull(name + "OrNull", a, target.apply(name + "OrNull", a), c));
        r.add(name + "OrZero", (a, c) -> {
            TimeOfDayType type = target.apply(name + "OrZero", a);
            Signatures.string(name + "OrZero", a, 0);
            Conversion conversion = TextCasts.fromTextOrDefault(type, c.serverZone(), true, false);
            return new Resolved(type, (columns, _) -> conversion.apply(Columns.full(columns[0])));
        });
    }

    private static Resolved orNull(String name, List<Argument> a, TimeOfDayType type, FunctionContext c) {
        Signatures.string(name, a, 0);
        return cast(a, new NullableType(type), c);
    }

    /** Equal types and constant strings need nothing of this family. */
    private static boolean needsCommonType(List<Argument> a) {
        return hasTime(a) && !plain(a, 0).equals(plain(a, 1)) && a.stream()
                .map(each -> TypeTraits.plain(each.type()))
                .allMatch(type -> type instanceof TimeOfDayType || type instanceof DateTimeType
                        || type instanceof DateTime64Type || Takes.NUMBER.test(type));
    }

    private static Resolved compare(String name, List<Argument> a, FunctionContext c) {
        if (a.stream().anyMatch(each -> Takes.NUMBER.test(each.type()))) {
            return inSeconds(name, a, c);
        }
        DataType common = Supertype.of(plain(a, 0), plain(a, 1));
        return casting(_ -> common, name, a, c);
    }

    private static Resolved inSeconds(String name, List<Argument> a, FunctionContext c) {
        return casting(type -> type instanceof TimeOfDayType time ? time.asSeconds() : type, name, a, c);
    }

    /** The function of that name, without overloads, on arguments of other types. */
    private static Resolved casting(UnaryOperator<DataType> target, String name, List<Argument> a, FunctionContext c) {
        return ArgumentCasts.casting(target, Objects.requireNonNull(c.functions().find(name)).function()).resolve(a, c);
    }

    private static Resolved sum(String name, List<Argument> a, int sign, FunctionContext c) {
        int at = isTime(a, 0) ? 0 : 1;
        TimeOfDayType time = (TimeOfDayType) plain(a, at);
        DataType other = plain(a, 1 - at);
        if (other instanceof TimeOfDayType second && sign < 0) {
            TimeOfDayType common = (TimeOfDayType) Supertype.of(time, second);
            return combined(a, common, common, common.asSeconds(), (x, y) -> x - y, c);
        }
        if (other instanceof DateType && sign > 0) {
            DataType type = time.isWide() || other == DateType.DATE32 ? new DateTime64Type(time.scale(), null)
                    : new DateTimeType(null);
            return combined(a, at == 0 ? time : type, at == 0 ? type : time, type, Long::sum, c);
        }
        if (!NumberRules.isNumber(other) || (at == 1 && sign < 0)) {
            throw Signatures.illegalPair(name, a);
        }
        long unit = sign * time.ticksPerSecond();
        return at == 0 ? combined(a, time, NumberType.INT64, time, (x, y) -> x + y * unit, c)
                : combined(a, NumberType.INT64, time, time, (x, y) -> x * unit + y, c);
    }

    private static void shift(FunctionRegistry.Registration r, String name, TimeUnit unit, int sign) {
        r.overload(name, a -> isTime(a, 0), (a, c) -> {
            Signatures.count(name, a, 2);
            TimeOfDayType from = (TimeOfDayType) plain(a, 0);
            if (unit.isCalendar() || (!from.isWide() && (unit.isSubSecond() || unit.isDayOrLonger()))) {
                throw Signatures.illegal(name, a, 0);
            }
            if (!NumberRules.isNumber(plain(a, 1))) {
                throw Signatures.illegal(name, a, 1);
            }
            TimeOfDayType type = from;
            while (SECOND_NANOS / type.ticksPerSecond() > unit.nanos()) {
                type = TimeOfDayType.time64(type.scale() + 1);
            }
            long ticks = sign * unit.nanos() / (SECOND_NANOS / type.ticksPerSecond());
            return combined(a, type, NumberType.INT64, type, (x, y) -> x + y * ticks, c);
        });
    }

    /** Applies the operator to the integers that the two arguments have in the given types. */
    private static Resolved combined(List<Argument> a, DataType left, DataType right, DataType result,
            LongBinaryOperator operator, FunctionContext c) {
        Conversion toLeft = Casts.of(plain(a, 0), left, c.serverZone());
        Conversion toRight = Casts.of(plain(a, 1), right, c.serverZone());
        return new Resolved(result, (columns, n) -> {
            LongInput x = LongInput.of(toLeft.apply(columns[0]), left);
            LongInput y = LongInput.of(toRight.apply(columns[1]), right);
            return Kernels.longs(result, n, row -> operator.applyAsLong(x.at(row), y.at(row)));
        });
    }

    /** What a clock shows that long after midnight. */
    private static void part(FunctionRegistry.Registration r, String name, long seconds, long count) {
        r.overload(name, a -> isTime(a, 0), (a, _) -> {
            Signatures.count(name, a, 1);
            TimeOfDayType type = (TimeOfDayType) plain(a, 0);
            return new Resolved(NumberType.UINT8, (columns, n) -> {
                LongInput in = LongInput.of(columns[0], type);
                return Kernels.longs(NumberType.UINT8, n,
                        row -> Math.floorMod(Math.floorDiv(in.at(row), type.ticksPerSecond() * seconds), count));
            });
        });
    }
}
