package io.millrace.sql.function.bitmap;

import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Functions that make and read the states of {@code groupBitmap}. Where they compare values, they take their bits without sign. */
public final class BitmapFunctions implements FunctionFamily {
    private static final Predicate<DataType> BITMAP = BitmapFunctions::isBitmap;
    private static final Predicate<DataType> UNSIGNED = Takes.INTEGER.and(type -> !TypeTraits.isSigned(type));

    /** A number from the sizes of two bitmaps and of what both have. */
    private interface OfSizes {
        long apply(long first, long second, long common);
    }

    /** Some members, chosen by two numbers without sign. */
    private interface Subset {
        Bitmap of(BitmapType type, Bitmap all, long first, long second);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("bitmapBuild", takes(arrayOf(Takes.INTEGER)),
                (a, _) -> build(a));
        r.add("bitmapToArray", takes(BITMAP), (a, _) -> toArray(typeOf(a)));
        r.add("bitmapContains", takes(BITMAP, Takes.INTEGER), (a, _) -> contains(a));
        r.add("bitmapTransform", takes(BITMAP, arrayOf(UNSIGNED), arrayOf(UNSIGNED)), (a, _) -> transform(a),
                Trait.MAY_THROW);
        number(r, "bitmapCardinality", (_, bitmap) -> bitmap.size());
        number(r, "bitmapMax", (type, bitmap) -> bitmap.size() == 0 ? 0 : bitmap.greatest() & type.allBits());
        number(r, "bitmapMin", (type, bitmap) -> bitmap.size() > 0 ? bitmap.least() & type.allBits()
                : type.allBits() | 0xFFFF_FFFFL);
        operation(r, "bitmapAnd", Bitmap::and, (_, _, common) -> common);
        operation(r, "bitmapOr", Bitmap::or, (first, second, common) -> first + second - common);
        operation(r, "bitmapXor", Bitmap::xor, (first, second, common) -> first + second - 2 * common);
        operation(r, "bitmapAndnot", Bitmap::andNot, (first, _, common) -> first - common);
        ofSizes(r, "bitmapHasAny", NumberType.UINT8, (_, _, common) -> common > 0 ? 1 : 0);
        ofSizes(r, "bitmapHasAll", NumberType.UINT8, (_, second, common) -> common == second ? 1 : 0);
        subset(r, "bitmapSubsetInRange",
                (type, all, start, end) -> end == 0 ? new Bitmap() : between(type, all, start, end - 1));
        subset(r, "bitmapSubsetLimit", (type, all, start, limit) -> least(between(type, all, start, -1), count(limit)));
        subset(r, "subBitmap", (_, all, offset, limit) -> all.part(count(offset), count(limit)));
    }

    private static boolean isBitmap(DataType type) {
        return BitmapType.ofState(type).isPresent();
    }

    /** Not {@code []}, which has no type of integers. */
    private static Predicate<DataType> arrayOf(Predicate<DataType> element) {
        return type -> type instanceof ArrayType array && element.test(array.element());
    }

    private static BitmapType typeOf(List<Argument> a) {
        return BitmapType.ofState(a.getFirst().type()).orElseThrow();
    }

    /** The bitmap of each row, which the caller must not change. A constant is read once. */
    private static IntFunction<Bitmap> bitmaps(BitmapType type, Column states) {
        StringInput rows = StringInput.of(states);
        if (rows.isConstant()) {
            Bitmap same = type.read(rows, 0);
            return _ -> same;
        }
        return row -> {
            Allowance.checkCurrent();
            return type.read(rows, row);
        };
    }

    private static Column states(BitmapType type, int rowCount, IntFunction<Bitmap> result) {
        return Kernels.strings(rowCount, (row, out) -> type.write(result.apply(row), out));
    }

    /** The numbers in each row of an array. */
    private static IntFunction<LongStream> numbers(Column arrays, Argument argument) {
        ArrayColumn rows = (ArrayColumn) Columns.full(arrays);
        LongInput elements = LongInput.of(rows.elements(), ((ArrayType) argument.type()).element());
        return row -> IntStream.range(rows.startAt(row), rows.endAt(row)).mapToLong(elements::at);
    }

    private static Resolved build(List<Argument> a) {
        BitmapType type = new BitmapType(((ArrayType) a.getFirst().type()).element());
        return new Resolved(
                DataTypes.parse("AggregateFunction(" + BitmapType.FUNCTION + ", " + type.values().text() + ")"),
                (columns, rowCount) -> {
                    IntFunction<LongStream> values = numbers(columns[0], a.getFirst());
                    return states(type, rowCount, row -> Bitmap.of(values.apply(row).map(type::member)));
                });
    }

    private static Resolved toArray(BitmapType type) {
        return new Resolved(new ArrayType(type.values()), (columns, rowCount) -> {
            IntFunction<Bitmap> bitmaps = bitmaps(type, columns[0]);
            return Kernels.arrays(type.values(), rowCount, (row, out) -> {
                Bitmap bitmap = bitmaps.apply(row);
                // A few bytes of runs can stand for billions of values.
                var _ = Allowance.arrayLength(bitmap.size(), type.widthBytes());
                bitmap.members().forEachOrdered(member -> Append.bits(out, member));
            });
        });
    }

    private static Resolved contains(List<Argument> a) {
        BitmapType type = typeOf(a);
        boolean isSigned = TypeTraits.isSigned(a.get(1).type());
        long leastValue = TypeTraits.isSigned(type.values()) ? ~(type.allBits() >>> 1) : 0;
        return new Resolved(NumberType.UINT8, (columns, rowCount) -> {
            IntFunction<Bitmap> bitmaps = bitmaps(type, columns[0]);
            LongInput values = Kernels.integers(columns, a, 1);
            return Kernels.longs(NumberType.UINT8, rowCount, row -> {
                long value = values.at(row);
                boolean fits = isSigned && value < 0 ? value >= leastValue : type.hasBitsOf(value);
                return fits && bitmaps.apply(row).contains(type.member(value)) ? 1 : 0;
            });
        });
    }

    /** One replacement after the other, so a later one sees the result of an earlier one. */
    private static Resolved transform(List<Argument> a) {
        BitmapType type = typeOf(a);
        return new Resolved(a.getFirst().type(), (columns, rowCount) -> {
            IntFunction<Bitmap> bitmaps = bitmaps(type, columns[0]);
            IntFunction<LongStream> olds = numbers(columns[1], a.get(1));
            IntFunction<LongStream> news = numbers(columns[2], a.get(2));
            return states(type, rowCount, row -> {
                long[] from = olds.apply(row).toArray();
                long[] to = news.apply(row).toArray();
                if (from.length != to.length) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "The arrays of bitmapTransform must have the same length, but have "
                                    + from.length + " and " + to.length + " elements");
                }
                Bitmap bitmap = bitmaps.apply(row).copy();
                bitmap.sort();
                for (int i = 0; i < from.length; i++) {
                    if (type.hasBitsOf(from[i]) && bitmap.remove(type.member(from[i]))) {
                        bitmap.add(type.member(to[i]));
                    }
                }
                return bitmap;
            });
        });
    }

    private static void number(FunctionRegistry.Registration r, String name,
            ToLongBiFunction<BitmapType, Bitmap> number) {
        r.add(name, takes(BITMAP), (a, _) -> {
            BitmapType type = typeOf(a);
            return new Resolved(NumberType.UINT64, (columns, rowCount) -> {
                IntFunction<Bitmap> bitmaps = bitmaps(type, columns[0]);
                return Kernels.longs(NumberType.UINT64, rowCount, row -> number.applyAsLong(type, bitmaps.apply(row)));
            });
        });
    }

    /** The function, and the one that only counts its result. */
    private static void operation(FunctionRegistry.Registration r, String name, BiConsumer<Bitmap, Bitmap> operation,
            OfSizes size) {
        ofSizes(r, name + "Cardinality", NumberType.UINT64, size);
        r.add(name, takes(BITMAP, BITMAP), (a, _) -> {
            BitmapType type = commonType(name, a);
            return new Resolved(a.getFirst().type(), (columns, rowCount) -> {
                IntFunction<Bitmap> first = bitmaps(type, columns[0]);
                IntFunction<Bitmap> second = bitmaps(type, columns[1]);
                return states(type, rowCount, row -> {
                    Bitmap result = first.apply(row).copy();
                    operation.accept(result, second.apply(row));
                    return result;
                });
            });
        });
    }

    private static void ofSizes(FunctionRegistry.Registration r, String name, DataType result, OfSizes number) {
        r.add(name, takes(BITMAP, BITMAP), (a, _) -> {
            BitmapType type = commonType(name, a);
            return new Resolved(result, (columns, rowCount) -> {
                IntFunction<Bitmap> firsts = bitmaps(type, columns[0]);
                IntFunction<Bitmap> seconds = bitmaps(type, columns[1]);
                return Kernels.longs(result, rowCount, row -> {
                    Bitmap first = firsts.apply(row);
                    Bitmap second = seconds.apply(row);
                    return number.apply(first.size(), second.size(), first.commonCount(second));
                });
            });
        });
    }

    private static BitmapType commonType(String name, List<Argument> a) {
        BitmapType type = typeOf(a);
        if (!typeOf(a.reversed()).values().shape().equals(type.values().shape())) {
            throw Signatures.illegalPair(name, a);
        }
        return type;
    }

    private static void subset(FunctionRegistry.Registration r, String name, Subset subset) {
        r.add(name, takes(BITMAP, UNSIGNED, UNSIGNED), (a, _) -> {
            BitmapType type = typeOf(a);
            return new Resolved(a.getFirst().type(), (columns, rowCount) -> {
                IntFunction<Bitmap> bitmaps = bitmaps(type, columns[0]);
                LongInput first = Kernels.integers(columns, a, 1);
                LongInput second = Kernels.integers(columns, a, 2);
                return states(type, rowCount,
                        row -> subset.of(type, bitmaps.apply(row), first.at(row), second.at(row)));
            });
        });
    }

    private static Bitmap between(BitmapType type, Bitmap all, long first, long last) {
        return type.hasBitsOf(first)
                ? all.between(type.member(first), type.member(type.hasBitsOf(last) ? last : type.allBits()))
                : new Bitmap();
    }

    /** Takes ownership. */
    private static Bitmap least(Bitmap all, long count) {
        if (all.size() > count) {
            all.sort();
        }
        return all.part(0, count);
    }

    private static long count(long unsigned) {
        return unsigned < 0 ? Long.MAX_VALUE : unsigned;
    }
}
