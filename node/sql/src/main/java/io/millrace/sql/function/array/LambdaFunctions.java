package io.millrace.sql.function.array;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;

/** Functions over arrays with a lambda: arrayMap, arrayFilter, arrayMin, arraySort and the like. */
public final class LambdaFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.addHigherOrder("arrayMap", new Mapping());
        HigherOrderFunction filter = new OverCondition(ArrayType::new, (array, truths, _) -> filter(array, truths),
                false);
        r.addHigherOrder("arrayFilter", filter);
        HigherOrderFunction exists = counted(r, "arrayExists", NumberType.UINT8,
                (truths, from, end) -> any(truths, from, end) ? 1 : 0);
        HigherOrderFunction all = counted(r, "arrayAll", NumberType.UINT8,
                (truths, from, end) -> count(truths, from, end) == end - from ? 1 : 0);
        counted(r, "arrayCount", NumberType.UINT32, LambdaFunctions::count);
        counted(r, "arrayFirstIndex", NumberType.UINT32, (truths, from, end) -> first(truths, from, end) - from + 1L);
        counted(r, "arrayLastIndex", NumberType.UINT32, (truths, from, end) -> last(truths, from, end) - from + 1L);
        r.addHigherOrder("arrayFirst", picking(true, false));
        r.addHigherOrder("arrayFirstOrNull", picking(true, true));
        r.addHigherOrder("arrayLast", picking(false, false));
        r.addHigherOrder("arrayLastOrNull", picking(false, true));
        r.addHigherOrder("arrayMin", new Extreme(-1));
        r.addHigherOrder("arrayMax", new Extreme(1));
        r.addHigherOrder("arraySort", new Sorting(1));
        r.addHigherOrder("arrayReverseSort", new Sorting(-1));
        r.addHigherOrder("mapApply", new OverMaps(new Mapping(), true, false));
        r.addHigherOrder("mapFilter", new OverMaps(filter, true, false));
        r.addHigherOrder("mapExists", new OverMaps(exists, false, false));
        r.addHigherOrder("mapAll", new OverMaps(all, false, false));
        r.addHigherOrder("mapSort", new OverMaps(new Sorting(1), false, false));
        r.addHigherOrder("mapReverseSort", new OverMaps(new Sorting(-1), false, false));
        // The order after the limit is not defined, so sorting everything is right for any limit.
        r.addHigherOrder("arrayPartialSort", new Sorting(1, true));
        r.addHigherOrder("arrayPartialReverseSort", new Sorting(-1, true));
        r.addHigherOrder("mapPartialSort", new OverMaps(new Sorting(1), false, true));
        r.addHigherOrder("mapPartialReverseSort", new OverMaps(new Sorting(-1), false, true));
    }

    private interface OverTruths {
        long apply(byte[] truths, int from, int end);
    }

    private static long count(byte[] truths, int from, int end) {
        long n = 0;
        for (int i = from; i < end; i++) {
            n += truths[i] == 1 ? 1 : 0;
        }
        return n;
    }

    public static boolean any(byte[] truths, int from, int end) {
        return first(truths, from, end) >= from;
    }

    /** The place, or one before {@code from}. */
    private static int first(byte[] truths, int from, int end) {
        for (int i = from; i < end; i++) {
            if (truths[i] == 1) {
                return i;
            }
        }
        return from - 1;
    }

    private static int last(byte[] truths, int from, int end) {
        for (int i = end - 1; i >= from; i--) {
            if (truths[i] == 1) {
                return i;
            }
        }
        return from - 1;
    }

    private static HigherOrderFunction counted(FunctionRegistry.Registration r, String name, DataType type,
            OverTruths rule) {
        OverCondition.Body body = (array, truths, _) -> Kernels.longs(type, array.rowCount(),
                row -> rule.apply(truths, array.startAt(row), array.endAt(row)));
        HigherOrderFunction function = new OverCondition(_ -> type, body, false);
        r.addHigherOrder(name, function);
        return function;
    }

    private record Mapping() implements HigherOrderFunction {
        @Override
        public DataType resultType(String name, DataType lambdaType, DataType elementType) {
            return new ArrayType(lambdaType);
        }

        @Override
        public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
            return ColumnShapes.withElements(array, results);
        }
    }

    /** The elements of a compact column whose byte in {@code truths} is 1. */
    public static ArrayColumn filter(ArrayColumn array, byte[] truths) {
        int[] offsets = new int[array.rowCount() + 1];
        int[] kept = new int[truths.length];
        int n = 0;
        for (int row = 0; row < array.rowCount(); row++) {
            for (int e = array.startAt(row); e < array.endAt(row); e++) {
                // Branch-free, as conditions are often hard to predict. Only a true value has its lowest bit set.
                kept[n] = e;
                n += truths[e] & 1;
            }
            offsets[row + 1] = n;
        }
        return new ArrayColumn(offsets, 0, array.rowCount(), array.elements().gather(kept, n));
    }

    private static HigherOrderFunction picking(boolean fromStart, boolean orNull) {
        OverCondition.Body body = (array, truths, type) -> {
            ColumnBuilder out = type.newBuilder(array.rowCount());
            for (int row = 0; row < array.rowCount(); row++) {
                int from = array.startAt(row);
                int at = fromStart ? first(truths, from, array.endAt(row)) : last(truths, from, array.endAt(row));
                if (at < from) {
                    out.appendDefault();
                } else {
                    out.appendFrom(array.elements(), at);
                }
            }
            return out.build();
        };
        return new OverCondition(element -> orNull ? TypeTraits.asNullable(element) : element, body, false);
    }

    /** NULL and NaN count only where there is nothing else. */
    private record Extreme(int sign) implements HigherOrderFunction {
        @Override
        public DataType resultType(String name, DataType lambdaType, DataType elementType) {
            if (NothingType.isNothing(lambdaType) && !lambdaType.isNullable()) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        name + " cannot be performed on an array without a type of elements");
            }
            SchemalessType.refuseIn(lambdaType, name, ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT);
            return lambdaType;
        }

        @Override
        public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
            RowComparator order = RowComparator.of(lambdaType, results, results);
            Column plain = ColumnShapes.withoutNulls(results);
            ColumnBuilder out = lambdaType.newBuilder(array.rowCount());
            for (int row = 0; row < array.rowCount(); row++) {
                int best = -1;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    boolean counts = !results.isNull(e) && !isNaN(plain, e);
                    boolean replaces = best < 0 || counts && (results.isNull(best) || isNaN(plain, best)
                            || order.compare(e, best) * sign > 0);
                    best = replaces ? e : best;
                }
                if (best < 0) {
                    out.appendDefault();
                } else {
                    out.appendFrom(results, best);
                }
            }
            return out.build();
        }

        private static boolean isNaN(Column values, int row) {
            return values instanceof DoubleColumn d && Double.isNaN(d.valueAt(row))
                    || values instanceof FloatColumn f && Float.isNaN(f.valueAt(row));
        }
    }

    private record Sorting(int sign, boolean takesLimit) implements HigherOrderFunction {
        Sorting(int sign) {
            this(sign, false);
        }

        @Override
        public DataType resultType(String name, DataType lambdaType, DataType elementType) {
            SchemalessType.refuseIn(lambdaType, name, ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT);
            return new ArrayType(elementType);
        }

        @Override
        public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
            RowComparator order = RowComparator.of(lambdaType, results, results);
            RowComparator directed = sign > 0 ? order : (a, b) -> {
                boolean leftNull = results.isNull(a);
                boolean rightNull = results.isNull(b);
                // NULLs are last in either direction.
                return leftNull || rightNull ? Boolean.compare(leftNull, rightNull) : -order.compare(a, b);
            };
            int[] rows = RowSort.sortEach(array, directed);
            return ColumnShapes.withElements(array, array.elements().gather(rows, rows.length));
        }
    }
}
