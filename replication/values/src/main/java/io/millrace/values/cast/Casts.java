package io.millrace.values.cast;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DictionaryEncoder;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.VariantCasts;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.Map;
import java.util.function.Supplier;

/** Finds the conversion between two types: what is around the values (constants, dictionaries, NULLs) is taken off here. */
public final class Casts {
    /** A context without this setting leaves a string a string if the Variant has that member, as a cast to a common type must. */
    public static final String VARIANT_INFERENCE = FormatSetting.CAST_STRING_TO_VARIANT_USE_INFERENCE.settingName();

    private record Context(ZoneId serverZone, Map<String, String> formatSettings) implements CastContext {
        @Override
        public Conversion between(DataType from, DataType to) {
            return of(from, to, this);
        }
    }

    private Casts() {}

    /**
     * CAST's conversion. Equal types give the column itself, untouched.
     *
     * @throws UserException CANNOT_CONVERT_TYPE (70) when there is none; the conversion itself throws what ClickHouse throws of
     *         values
     */
    public static Conversion of(DataType from, DataType to, ZoneId serverZone) {
        return of(from, to, new Context(serverZone, Map.of()));
    }

    /** Casts that read and write text with some format settings changed. */
    public static CastContext context(ZoneId serverZone, Map<String, String> formatSettings) {
        return new Context(serverZone, Map.copyOf(formatSettings));
    }

    private static Conversion of(DataType from, DataType to, Context context) {
        if (from.equals(to)) {
            return column -> column;
        }
        Conversion conversion = wrapped(from, to, context);
        return column -> column instanceof ConstColumn c
                ? new ConstColumn(Columns.full(conversion.apply(c.single())), c.rowCount())
                : conversion.apply(column);
    }

    /** The same to a common type of several values: a FixedString keeps its zero bytes there, which CAST takes off. */
    public static Conversion widening(DataType from, DataType to, ZoneId serverZone) {
        if (TypeTraits.plain(from) instanceof FixedStringType && TypeTraits.plain(to) == StringType.STRING
                && !(to instanceof LowCardinalityType)) {
            return column -> {
                Column full = ColumnShapes.flat(Columns.full(column));
                Column values = TextCasts.withPadding((FixedBytesColumn) ColumnShapes.withoutNulls(full));
                return to.isNullable() ? ColumnShapes.withMask(values, ColumnShapes.nullMask(full)) : values;
            };
        }
        return of(from, to, serverZone);
    }

    private static Conversion wrapped(DataType from, DataType to, Context context) {
        if (to instanceof VariantType variant && !(from instanceof DynamicType)) {
            return toVariant(from, variant, context);
        }
        if (from instanceof VariantType variant) {
            // Each member must have a cast, whatever values come later.
            variant.members().forEach(member -> of(member, to, context));
            return DynamicCasts.fromDynamic(to, context);
        }
        if (to instanceof DynamicType) {
            return toDynamic(from, to, context);
        }
        if (from instanceof DynamicType) {
            return DynamicCasts.fromDynamic(to, context);
        }
        if (to instanceof LowCardinalityType lc) {
            if (from instanceof LowCardinalityType fromLc) {
                // The dictionary is converted, not the rows.
                Conversion inner = of(fromLc.inner(), lc.inner(), context);
                return column -> dictionary((DictionaryColumn) column, lc, inner);
            }
            Conversion inner = of(from, lc.inner(), context);
            return column -> new DictionaryEncoder(lc).encode(Columns.full(inner.apply(column)));
        }
        if (from instanceof LowCardinalityType fromLc) {
            Conversion inner = of(fromLc.inner(), to, context);
            return column -> undictionary((DictionaryColumn) column, inner);
        }
        if (to instanceof NullableType n) {
            return toNullable(from, n, context);
        }
        if (from instanceof NullableType n) {
            Conversion inner = of(n.inner(), to, context);
            return column -> {
                requireNoNull(column);
                return inner.apply(ColumnShapes.withoutNulls(column));
            };
        }
        return plain(from, to, context);
    }

    private static void requireNoNull(Column column) {
        if (ColumnShapes.nullMask(column) != null) {
            throw new UserException(ErrorCode.CANNOT_INSERT_NULL_IN_ORDINARY_COLUMN,
                    "Cannot convert NULL value to non-Nullable type");
        }
    }

    private static Conversion toDynamic(DataType from, DataType to, Context context) {
        if (TypeTraits.plain(from) != StringType.STRING || !"1".equals(
                context.formatSettings().get(FormatSetting.CAST_STRING_TO_DYNAMIC_USE_INFERENCE.settingName()))) {
            return DynamicCasts.toDynamic(from);
        }
        return inferring(to, context);
    }

    private static Conversion toVariant(DataType from, VariantType to, Context context) {
        String infers = context.formatSettings().getOrDefault(VARIANT_INFERENCE, to.holds(from) ? "0" : "1");
        return StringType.isStringLike(TypeTraits.plain(from)) && infers.equals("1") ? inferring(to, context)
                : VariantCasts.toVariant(from, to);
    }

    private static Conversion inferring(DataType to, Context context) {
        Conversion infer = TextCasts.fromText(to, context.serverZone(), context.formatSettings());
        return column -> skippingNulls(ColumnShapes.flat(column), infer, to);
    }

    private static Conversion plain(DataType from, DataType to, Context context) {
        Conversion own = to.castFrom(from, context);
        own = own == null ? from.castTo(to, context) : own;
        if (own != null) {
            return "throw".equals(context.formatSettings().get(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR.settingName()))
                    ? CheckedTimeCasts.of(from, to, context.serverZone(), own)
                    : own;
        }
        if (to == StringType.STRING) {
            return TextCasts.toText(from, context.serverZone(), context.formatSettings());
        }
        if (StringType.isStringLike(from)) {
            return TextCasts.fromText(to, context.serverZone(), context.formatSettings());
        }
        if (!from.innerTypes().isEmpty() && !(from instanceof ArrayType)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal type " + from.text() + " of a value to be converted to " + to.text());
        }
        throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE, "Conversion from " + from.text() + " to " + to.text()
                + " is not supported");
    }

    private static Conversion toNullable(DataType from, NullableType to, Context context) {
        if (NothingType.isNothing(from)) {
            return column -> Columns.defaults(to, column.rowCount()).copyFull();
        }
        if (to.inner() instanceof JsonType) {
            // Unlike for other types, a text that cannot be read is an error.
            Conversion inner = of(TypeTraits.plain(from), to.inner(), context);
            return column -> skippingNulls(column, inner, to);
        }
        if (from instanceof NullableType fromNullable) {
            // CAST(Nullable(String) AS Nullable(T)): what cannot be read becomes NULL, and NULLs are not looked at.
            if (StringType.isStringLike(fromNullable.inner()) && to.inner() instanceof EnumType) {
                return column -> skippingNulls(column, of(fromNullable.inner(), to.inner(), context), to);
            }
            Conversion inner = of(fromNullable.inner(), to, context);
            return column -> {
                byte[] mask = ColumnShapes.nullMask(column);
                try {
                    Column values = Columns.full(inner.apply(ColumnShapes.withoutNulls(column)));
                    return mask == null ? values : merge((NullableColumn) values, mask);
                } catch (UserException e) {
                    if (mask == null || e.code() != ErrorCode.CANNOT_CONVERT_TYPE
                            && e.code() != ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE) {
                        throw e;
                    }
                    // The rejected value may be at a NULL. If it is not, this fails again.
                    return skippingNulls(column, of(fromNullable.inner(), to.inner(), context), to);
                }
            };
        }
        if (StringType.isStringLike(from) && to.inner() != StringType.STRING && !(to.inner() instanceof EnumType)) {
            return TextCasts.fromTextOrNull(to, context.serverZone(), false, true);
        }
        Conversion inner = of(from, to.inner(), context);
        return column -> ColumnShapes.withMask(inner.apply(column), null);
    }

    /** For conversions that may reject the meaningless values at NULLs: those rows are not converted. */
    private static Column skippingNulls(Column column, Conversion conversion, DataType to) {
        int[] rows = new int[column.rowCount()];
        int n = 0;
        for (int i = 0; i < rows.length; i++) {
            if (!column.isNull(i)) {
                rows[n++] = i;
            }
        }
        Column values = Columns.full(conversion.apply(ColumnShapes.withoutNulls(column).gather(rows, n)));
        Column masked = to.isNullable() ? ColumnShapes.withMask(values, null) : values;
        ColumnBuilder out = to.newBuilder(column.rowCount());
        int next = 0;
        for (int i = 0; i < column.rowCount(); i++) {
            if (column.isNull(i)) {
                out.appendDefault();
            } else {
                out.appendFrom(masked, next++);
            }
        }
        return out.build();
    }

    /** Both NULLs. */
    private static Column merge(NullableColumn values, byte[] mask) {
        for (int i = 0; i < mask.length; i++) {
            if (values.isNull(i)) {
                mask[i] = 1;
            }
        }
        return new NullableColumn(mask, 0, values.values());
    }

    /** The dictionary as a column of the inner type: entry 0 of a nullable one is NULL. */
    public static Column entries(DictionaryColumn column) {
        Column entries = column.dictionary();
        if (!column.isNullable()) {
            return entries;
        }
        byte[] mask = new byte[entries.rowCount()];
        if (mask.length > 0) {
            mask[0] = 1;
        }
        return new NullableColumn(mask, 0, entries);
    }

    /**
     * Computes for the entries of a dictionary, and if that fails for the rows. A dictionary keeps the entries of rows that a filter or a
     * row policy has dropped, and no error may reveal those.
    */
    public static Column byEntriesOrRows(Supplier<Column> byEntries, Supplier<Column> byRows) {
        try {
            return byEntries.get();
        } catch (UserException _) {
            return byRows.get();
        }
    }

    private static Column dictionary(DictionaryColumn column, LowCardinalityType to, Conversion inner) {
        Column entries = entries(column);
        if (column.isNullable() && !to.isNullable()) {
            // Entry 0 stands for NULL even when no row has it.
            requireNoNull(column);
            entries = new NullableColumn(new byte[entries.rowCount()], 0, column.dictionary());
        }
        Column all = entries;
        DictionaryEncoder encoder = new DictionaryEncoder(to);
        return byEntriesOrRows(() -> encoder.remap(column, Columns.full(inner.apply(all))),
                () -> encoder.encode(Columns.full(inner.apply(byCodes(all, column)))));
    }

    private static Column undictionary(DictionaryColumn column, Conversion inner) {
        if (column.dictionary().rowCount() > column.rowCount() || column.isNullable()) {
            return inner.apply(column.copyFlat());
        }
        return byEntriesOrRows(() -> byCodes(Columns.full(inner.apply(column.dictionary())), column),
                () -> inner.apply(column.copyFlat()));
    }

    private static Column byCodes(Column entries, DictionaryColumn column) {
        int[] codes = new int[column.rowCount()];
        System.arraycopy(column.codes(), column.offset(), codes, 0, codes.length);
        return entries.gather(codes, codes.length);
    }
}
