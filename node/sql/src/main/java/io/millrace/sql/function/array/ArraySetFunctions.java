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
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** Arrays as sets: what is distinct in one, and what several have in common. */
public final class ArraySetFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS};
    /** An index of so many values stays in the processor's caches. */
    private static final int ELEMENTS_OF_AN_INDEX = 1 << 12;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("hasAll", (a, c) -> sets("hasAll", a, c, true), RAW);
        r.add("hasAny", (a, c) -> sets("hasAny", a, c, false), RAW);
        r.add("arrayDistinct", (a, c) -> distinct(a), RAW);
        r.add("arrayUniq", (a, c) -> uniq(a), RAW);
        r.add("arrayCompact", (a, c) -> compact(a), RAW);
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
            ArrayColumn y = ArrayFunctions.compactOrSingle(columns[1]);
            RowEquality equality = RowEquality.of(common, Columns.full(toLeft.apply(x.elements())),
                    Columns.full(toRight.apply(y
                            .elements())));
            return Kernels.longs(Kernels.UINT8, n, row -> {
                if (y.rowCount() < n && row % 64 == 0) {
                    Allowance.checkCurrent(); // no memory limit bounds the work on a constant
                }
                int rowOfY = Math.min(row, y.rowCount() - 1);
                for (int e = y.startAt(rowOfY); e < y.endAt(rowOfY); e++) {
                    boolean found = false;
                    for (int f = x.startAt(row); f < x.endAt(row) && !found; f++) {
                        found = equality.holds(f, e);
                    }
                    if (found != all) {
                        return found ? 1 : 0;
                    }
                }
                return all ? 1 : 0;
            });
        });
    }

    /** Drops the repetitions of a neighbour. */
    private static Resolved compact(List<Argument> a) {
        Signatures.count("arrayCompact", a, 1);
        DataType element = Signatures.element("arrayCompact", a, 0);
        return new Resolved(new ArrayType(element), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            RowEquality equality = RowEquality.of(element, array.elements(), array.elements());
            byte[] isKept = new byte[array.elements().rowCount()];
            for (int row = 0; row < n; row++) {
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    isKept[e] = (byte) (e == array.startAt(row) || !equality.holds(e - 1, e) ? 1 : 0);
                }
            }
            return LambdaFunctions.filter(array, isKept);
        });
    }

    /** NULLs are dropped. */
    private static Resolved distinct(List<Argument> a) {
        Signatures.count("arrayDistinct", a, 1);
        DataType element = Signatures.element("arrayDistinct", a, 0);
        return new Resolved(new ArrayType(TypeTraits.withoutNullable(element)), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            Column values = array.elements();
            int[] occurrences = occurrences(array, element);
            byte[] isKept = new byte[occurrences.length];
            for (int e = 0; e < isKept.length; e++) {
                isKept[e] = (byte) (occurrences[e] - 2 >>> 31);
            }
            for (int e = 0; element.isNullable() && e < isKept.length; e++) {
                isKept[e] = values.isNull(e) ? 0 : isKept[e];
            }
            return LambdaFunctions.filter(ColumnShapes.withElements(array, ColumnShapes.withoutNulls(values)), isKept);
        });
    }

    private static Resolved uniq(List<Argument> a) {
        Signatures.count("arrayUniq", a, 1);
        DataType element = Signatures.element("arrayUniq", a, 0);
        return new Resolved(NumberType.UINT32, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            int[] occurrences = occurrences(array, element);
            return Kernels.longs(NumberType.UINT32, n, row -> {
                long count = 0;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    count += occurrences[e] == 1 ? 1 : 0;
                }
                return count;
            });
        });
    }

    private static Resolved enumerateUniq(List<Argument> a) {
        Signatures.count("arrayEnumerateUniq", a, 1);
        DataType element = Signatures.element("arrayEnumerateUniq", a, 0);
        return new Resolved(new ArrayType(NumberType.UINT32), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            int[] occurrences = occurrences(array, element);
            return ColumnShapes.withElements(array, new IntColumn(occurrences, 0, occurrences.length));
        });
    }

    /**
     * For each element of a compact column, how often its value has occurred in its row, itself included. Many rows share one index,
     * since making one takes longer than looking up a short array.
     */
    private static int[] occurrences(ArrayColumn array, DataType element) {
        int[] occurrences = new int[Allowance.arrayLength(array.elements().rowCount(), Integer.BYTES)];
        for (int row = 0; row < array.rowCount();) {
            int from = array.startAt(row);
            int endRow = row + 1;
            while (endRow < array.rowCount() && array.endAt(endRow) - from <= ELEMENTS_OF_AN_INDEX) {
                endRow++;
            }
            Column values = array.elements().slice(from, array.endAt(endRow - 1));
            KeyIndex index = new KeyIndex(List.of(element));
            int[] numbers = index.add(new Column[] {values}, values.rowCount());
            int[] counts = new int[Allowance.arrayLength(index.size(), Integer.BYTES)];
            for (; row < endRow; row++) {
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    occurrences[e] = ++counts[numbers[e - from]];
                }
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    counts[numbers[e - from]] = 0;
                }
            }
        }
        return occurrences;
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
