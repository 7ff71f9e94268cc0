package io.millrace.sql.function.array;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.ARRAY;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Arrays: building, taking apart, searching. */
public final class ArrayFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS};
    /** Elements that range gives for all rows of a block. */
    private static final long MAX_RANGE = 500_000_000;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("array", (a, c) -> array(a), Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("arrayElement", (a, c) -> element(a), Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("arrayElementOrNull", ArrayFunctions::elementOrNull, Trait.HANDLES_NULLS, Trait.PLAIN_RESULT);
        r.add("has", (a, c) -> search("has", a, c, (found, count) -> found > 0 ? 1 : 0, Kernels.UINT8), RAW);
        r.add("indexOf", (a, c) -> search("indexOf", a, c, (found, count) -> found, NumberType.UINT64), RAW);
        r.add("countEqual", (a, c) -> search("countEqual", a, c, (found, count) -> count, NumberType.UINT64), RAW);
        r.add("arrayConcat", (a, c) -> concat("arrayConcat", a, c), RAW);
        r.add("arrayPushBack", (a, c) -> push("arrayPushBack", a, c, false), RAW);
        r.add("arrayPushFront", (a, c) -> push("arrayPushFront", a, c, true), RAW);
        r.add("arrayReverse", (a, c) -> reverse(a), RAW);
        r.add("arrayEnumerate", takes(ARRAY), (a, c) -> enumerate(), RAW);
        r.add("arrayFlatten", List.of("flatten"), (a, c) -> flatten(a), RAW);
        r.add("range", takes(INTEGER).optional(INTEGER).optional(INTEGER), (a, c) -> range(a), Trait.MAY_THROW);
        r.add("arrayWithConstant", takes(INTEGER, ANYTHING), (a, c) -> withConstant(a), Trait.HANDLES_NULLS,
                Trait.MAY_THROW);
        r.add("emptyArrayToSingle", (a, c) -> {
            Signatures.count("emptyArrayToSingle", a, 1);
            DataType element = Signatures.element("emptyArrayToSingle", a, 0);
            return perRow(new ArrayType(element), (array, row, out) -> {
                if (array.lengthAt(row) == 0) {
                    out.appendDefault();
                }
                copy(array, array.startAt(row), array.endAt(row), out);
            });
        }, RAW);
        List<DataType> elements = new ArrayList<>(List.of(NumberType.values()));
        Collections.addAll(elements, StringType.STRING, DateType.DATE, new DateTimeType(null));
        for (DataType element : elements) {
            r.add("emptyArray" + element.text(), takes(), (a, c) -> Kernels.defaults(new ArrayType(element)));
        }
    }

    /** What happens to one row's elements. */
    interface RowElements {
        void apply(ArrayColumn array, int row, ColumnBuilder elements);
    }

    static Resolved perRow(ArrayType type, RowElements rows) {
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                rows.apply(array, i, out.elements());
                out.endRow();
            }
            return out.build();
        });
    }

    static void copy(ArrayColumn array, int from, int end, ColumnBuilder out) {
        for (int e = from; e < end; e++) {
            out.appendFrom(array.elements(), e);
        }
    }

    /** The arguments have one type by now: the analysis cast them. */
    private static Resolved array(List<Argument> a) {
        DataType element = a.isEmpty() ? NothingType.NOTHING : a.getFirst().type();
        DataType type = new ArrayType(element);
        return new Resolved(type, (columns, n) -> {
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                for (Column c : columns) {
                    out.elements().appendFrom(c, i);
                }
                out.endRow();
            }
            return out.build();
        });
    }

    /** Compact. A constant has one row, so that it is not copied for each. */
    static ArrayColumn compactOrSingle(Column arrays) {
        return ColumnShapes.compact(arrays instanceof ConstColumn constant ? constant.single() : arrays);
    }

    private static Resolved element(List<Argument> a) {
        Signatures.count("arrayElement", a, 2);
        DataType element = Signatures.element("arrayElement", a, 0);
        DataType given = a.get(1).type();
        if (NothingType.isNothing(given)) {
            return Kernels.defaults(NothingType.NULL);
        }
        DataType indexType = TypeTraits.plain(given);
        if (!NumberRules.isInteger(indexType)) {
            throw Signatures.illegal("arrayElement", a, 1);
        }
        // NULL as the place gives NULL, where elements can be.
        DataType type = given.isNullable() ? TypeTraits.asNullable(element) : element;
        boolean widened = !type.equals(element);
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = compactOrSingle(columns[0]);
            LongInput index = LongInput.of(ColumnShapes.withoutNulls(columns[1]), indexType);
            ColumnBuilder out = element.newBuilder(n);
            for (int i = 0; i < n; i++) {
                long at = columns[1].isNull(i) ? 0 : index.at(i);
                int arrayRow = Math.min(i, array.rowCount() - 1);
                int length = array.lengthAt(arrayRow);
                if (at > 0 && at <= length) {
                    out.appendFrom(array.elements(), array.startAt(arrayRow) + (int) at - 1);
                } else if (at < 0 && -at <= length && at != Long.MIN_VALUE) {
                    out.appendFrom(array.elements(), array.endAt(arrayRow) + (int) at);
                } else {
                    out.appendDefault();
                }
            }
            return widened ? ColumnShapes.withMask(out.build(), ColumnShapes.nullMask(Columns.full(columns[1])))
                    : out.build();
        });
    }

    private static Resolved elementOrNull(List<Argument> a, FunctionContext c) {
        Signatures.count("arrayElementOrNull", a, 2);
        ArrayType nullable = new ArrayType(TypeTraits.asNullable(Signatures.element("arrayElementOrNull", a, 0)));
        return ArgumentCasts.withFirstAs(nullable, a, c, (cast, _) -> element(cast));
    }

    private interface Found {
        long answer(long firstPlace, long count);
    }

    private static Resolved search(String name, List<Argument> a, FunctionContext c, Found found, DataType type) {
        Signatures.count(name, a, 2);
        DataType element = Signatures.element(name, a, 0);
        if (NothingType.isNothing(element)) {
            return Kernels.constantLong(type, found.answer(0, 0));
        }
        DataType common = comparable(TypeTraits.withoutLowCardinality(element),
                TypeTraits.withoutLowCardinality(a.get(1).type()));
        Conversion toElement = Casts.of(element, common, c.serverZone());
        Conversion toValue = Casts.of(a.get(1).type(), common, c.serverZone());
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = compactOrSingle(columns[0]);
            RowEquality equality = RowEquality.of(common, Columns.full(toElement.apply(array.elements())),
                    toValue.apply(
                            columns[1]));
            return Kernels.longs(type, n, row -> {
                if (array.rowCount() < n && row % 64 == 0) {
                    Allowance.checkCurrent(); // no memory limit bounds the work on a constant
                }
                long first = 0;
                long count = 0;
                int arrayRow = Math.min(row, array.rowCount() - 1);
                for (int e = array.startAt(arrayRow); e < array.endAt(arrayRow); e++) {
                    if (equality.holds(e, row)) {
                        count++;
                        first = first == 0 ? e - array.startAt(arrayRow) + 1 : first;
                    }
                }
                return found.answer(first, count);
            });
        });
    }

    /** A type in which two can be compared: for integers of 64 bits of which one is signed, a decimal that holds both. */
    public static DataType comparable(DataType a, DataType b) {
        DataType x = TypeTraits.plain(a);
        DataType y = TypeTraits.plain(b);
        boolean mixed = NumberRules.isInteger(x) && NumberRules.isInteger(y)
                && TypeTraits.isSigned(x) != TypeTraits.isSigned(
                        y)
                && Math.max(TypeTraits.widthBytes(x), TypeTraits.widthBytes(y)) == 8;
        if (!mixed) {
            return Supertype.of(a, b);
        }
        DataType both = new DecimalType(38, 0);
        return a.isNullable() || b.isNullable() ? new NullableType(both) : both;
    }

    public static Resolved concat(String name, List<Argument> a, FunctionContext c) {
        CommonArrays common = new CommonArrays(name, a, c);
        ArrayType type = common.type();
        return new Resolved(type, (columns, n) -> {
            ArrayColumn[] arrays = common.convert(columns);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                for (ArrayColumn array : arrays) {
                    copy(array, array.startAt(row), array.endAt(row), out.elements());
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private static Resolved push(String name, List<Argument> a, FunctionContext c, boolean front) {
        Signatures.count(name, a, 2);
        DataType element = Supertype.of(Signatures.element(name, a, 0), a.get(1).type());
        ArrayType type = new ArrayType(element);
        Conversion toArray = Casts.of(a.get(0).type(), type, c.serverZone());
        Conversion toElement = Casts.of(a.get(1).type(), element, c.serverZone());
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(toArray.apply(columns[0]));
            Column value = toElement.apply(columns[1]);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                if (front) {
                    out.elements().appendFrom(value, row);
                }
                copy(array, array.startAt(row), array.endAt(row), out.elements());
                if (!front) {
                    out.elements().appendFrom(value, row);
                }
                out.endRow();
            }
            return out.build();
        });
    }

    public static Resolved reverse(List<Argument> a) {
        Signatures.count("arrayReverse", a, 1);
        DataType element = Signatures.element("arrayReverse", a, 0);
        return perRow(new ArrayType(element), (array, row, out) -> {
            for (int e = array.endAt(row) - 1; e >= array.startAt(row); e--) {
                out.appendFrom(array.elements(), e);
            }
        });
    }

    private static Resolved enumerate() {
        DataType type = new ArrayType(NumberType.UINT32);
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            long[] places = new long[array.elements().rowCount()];
            for (int row = 0; row < n; row++) {
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    places[e] = e - array.startAt(row) + 1L;
                }
            }
            return ColumnShapes.withElements(array, ColumnShapes.ofLongs(NumberType.UINT32, places, places.length));
        });
    }

    private static Resolved flatten(List<Argument> a) {
        Signatures.count("arrayFlatten", a, 1);
        DataType element = Signatures.element("arrayFlatten", a, 0);
        if (!(element instanceof ArrayType inner)) {
            return new Resolved(a.getFirst().type(), (columns, n) -> columns[0]);
        }
        Resolved once = perRow(inner, (array, row, out) -> {
            ArrayColumn arrays = (ArrayColumn) array.elements();
            for (int e = array.startAt(row); e < array.endAt(row); e++) {
                copy(arrays, arrays.startAt(e), arrays.endAt(e), out);
            }
        });
        if (!(inner.element() instanceof ArrayType)) {
            return once;
        }
        Resolved rest = flatten(List.of(new Argument(inner, null)));
        return new Resolved(rest.type(),
                (columns, n) -> rest.kernel()
                        .apply(new Column[] {once.kernel().apply(columns, n)},
                                n));
    }

    private static Resolved range(List<Argument> a) {
        DataType element = Supertype.of(a.stream().map(Argument::type).toList());
        ArrayType type = new ArrayType(element);
        return new Resolved(type, (columns, n) -> {
            LongInput first = Kernels.integers(columns, a, 0);
            LongInput second = a.size() > 1 ? Kernels.integers(columns, a, 1) : null;
            LongInput third = a.size() > 2 ? Kernels.integers(columns, a, 2) : null;
            int[] offsets = new int[n + 1];
            long total = 0;
            for (int row = 0; row < n; row++) {
                long from = second == null ? 0 : first.at(row);
                long end = second == null ? first.at(row) : second.at(row);
                long step = third == null ? 1 : third.at(row);
                if (step == 0) {
                    throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                            "A call to function range overflows, the 3rd argument step can't be less or equal to zero");
                }
                long count = rangeLength(from, end, step, TypeTraits.isSigned(element));
                if (count < 0 || count > MAX_RANGE - total) {
                    throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND, "A call to function range would produce "
                            + Long.toUnsignedString(total + count)
                            + " array elements, which is greater than the allowed maximum of " + MAX_RANGE);
                }
                total += count;
                offsets[row + 1] = (int) total;
            }
            long[] values = new long[Allowance.arrayLength(total, 8)];
            for (int row = 0; row < n; row++) {
                long v = second == null ? 0 : first.at(row);
                long step = third == null ? 1 : third.at(row);
                for (int at = offsets[row]; at < offsets[row + 1]; at++) {
                    values[at] = v;
                    v += step;
                }
            }
            return new ArrayColumn(offsets, 0, n, ColumnShapes.ofLongs(element, values, values.length));
        });
    }

    /** Unsigned, as the difference may be more than a long has. */
    private static long rangeLength(long from, long end, long step, boolean isSigned) {
        int order = isSigned ? Long.compare(from, end) : Long.compareUnsigned(from, end);
        if (step > 0 ? order >= 0 : order <= 0) {
            return 0;
        }
        return Long.divideUnsigned((step > 0 ? end - from : from - end) - 1, Math.abs(step)) + 1;
    }

    private static Resolved withConstant(List<Argument> a) {
        ArrayType type = new ArrayType(a.get(1).type());
        return new Resolved(type, (columns, n) -> {
            LongInput count = Kernels.integers(columns, a, 0);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                if (count.at(row) < 0 || count.at(row) > ArrayPartFunctions.MOST_ELEMENTS) {
                    throw new UserException(ErrorCode.TOO_LARGE_ARRAY_SIZE, "Array size " + count.at(row)
                            + " must be from 0 to " + ArrayPartFunctions.MOST_ELEMENTS);
                }
                ArrayPartFunctions.fill(out.elements(), columns[1], row, count.at(row));
                out.endRow();
            }
            return out.build();
        });
    }
}
