package io.millrace.sql.function.tuple;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Arithmetic on tuples, element by element. The types and errors are those of the functions of numbers. */
public final class TupleArithmetic implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("tuplePlus", List.of("vectorSum"), (a, c) -> ofTuples("tuplePlus", "plus", a, c));
        r.add("tupleMinus", List.of("vectorDifference"), (a, c) -> ofTuples("tupleMinus", "minus", a, c));
        r.add("tupleNegate", TupleArithmetic::negate);
        r.add("tupleHammingDistance", (a, c) -> sumOf("tupleHammingDistance", "notEquals", a, c));
        r.overload("negate", TupleFunctions::areTuples, TupleArithmetic::negate);
        for (String operator : List.of("plus", "minus")) {
            r.overload(operator, a -> isPair(a, true, true), (a, c) -> ofTuples(operator, operator, a, c));
        }
        for (String operator : List.of("multiply", "divide", "modulo", "intDiv", "intDivOrZero")) {
            String name = "tuple" + Character.toUpperCase(operator.charAt(0)) + operator.substring(1);
            r.add(name, (a, c) -> ofTuples(name, operator, a, c), Trait.MAY_THROW);
            r.add(name + "ByNumber", (a, c) -> byNumber(name + "ByNumber", operator, a, 0, c), Trait.MAY_THROW);
            r.overload(operator, a -> isPair(a, true, false), (a, c) -> byNumber(operator, operator, a, 0, c));
        }
        r.overload("multiply", a -> isPair(a, false, true), (a, c) -> byNumber("multiply", "multiply", a, 1, c));
        // The product of two tuples is their dot product.
        r.overload("multiply", a -> isPair(a, true, true), (a, c) -> sumOf("multiply", "multiply", a, c));
    }

    private static boolean isPair(List<Argument> a, boolean isLeftTuple, boolean isRightTuple) {
        return a.size() == 2 && TupleFunctions.isTuple(a.get(0)) == isLeftTuple
                && TupleFunctions.isTuple(a.get(1)) == isRightTuple;
    }

    private static Resolved negate(List<Argument> a, FunctionContext c) {
        Signatures.count("tupleNegate", a, 1);
        return tuple(elements("tupleNegate", a, 0).stream().map(e -> call("negate", c, e)).toList());
    }

    private static Resolved ofTuples(String name, String operator, List<Argument> a, FunctionContext c) {
        Signatures.count(name, a, 2, Integer.MAX_VALUE);
        return tuple(pairwise(name, operator, a, c));
    }

    private static Resolved sumOf(String name, String operator, List<Argument> a, FunctionContext c) {
        Signatures.count(name, a, 2);
        return pairwise(name, operator, a, c).stream()
                .reduce((x, y) -> call("plus", c, x, y))
                .orElseGet(() -> Kernels.constantLong(NumberType.UINT8, 0));
    }

    private static Resolved byNumber(String name, String operator, List<Argument> a, int tupleIndex,
            FunctionContext c) {
        Signatures.count(name, a, 2);
        Resolved number = new Resolved(a.get(1 - tupleIndex).type(), (columns, n) -> columns[1 - tupleIndex]);
        return tuple(elements(name, a, tupleIndex).stream().map(e -> call(operator, c, e, number)).toList());
    }

    private static List<Resolved> pairwise(String name, String operator, List<Argument> a, FunctionContext c) {
        List<Resolved> results = new ArrayList<>(elements(name, a, 0));
        for (int index = 1; index < a.size(); index++) {
            List<Resolved> next = elements(name, a, index);
            if (next.size() != results.size()) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Function " + name
                        + " needs tuples of one size, got " + results.size() + " and " + next.size() + " elements");
            }
            for (int i = 0; i < next.size(); i++) {
                results.set(i, call(operator, c, results.get(i), next.get(i)));
            }
        }
        return results;
    }

    private static List<Resolved> elements(String name, List<Argument> a, int index) {
        List<DataType> types = TupleFunctions.tupleAt(name, a, index).elements();
        return IntStream.range(0, types.size())
                .mapToObj(i -> new Resolved(types.get(i), (columns, n) -> element(columns[index], i)))
                .toList();
    }

    private static Column element(Column tuples, int index) {
        return tuples instanceof ConstColumn c ? new ConstColumn(element(c.single(), index), c.rowCount())
                : ((TupleColumn) tuples).elements().get(index);
    }

    private static Resolved call(String operator, FunctionContext c, Resolved... operands) {
        Resolved function = FunctionBinder.bind(operator,
                Arrays.stream(operands).map(o -> new Argument(o.type(), null)).toList(), c);
        return new Resolved(function.type(), (columns, n) -> function.kernel()
                .apply(Arrays.stream(operands).map(o -> o.kernel().apply(columns, n)).toArray(Column[]::new), n));
    }

    private static Resolved tuple(List<Resolved> elements) {
        return new Resolved(new TupleType(elements.stream().map(Resolved::type).toList()),
                (columns, n) -> new TupleColumn(
                        elements.stream().map(e -> Columns.full(e.kernel().apply(columns, n))).toList(), n));
    }
}
