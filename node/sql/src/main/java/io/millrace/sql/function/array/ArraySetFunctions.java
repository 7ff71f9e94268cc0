package io.millrace.sql.function.array;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** Arrays as sets: what is distinct in one, and what several have in common. */
public final class ArraySetFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS};

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("hasAll", (a, c) -> sets("hasAll", a, c, true), RAW);
        r.add("hasAny", (a, c) -> sets("hasAny", a, c, false), RAW);
        r.add("arrayDistinct", (a, c) -> distinct(a, false), RAW);
        r.add("arrayUniq", (a, c) -> uniq(a), RAW);
        r.add("arrayCompact", (a, c) -> distinct(a, true), RAW);
        r.add("arrayEnumerateUniq", (a, c) -> enumerateUniq(a), RAW);
        r.add("arrayIntersect", (a, c) -> intersect(a, c), RAW);
    }

    /** A view. */
    private static Column elementsOf(ArrayColumn array, int row) {
        return array.elements().slice(array.startAt(row), array.endAt(row));
    }

    private static Resolved sets(String name, List<Argument> a, FunctionContext c, boolean all) {
        Signatures.count(name, a, 2);
        DataType left = Signatures.element(name, a, 0);
        DataType right = Signatures.element(name, a, 1);
        DataType common = Supertype.of(TypeTraits.withoutLowCardinality(left), TypeTraits.withoutLowCardinality(right));
        Conversion toLeft = Casts.of(left, common, c.serverZone());
        Conversion toRight = Casts.of(right, common, c.serverZone());
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            ArrayColumn x = ColumnShapes.compact(columns[0]);
            ArrayColumn y = ColumnShapes.compact(columns[1]);
            RowComparator order = RowComparator.of(common, Columns.full(toLeft.apply(x.elements())),
                    Columns.full(toRight.apply(y
                            .elements())));
            return Kernels.longs(Kernels.UINT8, n, row -> {
                for (int e = y.startAt(row); e < y.endAt(row); e++) {
                    boolean found = false;
                    for (int f = x.startAt(row); f < x.endAt(row) && !found; f++) {
                        found = order.compare(f, e) == 0;
                    }
                    if (found != all) {
                        return found ? 1 : 0;
                    }
                }
                return all ? 1 : 0;
            });
        });
    }

    /** NULLs are dropped by arrayDistinct; arrayCompact only drops repetitions of the neighbour. */
    private static Resolved distinct(List<Argument> a, boolean neighbours) {
        String name = neighbours ? "arrayCompact" : "arrayDistinct";
        Signatures.count(name, a, 1);
        DataType element = Signatures.element(name, a, 0);
        DataType plain = neighbours ? element : TypeTraits.withoutNullable(element);
        return ArrayFunctions.perRow(new ArrayType(plain), (array, row, out) -> {
            int length = array.lengthAt(row);
            Column values = elementsOf(array, row);
            if (neighbours) {
                RowComparator order = RowComparator.of(element, values, values);
                for (int e = 0; e < length; e++) {
                    if (e == 0 || order.compare(e - 1, e) != 0) {
                        out.appendFrom(values, e);
                    }
                }
                return;
            }
            int[] numbers = new KeyIndex(List.of(element)).add(new Column[] {values}, length);
            int next = 0;
            for (int e = 0; e < length; e++) {
                if (numbers[e] == next) {
                    next++;
                    if (!values.isNull(e)) {
                        out.appendFrom(ColumnShapes.withoutNulls(values), e);
                    }
                }
            }
        });
    }

    private static Resolved uniq(List<Argument> a) {
        Signatures.count("arrayUniq", a, 1);
        DataType element = Signatures.element("arrayUniq", a, 0);
        return new Resolved(NumberType.UINT32, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            return Kernels.longs(NumberType.UINT32, n, row -> {
                KeyIndex index = new KeyIndex(List.of(element));
                index.add(new Column[] {elementsOf(array, row)}, array.lengthAt(row));
                return index.size();
            });
        });
    }

    private static Resolved enumerateUniq(List<Argument> a) {
        Signatures.count("arrayEnumerateUniq", a, 1);
        DataType element = Signatures.element("arrayEnumerateUniq", a, 0);
        DataType type = new ArrayType(NumberType.UINT32);
        return new Resolved(type, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            long[] places = new long[array.elements().rowCount()];
            for (int row = 0; row < n; row++) {
                int length = array.lengthAt(row);
                int[] numbers = new KeyIndex(List.of(element)).add(new Column[] {elementsOf(array, row)}, length);
                int[] seen = new int[length];
                for (int e = 0; e < length; e++) {
                    places[array.startAt(row) + e] = ++seen[numbers[e]];
                }
            }
            return ColumnShapes.withElements(array, ColumnShapes.ofLongs(NumberType.UINT32, places, places.length));
        });
    }

    private static Resolved intersect(List<Argument> a, FunctionContext c) {
        CommonArrays common = new CommonArrays("arrayIntersect", a, c);
        ArrayType type = common.type();
        return new Resolved(type, (columns, n) -> {
            ArrayColumn[] arrays = common.convert(columns);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                KeyIndex index = new KeyIndex(List.of(type.element()));
                Column first = elementsOf(arrays[0], row);
                int[] numbers = index.add(new Column[] {first}, first.rowCount());
                int[] seenIn = new int[index.size()];
                for (int k = 1; k < arrays.length; k++) {
                    Column other = elementsOf(arrays[k], row);
                    for (int number : index.find(new Column[] {other}, other.rowCount())) {
                        if (number >= 0 && seenIn[number] == k - 1) {
                            seenIn[number] = k;
                        }
                    }
                }
                int next = 0;
                for (int e = 0; e < numbers.length; e++) {
                    if (numbers[e] == next) {
                        next++;
                        if (seenIn[numbers[e]] == arrays.length - 1) {
                            out.elements().appendFrom(first, e);
                        }
                    }
                }
                out.endRow();
            }
            return out.build();
        });
    }
}
