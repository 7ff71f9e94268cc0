package io.millrace.values.type.dynamic;

import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import java.util.List;
import java.util.function.Predicate;

/** To Dynamic, and from Dynamic and Variant. Unlike the rules of other types, these see Nullable and LowCardinality. */
public final class DynamicCasts {
    /** The settings that change a cast from a string to Dynamic, Variant or JSON. */
    public static final List<FormatSetting> TEXT_SETTINGS = List.of(FormatSetting.CAST_STRING_TO_VARIANT_USE_INFERENCE,
            FormatSetting.CAST_STRING_TO_DYNAMIC_USE_INFERENCE,
            FormatSetting.INPUT_FORMAT_TRY_INFER_DATES, FormatSetting.INPUT_FORMAT_TRY_INFER_DATETIMES,
            FormatSetting.INPUT_FORMAT_TRY_INFER_DATETIMES_ONLY_DATETIME64,
            FormatSetting.TYPE_JSON_SKIP_DUPLICATED_PATHS, FormatSetting.TYPE_JSON_SKIP_INVALID_TYPED_PATHS,
            FormatSetting.JSON_TYPE_ESCAPE_DOTS_IN_KEYS);

    private DynamicCasts() {}

    /** Each value keeps its type. The column is no constant. */
    public static Conversion toDynamic(DataType from) {
        if (from instanceof DynamicType) {
            return column -> column;
        }
        return packing(from, TypeCodes.of(TypeTraits.withoutNullable(from)), DynamicType.DYNAMIC);
    }

    /** @param code what names the type {@code from} in the RowBinary of {@code to} */
    static Conversion packing(DataType from, byte[] code, MixedType to) {
        DataType plain = TypeTraits.plain(from);
        return column -> {
            ValueWriter writer = plain.newWriter(Packing.SETTINGS);
            ColumnBuilder out = to.newBuilder(column.rowCount());
            ByteSink binary = new ByteSink(64);
            ByteSink packed = new ByteSink(64);
            // The way through RowBinary checks the depth, which repeated casts could raise without end.
            BinaryPacker packer = new BinaryPacker(Packing.SETTINGS, packed);
            for (int row = 0; row < column.rowCount(); row++) {
                packed.clear();
                if (!column.isNull(row) && plain != NothingType.NOTHING) {
                    binary.clear();
                    binary.put(code);
                    writer.binary(Cells.plain(column), Cells.plainRow(column, row), binary);
                    pack(packer, to, binary);
                }
                Append.bytes(out, packed.array(), 0, packed.length());
            }
            return out.build();
        };
    }

    private static void pack(BinaryPacker packer, MixedType to, ByteSink binary) {
        try {
            packer.pack(to, binary.array(), 0, binary.length());
        } catch (ParseFailure e) {
            throw e.toUser();
        }
    }

    /** Each value is cast by the rules of its type. NULL becomes the default. */
    public static Conversion fromDynamic(DataType to, CastContext context) {
        return chosen(type -> true, to, context);
    }

    /** As {@link #fromDynamic}, but the values of types that are not chosen become the default too. */
    public static Conversion chosen(Predicate<DataType> isChosen, DataType to, CastContext context) {
        return column -> {
            DynamicGroups groups = new DynamicGroups(column);
            return groups.map(to,
                    group -> groups.isNull(group) || !isChosen.test(groups.type(group))
                            ? Columns.defaults(to, groups.rowCount(group))
                            : context.between(groups.type(group), to).apply(groups.unpack(group)));
        };
    }
}
