package io.millrace.sql.function.conversion;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INSTANT;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ByTypeKernel;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.TextCasts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** toUInt8 and related functions with OrZero, OrNull and OrDefault; CAST; what only changes a column's shape. */
public final class ConversionFunctions implements FunctionFamily {
    private static final int MAX_FIXED_STRING = 0xFFFFFF;

    @Override
    public void register(FunctionRegistry.Registration r) {
        Stream.<DataType[]> of(NumberType.values(), WideIntegerType.values(), IpType.values())
                .flatMap(Arrays::stream)
                .forEach(type -> family(r, "to" + type.text(), (a, from) -> type, 1));
        family(r, "toDate", (a, from) -> DateType.DATE, 2);
        family(r, "toDate32", (a, from) -> DateType.DATE32, 2);
        family(r, "toDateTime", (a, from) -> dateTime("toDateTime", a, from), 3);
        family(r, "toDateTime64", (a, from) -> dateTime64("toDateTime64", a, from), 3);
        family(r, "toUUID", (a, from) -> UuidType.UUID, 1);
        family(r, "toBool", (a, from) -> BoolType.BOOL, 1);
        for (int precision : new int[] {9, 18, 38, 76}) {
            String name = "toDecimal" + (precision == 9 ? 32 : precision == 18 ? 64 : precision == 38 ? 128 : 256);
            family(r, name, (a, from) -> decimal(name, a, precision), 2);
        }
        r.overload("toUnixTimestamp", ConversionFunctions::isNullableText, (a, c) -> cast(
                ofNullableText("toUnixTimestamp", a,
                        (given, from) -> new DateTimeType(zone("toUnixTimestamp", given, 1)), 2, c),
                new NullableType(NumberType.UINT32), c));
        r.add("toString", (a, c) -> string(a, c), Trait.MAY_THROW, Trait.CONVERTS);
        r.add("toFixedString", takes(TEXT, INTEGER), (a, c) -> {
            long length = Signatures.constantInteger("toFixedString", a, 1);
            if (length <= 0 || length > MAX_FIXED_STRING) {
                throw new UserException(length < 0 ? ErrorCode.ILLEGAL_COLUMN : ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "FixedString size must be positive and at most " + MAX_FIXED_STRING + ", not " + length);
            }
            return cast(a.getFirst().type(), new FixedStringType((int) length), c);
        }, Trait.MAY_THROW);
        r.add("CAST", (a, c) -> castTo("CAST", a, c, true), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY,
                Trait.MAY_THROW,
                Trait.ANY_CASE, Trait.CONVERTS);
        r.add("_CAST", (a, c) -> castTo("_CAST", a, c, false), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY,
                Trait.MAY_THROW, Trait.CONVERTS);
        r.add("toLowCardinality", takes(t -> t instanceof LowCardinalityType || t.canBeLowCardinality()), (a, c) -> {
            DataType from = a.getFirst().type();
            return cast(from, from instanceof LowCardinalityType ? from : new LowCardinalityType(from), c);
        }, Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("materialize", takes(ANYTHING),
                (a, c) -> new Resolved(a.getFirst().type(), (columns, n) -> Columns.full(columns[0])),
                Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY, Trait.VOLATILE);
        r.add("identity", takes(ANYTHING), (a, c) -> new Resolved(a.getFirst().type(), (columns, n) -> columns[0]),
                Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
    }

    /** The result type; extra arguments (scale, precision, zone) are constants. */
    private interface Target {
        DataType of(List<Argument> arguments, DataType from);
    }

    private static void family(FunctionRegistry.Registration r, String name, Target target, int most) {
        r.add(name, (a, c) -> {
            Signatures.count(name, a, 1, most);
            DataType to = target.of(a, a.getFirst().type());
            if (a.size() == 2 && (to == DateType.DATE || to == DateType.DATE32)) {
                return dayInZone(name, a, to, c);
            }
            return cast(a.getFirst().type(), to, c);
        }, Trait.MAY_THROW);
        if (!name.equals("toBool") && !name.equals("toDateTime64")) {
            r.overload(name, a -> isNullableText(a) && !(name.equals("toDateTime") && hasPrecision(a)),
                    (a, c) -> ofNullableText(name, a, target, most, c), Trait.MAY_THROW);
        }
        r.add(name + "OrZero", (a, c) -> lenient(name + "OrZero", a, target, most, false, c));
        r.add(name + "OrNull", (a, c) -> lenient(name + "OrNull", a, target, most, true, c));
        r.add(name + "OrDefault", (a, c) -> orDefault(name + "OrDefault", a, target, most, c), Trait.HANDLES_NULLS);
    }

    /** As in ClickHouse, bad text in a Nullable string converts to NULL; but not to a Bool or a DateTime64. */
    private static boolean isNullableText(List<Argument> a) {
        return !a.isEmpty() && a.getFirst().type().isNullable()
                && StringType.isStringLike(TypeTraits.plain(a.getFirst().type()));
    }

    /** Unlike the OrNull functions, it reads all that the plain conversion reads. */
    private static Resolved ofNullableText(String name, List<Argument> a, Target target, int most, FunctionContext c) {
        Signatures.count(name, a, 1, most);
        DataType to = target.of(a, a.getFirst().type());
        if (to instanceof IpType && CastSettings.forgivesAddresses(c)) {
            return cast(a.getFirst().type(), to, c);
        }
        NullableType nullable = new NullableType(to);
        Conversion conversion = TextCasts.fromTextOrNull(nullable, c.serverZone(), true, true);
        return new Resolved(nullable, (columns, n) -> conversion.apply(Columns.full(columns[0])));
    }

    private static boolean hasPrecision(List<Argument> a) {
        return a.size() > 1 && NumberRules.isInteger(a.get(1).type());
    }

    private static Resolved dayInZone(String name, List<Argument> a, DataType to, FunctionContext c) {
        ZoneId zone = zone(name, a, 1);
        DataType from = a.getFirst().type();
        if (zone != null && NumberRules.isNumber(from)) {
            Conversion conversion = Casts.of(from, to, zone); // a large number counts seconds
            return new Resolved(to, (columns, n) -> conversion.apply(columns[0]));
        }
        return cast(inZone(from, zone), to, c);
    }

    /** A time's type with another zone, if one is given. Other types stay. */
    public static DataType inZone(DataType type, @Nullable ZoneId zone) {
        return zone == null ? type : switch (type) {
            case DateTimeType _ -> new DateTimeType(zone);
            case DateTime64Type t -> new DateTime64Type(t.precision(), zone);
            default -> type;
        };
    }

    public static @Nullable ZoneId zone(String name, List<Argument> a, int index) {
        return a.size() > index ? zoneOf(Signatures.constantString(name, a, index)) : null;
    }

    public static @Nullable ZoneId zoneOf(String id) {
        if (id.isEmpty()) {
            return null;
        }
        try {
            return ZoneId.of(id);
        } catch (DateTimeException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot load time zone " + id, e);
        }
    }

    private static DataType dateTime(String name, List<Argument> a, DataType from) {
        if (hasPrecision(a)) {
            // A number says how many digits of the second's fraction are kept.
            DateTime64Type scaled = (DateTime64Type) dateTime64(name, a, from);
            return scaled.precision() == 0 ? new DateTimeType(scaled.zone()) : scaled;
        }
        Signatures.count(name, a, 1, 2);
        ZoneId zone = zone(name, a, 1);
        return new DateTimeType(zone == null ? TimeType.ownZone(from) : zone);
    }

    /** Digits of a second's fraction: a constant argument, 3 without it. */
    public static int precision(String name, List<Argument> a, int index) {
        long precision = a.size() > index ? Signatures.constantInteger(name, a, index) : 3;
        if (precision < 0 || precision > 9) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "Scale " + precision
                    + " is too large for DateTime64. Maximum is up to nanoseconds (9).");
        }
        return (int) precision;
    }

    private static DataType dateTime64(String name, List<Argument> a, DataType from) {
        int precision = precision(name, a, 1);
        ZoneId zone = zone(name, a, 2);
        return new DateTime64Type(precision, zone == null ? TimeType.ownZone(from) : zone);
    }

    private static DataType decimal(String name, List<Argument> a, int precision) {
        Signatures.count(name, a, 2);
        long scale = Signatures.constantInteger(name, a, 1);
        if (scale < 0 || scale > precision) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "Illegal value of scale: " + scale + " of " + name);
        }
        return new DecimalType(precision, (int) scale);
    }

    /** A result converted once more. */
    public static Resolved cast(Resolved inner, DataType to, FunctionContext context) {
        Conversion conversion = Casts.of(inner.type(), to, context.serverZone());
        return new Resolved(to, (columns, n) -> conversion.apply(inner.kernel().apply(columns, n)));
    }

    private static Resolved cast(DataType from, DataType to, FunctionContext context) {
        Conversion conversion = CastSettings.between(from, to, context);
        return new Resolved(to, (columns, n) -> conversion.apply(columns[0]));
    }

    private static Resolved string(List<Argument> a, FunctionContext c) {
        Signatures.count("toString", a, 1, 2);
        DataType from = a.getFirst().type();
        ZoneId zone = zone("toString", a, 1);
        if (zone != null && !INSTANT.test(from)) {
            throw Signatures.illegal("toString", a, 0);
        }
        return cast(inZone(from, zone), StringType.STRING, c);
    }

    private static Resolved castTo(String name, List<Argument> a, FunctionContext c, boolean isWrittenByUser) {
        Signatures.count(name, a, 2);
        DataType written = DataTypes.parseDeclared(Signatures.constantString(name, a, 1));
        DataType from = a.getFirst().type();
        DataType to = isWrittenByUser ? CastSettings.keepingNullable(from, keepingZone(from, written), c) : written;
        if (NothingType.isNothing(from) && from.isNullable() && !to.isNullable() && !(to instanceof MixedType)) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE, "Cannot convert NULL to a non-nullable type");
        }
        Kernel kernel = cast(from, to.valueType(), c).kernel();
        return new Resolved(to,
                from instanceof DynamicType && !(to instanceof MixedType) ? new ByTypeKernel(0, kernel) : kernel);
    }

    /** A time that is cast to a type without a zone keeps its own. As in ClickHouse, those in arrays, tuples and maps do not. */
    static DataType keepingZone(DataType from, DataType to) {
        ZoneId zone = TimeType.ownZone(TypeTraits.plain(from));
        if (zone == null) {
            return to;
        }
        return switch (to) {
            case TimeType t when TimeType.ownZone(t) == null -> inZone(t, zone);
            case NullableType _,LowCardinalityType _ -> to.mapInnerTypes(inner -> keepingZone(from, inner));
            default -> to;
        };
    }

    /** Text that cannot be read becomes NULL, or else zero. */
    private static Resolved lenient(
            String name, List<Argument> a, Target target, int most, boolean givesNull, FunctionContext c) {
        Signatures.count(name, a, 1, most);
        if (!StringType.isStringLike(a.getFirst().type())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal type " + a.getFirst().type().text()
                    + " of first argument of function " + name
                    + ". Conversion functions with postfix 'OrZero' or 'OrNull' "
                    + "should take String argument");
        }
        DataType to = target.of(a, a.getFirst().type());
        Conversion conversion = givesNull
                ? TextCasts.fromTextOrNull(new NullableType(to), c.serverZone(), true, false)
                : TextCasts.fromTextOrDefault(to, c.serverZone(), true, false);
        return new Resolved(
                givesNull ? new NullableType(to) : to, (columns, n) -> conversion.apply(Columns.full(columns[0])));
    }

    private static Resolved orDefault(String name, List<Argument> a, Target target, int most, FunctionContext c) {
        Signatures.count(name, a, 1, most + 1);
        // The default comes last. In a type with parameters, an integer there is its scale and a string is its zone.
        DataType last = TypeTraits.plain(a.getLast().type());
        boolean hasDefault = a.size() > most || a.size() > 1
                && (!takesParameters(name) || !NumberRules.isInteger(last) && !StringType.isStringLike(last));
        DataType from = a.getFirst().type();
        DataType to = target.of(hasDefault ? a.subList(0, a.size() - 1) : a, TypeTraits.plain(from));
        if (hasDefault && !TimeType.areAlike(last, to)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The default value of function " + name + " must be " + to.text() + ", not " + last.text());
        }
        // ClickHouse rejects a Nullable default. Stored views may have one.
        boolean isDefaultNullable = hasDefault && a.getLast().type().isNullable();
        return AccurateCastFunctions.withDefault(
                AccurateCastFunctions.orNull(from, new NullableType(to), c.serverZone(),
                        AccurateCastFunctions.Fit.OR_DEFAULT),
                isDefaultNullable ? new NullableType(to) : AccurateCastFunctions.orDefaultType(from, to, c),
                hasDefault ? column -> column : null);
    }

    private static boolean takesParameters(String name) {
        return name.startsWith("toDecimal") || name.startsWith("toDateTime");
    }
}
