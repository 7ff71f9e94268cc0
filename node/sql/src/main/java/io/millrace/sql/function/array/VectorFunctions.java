package io.millrace.sql.function.array;

import static io.millrace.sql.function.Takes.ARRAY;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Norms, distances and products of arrays or tuples of numbers. */
public final class VectorFunctions implements FunctionFamily {
    /** The elements of one row in one or two vectors. Without a second vector, y is 0. */
    private record Pairs(DoubleInput x, @Nullable DoubleInput y, int from, int end) {
        double fold(DoubleBinaryOperator term, DoubleBinaryOperator join) {
            double result = 0;
            for (int e = from; e < end; e++) {
                result = join.applyAsDouble(result, term.applyAsDouble(x.at(e), y == null ? 0 : y.at(e)));
            }
            return result;
        }

        double sum(DoubleBinaryOperator term) {
            return fold(term, Double::sum);
        }
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        metric(r, "L1", p -> p.sum((x, y) -> Math.abs(x - y)));
        metric(r, "L2", p -> Math.sqrt(p.sum((x, y) -> (x - y) * (x - y))));
        metric(r, "L2Squared", p -> p.sum((x, y) -> (x - y) * (x - y)));
        metric(r, "Linf", p -> p.fold((x, y) -> Math.abs(x - y), Math::max));
        add(r, "cosineDistance", 2, (a, c) -> real("cosineDistance", a,
                p -> 1 - p.sum((x, y) -> x * y) / Math.sqrt(p.sum((x, y) -> x * x) * p.sum((x, y) -> y * y))));
        for (String name : List.of("dotProduct", "arrayDotProduct")) {
            add(r, name, 2, (a, c) -> product(name, a));
        }
    }

    private static void metric(FunctionRegistry.Registration r, String prefix, ToDoubleFunction<Pairs> formula) {
        add(r, prefix + "Norm", 1, (a, c) -> real(prefix + "Norm", a, formula));
        add(r, prefix + "Distance", 2, (a, c) -> real(prefix + "Distance", a, formula));
    }

    private static void add(FunctionRegistry.Registration r, String name, int count, ScalarFunction ofArrays) {
        Predicate<DataType> vector = type -> (type instanceof ArrayType || type instanceof TupleType)
                && type.innerTypes().stream().allMatch(NumberRules::isNumber);
        ScalarFunction ofTuples = Composition
                .of(f -> f.call(name, f.argumentsFrom(0).stream().map(term -> asArray(f, term)).toList()));
        r.add(name, new Takes(List.of(vector), count, count),
                (a, c) -> (a.stream().map(Argument::type).allMatch(ARRAY) ? ofArrays : ofTuples).resolve(a, c),
                Trait.MAY_THROW);
    }

    private static Composition.Term asArray(Composition f, Composition.Term term) {
        return term.described().type() instanceof TupleType tuple
                ? f.array(IntStream.rangeClosed(1, tuple.elements().size())
                        .mapToObj(i -> f.call("tupleElement", term, f.integer(i)))
                        .toList())
                : term;
    }

    private static List<NumberType> elements(List<Argument> a) {
        return a.stream()
                .map(x -> Objects.requireNonNull(NumberRules.number(x.type().innerTypes().getFirst())))
                .toList();
    }

    private static List<ArrayColumn> aligned(String name, Column[] columns, int n) {
        List<ArrayColumn> arrays = Stream.of(columns).map(ColumnShapes::compact).toList();
        for (int row = 0; row < n; row++) {
            if (arrays.getFirst().lengthAt(row) != arrays.getLast().lengthAt(row)) {
                throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                        "The arguments of function " + name + " have different sizes: "
                                + arrays.getFirst().lengthAt(row) + " and " + arrays.getLast().lengthAt(row));
            }
        }
        return arrays;
    }

    private static Resolved real(String name, List<Argument> a, ToDoubleFunction<Pairs> formula) {
        List<NumberType> types = elements(a);
        NumberType type = types.contains(NumberType.FLOAT32)
                && types.stream().allMatch(t -> t == NumberType.FLOAT32 || t.widthBytes() <= 2) ? NumberType.FLOAT32
                        : NumberType.FLOAT64;
        return new Resolved(type, (columns, n) -> {
            List<ArrayColumn> arrays = aligned(name, columns, n);
            ArrayColumn first = arrays.getFirst();
            DoubleInput x = DoubleInput.of(first.elements(), types.getFirst());
            DoubleInput y = a.size() == 1 ? null : DoubleInput.of(arrays.getLast().elements(), types.getLast());
            return Kernels.doubles(type, n,
                    row -> formula.applyAsDouble(new Pairs(x, y, first.startAt(row), first.endAt(row))));
        });
    }

    private static Resolved product(String name, List<Argument> a) {
        List<NumberType> types = elements(a);
        NumberType type = NumberRules.sum(types.getFirst(), types.getLast());
        if (type.isFloating()) {
            return real(name, a, p -> p.sum((x, y) -> x * y));
        }
        return new Resolved(type, (columns, n) -> {
            List<ArrayColumn> arrays = aligned(name, columns, n);
            LongInput x = LongInput.of(arrays.getFirst().elements(), types.getFirst());
            LongInput y = LongInput.of(arrays.getLast().elements(), types.getLast());
            return Kernels.longs(type, n, row -> {
                long sum = 0;
                for (int e = arrays.getFirst().startAt(row); e < arrays.getFirst().endAt(row); e++) {
                    sum += x.at(e) * y.at(e);
                }
                return sum;
            });
        });
    }
}
