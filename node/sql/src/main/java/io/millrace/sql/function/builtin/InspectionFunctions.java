package io.millrace.sql.function.builtin;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.IntervalType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Facts about types and values. */
final class InspectionFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("isNullable", takes(ANYTHING),
                (a, c) -> Kernels.constantLong(Kernels.UINT8, a.getFirst().type().isNullable() ? 1 : 0),
                Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("visibleWidth", takes(ANYTHING), (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> {
            ValueText values = new ValueText(a.getFirst().type(), FormatSettings.defaults(c.serverZone()));
            ByteSink text = new ByteSink(64);
            return Kernels.longs(NumberType.UINT64, n, row -> {
                if (columns[0].isNull(row)) {
                    return "NULL".length();
                }
                text.clear();
                values.write(columns[0], row, text);
                return Utf8.width(text.array(), 0, text.length());
            });
        }), Trait.HANDLES_NULLS);
        r.add("byteSize", (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> Kernels.longs(NumberType.UINT64, n,
                row -> IntStream.range(0, columns.length)
                        .mapToLong(i -> NothingType.isNothing(a.get(i).type()) ? 1
                                : byteSize(a.get(i).type().shape(), columns[i], row))
                        .sum())),
                Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("toColumnTypeName", takes(ANYTHING), (a, c) -> {
            String name = columnName(a.getFirst().type());
            return Kernels.constantString(a.getFirst().isConstant() ? "Const(" + name + ")" : name);
        }, Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("errorCodeToName", takes(type -> INTEGER.test(TypeTraits.plain(type))),
                (a, c) -> errorNames(a.getFirst().type()), Trait.HANDLES_NULLS);
        r.add("firstNonDefault", takes(ANYTHING).orMore(), (a, c) -> {
            DataType type = Supertype.of(a.stream().map(Argument::type).toList());
            return ArgumentCasts
                    .casting(any -> type,
                            (cast, context) -> new Resolved(type, (columns, n) -> firstNonDefault(type, a, columns, n)))
                    .resolve(a, c);
        }, Trait.HANDLES_NULLS, Trait.ANY_CASE);
    }

    /** What a value takes in ClickHouse's memory, where each string and each array has an offset of eight bytes. */
    private static long byteSize(Shape shape, Column column, int row) {
        if (column instanceof ConstColumn constant) {
            return byteSize(shape, constant.single(), 0);
        }
        return switch (shape) {
            case Shape.OfBytes _ -> Long.BYTES + StringInput.of(column).length(row);
            case Shape.OfNullable(Shape values) -> 1 + (column.isNull(row) ? byteSize(values, defaultOf(values), 0)
                    : byteSize(values, ((NullableColumn) column).values(), row));
            case Shape.OfDictionary(Shape entries, boolean isNullable) -> (isNullable ? 1 : 0)
                    + byteSize(entries, ((DictionaryColumn) column).dictionary(),
                            ((DictionaryColumn) column).codeAt(row));
            case Shape.OfArray(Shape element) -> {
                ArrayColumn array = (ArrayColumn) column;
                yield Long.BYTES + IntStream.range(array.startAt(row), array.endAt(row))
                        .mapToLong(at -> byteSize(element, array.elements(), at))
                        .sum();
            }
            case Shape.OfTuple(List<Shape> elements) -> IntStream.range(0, elements.size())
                    .mapToLong(i -> byteSize(elements.get(i), ((TupleColumn) column).elements().get(i), row))
                    .sum();
            case Shape.OfInteger _,Shape.OfWideInteger _,Shape.OfFloat _,Shape.OfFixedBytes _,Shape.OfLongPair _ ->
                shape.widthBytes();
        };
    }

    private static Column defaultOf(Shape shape) {
        ColumnBuilder one = shape.newBuilder(1);
        one.appendDefault();
        return one.build();
    }

    /** The name of the column in which ClickHouse keeps a type in memory. */
    private static String columnName(DataType type) {
        String family = type.text().replaceFirst("(?s)\\(.*", "");
        return switch (type) {
            case DecimalType _ -> "Decimal" + type.shape().widthBytes() * Byte.SIZE;
            case DateTime64Type _ -> family;
            case DateType _,DateTimeType _,EnumType _,BoolType _,IntervalType _ ->
                (type.shape().isSigned() ? "Int" : "UInt") + type.shape().widthBytes() * Byte.SIZE;
            case MapType _ -> family + columnName(type.innerTypes().getFirst()).substring("Tuple".length());
            case ArrayType _,TupleType _,NullableType _,LowCardinalityType _ ->
                type.innerTypes()
                        .stream()
                        .map(InspectionFunctions::columnName)
                        .collect(Collectors.joining(", ", family + "(", ")"));
            default -> type.text();
        };
    }

    private static Resolved errorNames(DataType given) {
        Map<Long, String> names = Stream.of(ErrorCode.values())
                .collect(Collectors.toMap(code -> (long) code.number(), ErrorCode::name));
        LowCardinalityType type = new LowCardinalityType(
                given.isNullable() ? TypeTraits.asNullable(StringType.STRING) : StringType.STRING);
        return new Resolved(type, (columns, n) -> {
            LongInput codes = LongInput.of(ColumnShapes.withoutNulls(columns[0]), TypeTraits.plain(given));
            Column texts = Kernels.strings(n, (row, out) -> out.put(names.getOrDefault(codes.at(row), "")));
            return ColumnShapes.toDictionary(type,
                    given.isNullable() ? ColumnShapes.withMask(texts, ColumnShapes.nullMask(columns[0])) : texts);
        });
    }

    /** What the default is depends on the type that an argument was given with: NULL if that is Nullable. */
    private static Column firstNonDefault(DataType type, List<Argument> given, Column[] columns, int n) {
        DataType plain = TypeTraits.withoutNullable(type);
        Column zero = Columns.full(Columns.defaults(plain, 1));
        List<RowComparator> withZero = Stream.of(columns)
                .map(column -> RowComparator.of(plain, ColumnShapes.withoutNulls(Columns.full(column)), zero))
                .toList();
        ColumnBuilder out = type.newBuilder(n);
        for (int row = 0; row < n; row++) {
            int i = 0;
            while (i < columns.length && (given.get(i).type().isNullable() ? columns[i].isNull(row)
                    : withZero.get(i).compare(row, 0) == 0)) {
                i++;
            }
            if (i < columns.length) {
                out.appendFrom(columns[i], row);
            } else {
                out.appendDefault();
            }
        }
        return out.build();
    }
}
