package io.millrace.values.type.map;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Keys with values, kept as an array of tuples: in the order they came, and a key may repeat. */
public record MapType(DataType key, DataType value) implements DataType {
    public MapType {
        if (key.isNullable()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Map cannot have a key of type " + key.text());
        }
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("Map", MapType::parse));
    }

    private static MapType parse(DataTypeParser parser) {
        TupleType entry = TupleType.parseElements(parser);
        if (entry.elements().size() != 2 || entry.hasNames()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH, "Map takes two types: Map(key, value)");
        }
        return ofEntry(entry);
    }

    private static MapType ofEntry(DataType entry) {
        return new MapType(entry.innerTypes().get(0), entry.innerTypes().get(1));
    }

    /** A key with its value; the elements have no names. */
    public TupleType entry() {
        return new TupleType(List.of(key, value));
    }

    /** The array type that has the same columns. */
    public ArrayType asArray() {
        return new ArrayType(entry());
    }

    /** The same with the names that the settings {@code *_json_map_as_array_of_tuples} use. */
    ArrayType asJsonArray() {
        return new ArrayType(new TupleType(List.of(key, value), List.of("keys", "values")));
    }

    @Override
    public String text() {
        return "Map(" + key.text() + ", " + value.text() + ")";
    }

    @Override
    public String prettyText(int indent) {
        return "Map(" + key.prettyText(indent) + ", " + value.prettyText(indent) + ")";
    }

    @Override
    public Shape shape() {
        return asArray().shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new MapReader(context, (ArrayColumnBuilder) to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new MapWriter(this, settings);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (StringType.isStringLike(from) || from == NothingType.NOTHING) {
            return null;
        }
        return switch (from) {
            case MapType other -> context.between(other.asArray(), asArray());
            case ArrayType array when array.element() instanceof TupleType || array.element() == NothingType.NOTHING ->
                context.between(array, asArray());
            case TupleType tuple when tuple.elements().size() == 2
                    && tuple.elements().stream().allMatch(e -> e instanceof ArrayType) -> {
                Conversion arrays = context.between(tuple, entry().mapInnerTypes(ArrayType::new));
                yield column -> zip((TupleColumn) arrays.apply(column));
            }
            default -> throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot convert " + from.text() + " to "
                    + text() + ": a map is made from a string, a map, an array of pairs or a pair of arrays");
        };
    }

    private Column zip(TupleColumn arrays) {
        ArrayColumn keys = ColumnShapes.compact(arrays.elements().get(0));
        ArrayColumn values = ColumnShapes.compact(arrays.elements().get(1));
        for (int row = 0; row < keys.rowCount(); row++) {
            if (keys.lengthAt(row) != values.lengthAt(row)) {
                throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot make a " + text() + " from "
                        + keys.lengthAt(row) + " keys and " + values.lengthAt(row) + " values");
            }
        }
        return ColumnShapes.withElements(keys,
                new TupleColumn(List.of(keys.elements(), values.elements()), keys.elements().rowCount()));
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return to instanceof ArrayType ? context.between(asArray(), to) : null;
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(t -> t instanceof MapType)
                ? ofEntry(common.apply(types.stream().map(t -> t.innerTypes().getFirst()).toList()))
                : null;
    }

    @Override
    public List<DataType> innerTypes() {
        return List.of(entry());
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return ofEntry(replace.apply(entry()));
    }

    @Override
    public boolean canBeNullable() {
        return false;
    }
}
