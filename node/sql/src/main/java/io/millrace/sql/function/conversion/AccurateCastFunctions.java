package io.millrace.sql.function.conversion;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.CallFormats;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.ExactOrder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.TextCasts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** accurateCast and related functions: CAST that does not wrap, round or cut numbers. */
public final class AccurateCastFunctions implements FunctionFamily {
    /** Whose rules say what fits. */
    enum Fit {
        /** Numbers must stay exact. A time may be written in any usual way. */
        ACCURATE_CAST,
        /** Unlike in ClickHouse, a float may be rounded or lose its fraction: stored views rely on it. */
        OR_DEFAULT
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("accurateCast", (a, c) -> strict(a, c), Trait.HANDLES_NULLS, Trait.MAY_THROW, Trait.CONVERTS);
        r.add("accurateCastOrNull", (a, c) -> {
            Signatures.count("accurateCastOrNull", a, 2);
            return orNull("accurateCastOrNull", a,
                    ConversionFunctions.keepingZone(a.getFirst().type(), target("accurateCastOrNull", a)), c);
        }, Trait.HANDLES_NULLS, Trait.CONVERTS);
        r.add("accurateCastOrDefault", (a, c) -> orDefault(a, c), Trait.HANDLES_NULLS, Trait.CONVERTS);
    }

    private static DataType target(String name, List<Argument> a) {
        return DataTypes.parse(Signatures.constantString(name, a, 1));
    }

    /** Values of which some may have become NULL, as they did not fit. */
    private static Conversion attempt(DataType from, NullableType to, ZoneId zone, Fit fit) {
        if (StringType.isStringLike(from) && !(to.inner() instanceof EnumType)) {
            return TextCasts.fromTextOrNull(to, zone, true, fit == Fit.ACCURATE_CAST);
        }
        Conversion conversion = from instanceof TupleType ? strict(from, to.inner(), zone)
                : Casts.of(from, to.inner(), zone);
        if (NumberRules.isNumber(from) && (to.inner() instanceof NumberType || to.inner() instanceof DateTimeType
                || to.inner() == IpType.IPV4)) {
            return column -> fitting(conversion, column, from, to.inner(), fit);
        }
        Conversion orNull = column -> {
            try {
                return ColumnShapes.withMask(conversion.apply(column), null);
            } catch (UserException e) {
                return rowByRow(conversion, to, column);
            }
        };
        boolean mayChange = from instanceof WideIntegerType
                && (to.inner() instanceof NumberType || to.inner() instanceof DateTimeType)
                || to.inner() instanceof WideIntegerType && NumberRules.isAnyNumber(from);
        return mayChange ? column -> nullIfChanged(from, column, to.inner(), orNull.apply(column)) : orNull;
    }

    /** Numbers that do not fit become NULL. The conversion does not see such floats, because it rejects NaN. */
    private static Column fitting(Conversion conversion, Column column, DataType from, DataType to, Fit fit) {
        byte[] misfits = misfits(column, from, to instanceof NumberType n ? n : NumberType.UINT32,
                to instanceof DateTimeType, fit == Fit.OR_DEFAULT);
        if (!NumberRules.isFloating(from)) {
            return ColumnShapes.withMask(conversion.apply(column), misfits);
        }
        DoubleInput in = DoubleInput.of(column, from);
        double[] values = new double[misfits.length];
        Arrays.setAll(values, row -> misfits[row] == 0 ? in.at(row) : 0);
        return ColumnShapes.withMask(conversion.apply(ColumnShapes.ofDoubles(from, values, values.length)), misfits);
    }

    private static Column nullIfChanged(DataType from, Column given, DataType to, Column converted) {
        Column values = ColumnShapes.withoutNulls(converted);
        IntToDoubleFunction order = ExactOrder.of(from, given, to, values);
        byte[] nulls = new byte[given.rowCount()];
        for (int row = 0; row < nulls.length; row++) {
            nulls[row] = (byte) (converted.isNull(row) || order.applyAsDouble(row) != 0 ? 1 : 0);
        }
        return ColumnShapes.withMask(values, nulls);
    }

    private static Column rowByRow(Conversion conversion, NullableType to, Column column) {
        ColumnBuilder out = to.newBuilder(column.rowCount());
        for (int row = 0; row < column.rowCount(); row++) {
            try {
                out.appendFrom(ColumnShapes.withMask(conversion.apply(column.slice(row, row + 1)), null), 0);
            } catch (UserException e) {
                if (e.code() == ErrorCode.UNKNOWN_ELEMENT_OF_ENUM) {
                    throw e;
                }
                out.appendDefault(); // the value does not fit, which the NULL reports
            }
        }
        return out.build();
    }

    private static byte[] misfits(Column column, DataType from, NumberType to, boolean cutsFraction, boolean mayRound) {
        byte[] out = new byte[column.rowCount()];
        if (NumberRules.isFloating(from)) {
            DoubleInput in = DoubleInput.of(column, from);
            double end = Math.scalb(1.0, to.widthBytes() * 8 - (to.isSigned() ? 1 : 0));
            double start = to.isSigned() ? -end : 0;
            for (int i = 0; i < out.length; i++) {
                double v = mayRound ? rounded(in.at(i), to) : in.at(i);
                boolean fits = to.isFloating() ? to.widthBytes() == 8 || Double.isNaN(v) || (float) v == v
                        : v >= start && v < end && (cutsFraction || v == Math.rint(v));
                out[i] = (byte) (fits ? 0 : 1);
            }
            return out;
        }
        LongInput in = LongInput.of(column, from);
        boolean unsigned = !TypeTraits.isSigned(from);
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) ((mayRound && to.isFloating()) || fits(in.at(i), unsigned, to) ? 0 : 1);
        }
        return out;
    }

    /** Drops the digits that the type cannot keep. A value outside of its range stays outside. */
    private static double rounded(double value, NumberType to) {
        if (!to.isFloating()) {
            return value < 0 ? Math.ceil(value) : Math.floor(value);
        }
        return to == NumberType.FLOAT32 && Float.isFinite((float) value) ? (float) value : value;
    }

    private static boolean fits(long value, boolean unsigned, NumberType to) {
        boolean huge = unsigned && value < 0;
        if (to.isFloating()) {
            int digits = to.widthBytes() == 8 ? 53 : 24;
            long magnitude = huge ? value : Math.abs(value);
            return 64 - Long.numberOfLeadingZeros(magnitude) - Long.numberOfTrailingZeros(magnitude) <= digits;
        }
        int bits = to.widthBytes() * 8;
        if (to.isSigned()) {
            return !huge && value == value << 64 - bits >> 64 - bits;
        }
        return (huge || value >= 0) && value == value << 64 - bits >>> 64 - bits;
    }

    private static Resolved strict(List<Argument> a, FunctionContext c) {
        Signatures.count("accurateCast", a, 2);
        DataType from = a.getFirst().type();
        DataType to = CastSettings.keepingNullable(from,
                ConversionFunctions.keepingZone(from, target("accurateCast", a)), c);
        if (NothingType.isNothing(from) && from.isNullable() && !to.isNullable()) {
            throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE, "Cannot convert NULL to a non-nullable type");
        }
        Conversion conversion = TypeTraits.plain(to) instanceof JsonType || TypeTraits.plain(to) == StringType.STRING
                ? CastSettings.between(from, to, c)
                : strict(from, to, c.serverZone());
        return new Resolved(to, (columns, n) -> conversion.apply(Columns.full(columns[0])));
    }

    private static Conversion strict(DataType from, DataType to, ZoneId zone) {
        if (from instanceof TupleType f && to instanceof TupleType t) {
            return strictTuple(f, t, zone);
        }
        if (mapAsArray(from) instanceof ArrayType f && mapAsArray(to) instanceof ArrayType t) {
            Conversion inner = strict(f.element(), t.element(), zone);
            return column -> {
                ArrayColumn array = ColumnShapes.compact(column);
                return ColumnShapes.withElements(array, Columns.full(inner.apply(array.elements())));
            };
        }
        DataType plain = TypeTraits.plain(to);
        if (NothingType.isNothing(from) || !NumberRules.isAnyNumber(TypeTraits.plain(from))
                && !StringType.isStringLike(TypeTraits.plain(from))
                || plain == StringType.STRING || plain instanceof EnumType || !plain.canBeNullable()) {
            return Casts.of(from, to, zone);
        }
        Conversion attempt = attempt(TypeTraits.plain(from), new NullableType(plain), zone, Fit.ACCURATE_CAST);
        Conversion finish = Casts.of(from.isNullable() ? new NullableType(plain) : plain, to, zone);
        Conversion explain = Casts.of(TypeTraits.plain(from), plain, zone);
        return column -> {
            byte[] nulls = ColumnShapes.nullMask(column);
            Column values = ColumnShapes.withoutNulls(ColumnShapes.flat(column));
            Column tried = Columns.full(attempt.apply(values));
            for (int row = 0; row < tried.rowCount(); row++) {
                if (tried.isNull(row) && (nulls == null || nulls[row] == 0)) {
                    // For a text, CAST gives the best error message; a number can only be out of range.
                    explain.apply(values.slice(row, row + 1));
                    throw new UserException(
                            StringType.isStringLike(TypeTraits.plain(from)) ? ErrorCode.CANNOT_PARSE_TEXT
                                    : ErrorCode.CANNOT_CONVERT_TYPE,
                            "Value in column " + from.text()
                                    + " cannot be safely converted into type " + to.text());
                }
            }
            Column plainValues = ColumnShapes.withoutNulls(tried);
            return finish.apply(from.isNullable() ? ColumnShapes.withMask(plainValues, nulls) : plainValues);
        };
    }

    private static DataType mapAsArray(DataType type) {
        return type instanceof MapType map ? map.asArray() : type;
    }

    /** Converts each element where it stands, then lets CAST put the elements in their places. */
    private static Conversion strictTuple(TupleType from, TupleType to, ZoneId zone) {
        List<DataType> types = new ArrayList<>();
        List<Conversion> conversions = new ArrayList<>();
        for (int i = 0; i < from.elements().size(); i++) {
            int place = from.hasNames() && to.hasNames() ? to.names().indexOf(from.nameAt(i)) : i;
            types.add(place >= 0 && place < to.elements().size() ? to.elements().get(place) : from.elements().get(i));
            conversions.add(strict(from.elements().get(i), types.get(i), zone));
        }
        Conversion arrange = Casts.of(new TupleType(types, from.names()), to, zone);
        return column -> arrange.apply(new TupleColumn(IntStream.range(0, types.size())
                .mapToObj(i -> Columns.full(conversions.get(i).apply(((TupleColumn) column).elements().get(i))))
                .toList(), column.rowCount()));
    }

    private static Resolved orNull(String name, List<Argument> a, DataType target, FunctionContext c) {
        DataType to = TypeTraits.withoutNullable(target);
        if (!to.canBeNullable() || to instanceof LowCardinalityType) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Type " + to.text() + " is not supported for "
                    + name + " because it cannot be inside Nullable");
        }
        DataType from = a.getFirst().type();
        NullableType type = new NullableType(to);
        if (CallFormats.ofConversion(from, to, c.settings()).isEmpty()) {
            return orNull(from, type, c.serverZone(), Fit.ACCURATE_CAST);
        }
        Conversion conversion = CastSettings.between(from, to, c);
        return new Resolved(type, (columns, n) -> rowByRow(conversion, type, Columns.full(columns[0])));
    }

    static Resolved orNull(DataType from, NullableType type, ZoneId zone, Fit fit) {
        if (NothingType.isNothing(from)) {
            return Kernels.defaults(type);
        }
        Conversion attempt = attempt(TypeTraits.withoutNullable(from), type, zone, fit);
        return new Resolved(type, (columns, n) -> {
            Column full = Columns.full(columns[0]);
            byte[] nulls = ColumnShapes.nullMask(full);
            Column values = Columns.full(attempt.apply(ColumnShapes.withoutNulls(full)));
            byte[] own = ColumnShapes.nullMask(values);
            for (int i = 0; nulls != null && own != null && i < n; i++) {
                own[i] |= nulls[i];
            }
            return ColumnShapes.withMask(ColumnShapes.withoutNulls(values), own == null ? nulls : own);
        });
    }

    private static Resolved orDefault(List<Argument> a, FunctionContext c) {
        Signatures.count("accurateCastOrDefault", a, 2, 3);
        Resolved attempt = orNull("accurateCastOrDefault", a, target("accurateCastOrDefault", a), c);
        DataType to = orDefaultType(a.getFirst().type(), TypeTraits.withoutNullable(attempt.type()), c);
        return withDefault(attempt, to, a.size() == 3 ? Casts.of(a.get(2).type(), to, c.serverZone()) : null);
    }

    /** The NULL of a Dynamic value arrives here with the type Nothing, and must still become the default. */
    static DataType orDefaultType(DataType from, DataType to, FunctionContext c) {
        return NothingType.isNothing(from) ? to : CastSettings.keepingNullable(from, to, c);
    }

    /** Replaces the NULLs of {@code attempt} by the converted last argument, or by the type's zero if there is no conversion. */
    static Resolved withDefault(Resolved attempt, DataType to, @Nullable Conversion toDefault) {
        return new Resolved(to, (columns, n) -> {
            Column tried = Columns.full(attempt.kernel().apply(columns, n));
            Column values = to.isNullable() ? tried : ColumnShapes.withoutNulls(tried);
            Column other = toDefault == null ? null : toDefault.apply(columns[columns.length - 1]);
            ColumnBuilder out = to.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (!tried.isNull(i)) {
                    out.appendFrom(values, i);
                } else if (other != null) {
                    out.appendFrom(other, i);
                } else {
                    TextCasts.appendZero(to, out);
                }
            }
            return out.build();
        });
    }
}
