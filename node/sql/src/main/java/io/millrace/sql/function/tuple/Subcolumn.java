package io.millrace.sql.function.tuple;

import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A part of each value: {@code t.name}, {@code m.keys}, {@code a.size0}, {@code x.null}, {@code s.size}. Most are views, not copies.
 *
 * @param reader takes it from a column that is no constant
 */
public record Subcolumn(DataType type, Conversion reader) {
    /** @param path names joined by dots; null is returned if the type has no such part */
    public static @Nullable Subcolumn find(DataType type, String path) {
        return find(type, path, 0);
    }

    /** The paths that {@link #find} knows, in ClickHouse's order. Without those of Dynamic and JSON. */
    public static List<String> paths(DataType type) {
        return paths(type, 0).toList();
    }

    private static Stream<String> paths(DataType type, int arrayDepth) {
        return switch (mapAsArray(type)) {
            case NullableType nullable -> Stream.concat(Stream.of("null"), paths(nullable.inner(), arrayDepth));
            case ArrayType array ->
                Stream.concat(Stream.of("size" + arrayDepth), paths(array.element(), arrayDepth + 1));
            case StringType _ -> Stream.of("size");
            case VariantType variant -> variant.members().stream().map(DataType::text);
            case TupleType tuple -> IntStream.range(0, tuple.elements().size())
                    .boxed()
                    .flatMap(i -> Stream.concat(Stream.of(tuple.nameAt(i)),
                            paths(tuple.elements().get(i), arrayDepth).map(path -> tuple.nameAt(i) + "." + path)));
            default -> Stream.empty();
        };
    }

    /** A map as the array that subcolumns and ARRAY JOIN see; any other type as it is. */
    public static DataType mapAsArray(DataType type) {
        return type instanceof MapType map
                ? new ArrayType(new TupleType(map.entry().elements(), List.of("keys", "values")))
                : type;
    }

    /** The tuple below any number of arrays, or null. */
    public static @Nullable TupleType tupleIn(DataType type) {
        return switch (TypeTraits.plain(type)) {
            case TupleType tuple -> tuple;
            case ArrayType array -> tupleIn(array.element());
            default -> null;
        };
    }

    /** An element, counted from 0, of the tuple that {@link #tupleIn} finds. */
    static Subcolumn element(DataType type, int index) {
        return switch (type) {
            case NullableType nullable -> element(nullable.inner(), index).inNullable();
            case ArrayType array -> element(array.element(), index).inArray();
            default ->
                new Subcolumn(type.innerTypes().get(index), column -> ((TupleColumn) column).elements().get(index));
        };
    }

    public Resolved ofFirstArgument() {
        return new Resolved(type, (columns, n) -> reader.apply(Columns.full(columns[0])));
    }

    private static @Nullable Subcolumn find(DataType type, String path, int arrayDepth) {
        return switch (mapAsArray(type)) {
            case NullableType nullable when path.equals("null") -> new Subcolumn(NumberType.UINT8,
                    column -> Kernels.longs(NumberType.UINT8, column.rowCount(), row -> column.isNull(row) ? 1 : 0));
            case NullableType nullable -> {
                Subcolumn inner = find(nullable.inner(), path, arrayDepth);
                yield inner == null ? null : inner.inNullable();
            }
            case ArrayType array when path.equals("size" + arrayDepth) -> new Subcolumn(NumberType.UINT64,
                    column -> Kernels.longs(NumberType.UINT64, column.rowCount(), ((ArrayColumn) column)::lengthAt));
            case ArrayType array -> {
                Subcolumn inner = find(array.element(), path, arrayDepth + 1);
                yield inner == null ? null : inner.inArray();
            }
            case StringType string when path.equals("size") -> new Subcolumn(NumberType.UINT64,
                    column -> Kernels.longs(NumberType.UINT64, column.rowCount(), ((StringColumn) column)::lengthAt));
            case TupleType tuple -> inTuple(tuple, path, arrayDepth);
            case VariantType variant -> SchemalessSubcolumns.inVariant(variant, path);
            case DynamicType _ -> SchemalessSubcolumns.inDynamic(path);
            case JsonType json -> SchemalessSubcolumns.inJson(json, path);
            default -> null;
        };
    }

    /** The path is not split at its dots, because the name of an element may have some. */
    private static @Nullable Subcolumn inTuple(TupleType tuple, String path, int arrayDepth) {
        for (int i = 0; i < tuple.elements().size(); i++) {
            String name = tuple.nameAt(i);
            Subcolumn element = element(tuple, i);
            if (path.equals(name)) {
                return element;
            }
            Subcolumn inner = path.startsWith(name + ".")
                    ? find(element.type, path.substring(name.length() + 1), arrayDepth)
                    : null;
            if (inner != null) {
                return new Subcolumn(inner.type, column -> inner.reader.apply(element.reader.apply(column)));
            }
        }
        return null;
    }

    private Subcolumn inArray() {
        return new Subcolumn(new ArrayType(type), column -> {
            ArrayColumn array = ColumnShapes.compact(column);
            return ColumnShapes.withElements(array, reader.apply(array.elements()));
        });
    }

    /** A part of NULL is NULL, or empty if its type has no NULL. */
    private Subcolumn inNullable() {
        DataType result = TypeTraits.asNullable(type);
        Conversion widen = Casts.of(type, result, ZoneOffset.UTC);
        return new Subcolumn(result, column -> {
            Column values = widen.apply(reader.apply(ColumnShapes.withoutNulls(column)));
            ColumnBuilder out = result.newBuilder(column.rowCount());
            for (int row = 0; row < column.rowCount(); row++) {
                if (column.isNull(row)) {
                    out.appendDefault();
                } else {
                    out.appendFrom(values, row);
                }
            }
            return out.build();
        });
    }
}
