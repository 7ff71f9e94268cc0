package io.millrace.sql.function.array;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.ARRAY;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Chooses elements of arrays: by what other arrays hold, by position, or at random. */
public final class ArrayChoiceFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("arrayUnion", (a, c) -> union(new CommonArrays("arrayUnion", a, c), true));
        r.add("arraySymmetricDifference", (a, c) -> union(new CommonArrays("arraySymmetricDifference", a, c), false));
        r.add("arrayExcept", takes(ARRAY, ARRAY), ArrayChoiceFunctions::except);
        r.add("arrayRemove", takes(ARRAY, ANYTHING),
                Composition.of(f -> f.call("arrayExcept", f.argument(0), f.call("array", f.argument(1)))),
                Trait.HANDLES_NULLS);
        r.add("arrayJaccardIndex", takes(ARRAY, ARRAY), Composition.of(f -> {
            Composition.Term shared = f.call("length", f.call("arrayIntersect", f.argumentsFrom(0)));
            return f.call("divide", shared, f.call("minus",
                    f.call("plus", f.call("length", f.argument(0)), f.call("length", f.argument(1))), shared));
        }));
        r.add("hasSubstr", takes(ARRAY, ARRAY), (a, c) -> hasRun(new CommonArrays("hasSubstr", a, c)));
        r.add("arrayEnumerateDense", takes(ARRAY), (a, c) -> dense(new CommonArrays("arrayEnumerateDense", a, c)));
        r.add("arrayShingles", takes(ARRAY, INTEGER), (a, c) -> shingles(a), Trait.MAY_THROW);
        r.add("arrayZipUnaligned", takes(ARRAY).orMore(), (a, c) -> zip(a));
        r.add("arrayShuffle", takes(ARRAY), (a, c) -> sample(a, Integer.MAX_VALUE), Trait.VOLATILE);
        r.add("arrayRandomSample", takes(ARRAY, INTEGER.and(type -> !TypeTraits.isSigned(type))), (a, c) -> {
            long count = Signatures.constantInteger("arrayRandomSample", a, 1);
            return sample(a, count < 0 ? Long.MAX_VALUE : count);
        }, Trait.VOLATILE);
    }

    /** Arrays with a number for each element. Equal elements have the same number, which is below {@code valueCount}. */
    private record Numbered(ArrayColumn[] arrays, int[][] numbers, int valueCount) {
        static Numbered of(CommonArrays common, Column[] columns) {
            ArrayColumn[] arrays = common.convert(columns);
            KeyIndex index = new KeyIndex(List.of(common.type().element()));
            int[][] numbers = new int[arrays.length][];
            Arrays.setAll(numbers,
                    i -> index.add(new Column[] {arrays[i].elements()}, arrays[i].elements().rowCount()));
            return new Numbered(arrays, numbers, index.size());
        }

        void forEach(int array, int row, Visitor visitor) {
            for (int e = arrays[array].startAt(row); e < arrays[array].endAt(row); e++) {
                visitor.visit(e, numbers[array][e]);
            }
        }
    }

    private interface Visitor {
        void visit(int element, int number);
    }

    private static Resolved union(CommonArrays common, boolean keepsShared) {
        return new Resolved(common.type(), (columns, n) -> {
            Numbered all = Numbered.of(common, columns);
            // 0 for a value that the row lacks; else 1 + the number of arrays, from the first on, that all have it.
            int[] marks = new int[all.valueCount()];
            return Kernels.arrays(common.type().element(), n, (row, out) -> {
                for (int i = 0; i < columns.length; i++) {
                    int before = i + 1;
                    all.forEach(i, row, (e, number) -> {
                        int mark = Math.max(1, marks[number]);
                        marks[number] = mark == before ? mark + 1 : mark;
                    });
                }
                for (int i = 0; i < columns.length; i++) {
                    Column elements = all.arrays()[i].elements();
                    all.forEach(i, row, (e, number) -> {
                        if (marks[number] > 0 && (keepsShared || marks[number] <= columns.length)) {
                            out.appendFrom(elements, e);
                        }
                        marks[number] = 0;
                    });
                }
            });
        });
    }

    private static Resolved except(List<Argument> a, FunctionContext c) {
        CommonArrays common = new CommonArrays("arrayExcept", a, c);
        return new Resolved(a.getFirst().type(), (columns, n) -> {
            Numbered all = Numbered.of(common, columns);
            int[] marks = new int[all.valueCount()];
            byte[] kept = new byte[all.numbers()[0].length];
            for (int row = 0; row < n; row++) {
                int mark = row + 1;
                all.forEach(1, row, (e, number) -> marks[number] = mark);
                all.forEach(0, row, (e, number) -> kept[e] = (byte) (marks[number] == mark ? 0 : 1));
            }
            return LambdaFunctions.filter(ColumnShapes.compact(columns[0]), kept);
        });
    }

    private static Resolved hasRun(CommonArrays common) {
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            Numbered all = Numbered.of(common, columns);
            ArrayColumn whole = all.arrays()[0];
            ArrayColumn part = all.arrays()[1];
            return Kernels.longs(Kernels.UINT8, n, row -> {
                for (int e = whole.startAt(row); e + part.lengthAt(row) <= whole.endAt(row); e++) {
                    if (e % 1024 == 0) {
                        Allowance.checkCurrent();
                    }
                    if (Arrays.equals(all.numbers()[0], e, e + part.lengthAt(row), all.numbers()[1], part.startAt(row),
                            part.endAt(row))) {
                        return 1;
                    }
                }
                return 0;
            });
        });
    }

    private static Resolved dense(CommonArrays common) {
        return new Resolved(new ArrayType(NumberType.UINT32), (columns, n) -> {
            Numbered all = Numbered.of(common, columns);
            int[] ranks = new int[all.valueCount()];
            return Kernels.arrays(NumberType.UINT32, n, (row, out) -> {
                int count = 0;
                for (int e = all.arrays()[0].startAt(row); e < all.arrays()[0].endAt(row); e++) {
                    int number = all.numbers()[0][e];
                    if (ranks[number] == 0) {
                        ranks[number] = ++count;
                    }
                    Append.bits(out, ranks[number]);
                }
                all.forEach(0, row, (e, number) -> ranks[number] = 0);
            });
        });
    }

    private static Resolved shingles(List<Argument> a) {
        return new Resolved(new ArrayType(a.getFirst().type()), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            LongInput lengths = Kernels.integers(columns, a, 1);
            return Kernels.arrays(a.getFirst().type(), n, (row, out) -> {
                if (lengths.at(row) < 1 || lengths.at(row) > array.lengthAt(row)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The length in function arrayShingles must be 1 to " + array.lengthAt(row) + ", not "
                                    + lengths.at(row));
                }
                int length = (int) lengths.at(row);
                ArrayColumnBuilder shingle = (ArrayColumnBuilder) out;
                for (int from = array.startAt(row); from + length <= array.endAt(row); from++) {
                    for (int e = from; e < from + length; e++) {
                        shingle.elements().appendFrom(array.elements(), e);
                    }
                    shingle.endRow();
                }
            });
        });
    }

    private static Resolved zip(List<Argument> a) {
        TupleType entry = new TupleType(
                a.stream().map(x -> TypeTraits.asNullable(x.type().innerTypes().getFirst())).toList());
        return new Resolved(new ArrayType(entry), (columns, n) -> {
            List<ArrayColumn> arrays = Stream.of(columns).map(ColumnShapes::compact).toList();
            return Kernels.arrays(entry, n, (row, out) -> {
                TupleColumnBuilder tuple = (TupleColumnBuilder) out;
                int longest = arrays.stream().mapToInt(array -> array.lengthAt(row)).max().orElseThrow();
                for (int e = 0; e < longest; e++) {
                    for (int i = 0; i < arrays.size(); i++) {
                        ArrayColumn array = arrays.get(i);
                        if (e < array.lengthAt(row)) {
                            tuple.elements().get(i).appendFrom(array.elements(), array.startAt(row) + e);
                        } else {
                            tuple.elements().get(i).appendDefault();
                        }
                    }
                    tuple.endRow();
                }
            });
        });
    }

    private static Resolved sample(List<Argument> a, long most) {
        return new Resolved(a.getFirst().type(), (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            int[] left = ColumnShapes.sequence(array.elements().rowCount());
            return Kernels.arrays(a.getFirst().type().innerTypes().getFirst(), n, (row, out) -> {
                for (int e = array.startAt(row); e < array.endAt(row) && e - array.startAt(row) < most; e++) {
                    int drawn = ThreadLocalRandom.current().nextInt(e, array.endAt(row));
                    out.appendFrom(array.elements(), left[drawn]);
                    left[drawn] = left[e];
                }
            });
        });
    }
}
