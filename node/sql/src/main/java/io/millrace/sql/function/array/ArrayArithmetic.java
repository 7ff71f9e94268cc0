package io.millrace.sql.function.array;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.array.ArrayType;
import java.util.Arrays;
import java.util.List;

/** Arithmetic on arrays, element by element. The types and errors are those of the functions of numbers. */
public final class ArrayArithmetic implements FunctionFamily {

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (String operator : List.of("plus", "minus")) {
            r.overload(operator, a -> a.size() == 2 && arrayCount(a) == 2, (a, c) -> byElement(operator, a, c));
        }
        for (String operator : List.of("multiply", "divide", "modulo", "intDiv", "intDivOrZero")) {
            r.overload(operator, a -> a.size() == 2 && arrayCount(a) == 1, (a, c) -> byElement(operator, a, c));
        }
    }

    private static long arrayCount(List<Argument> a) {
        return a.stream().filter(each -> each.type() instanceof ArrayType).count();
    }

    /** An argument that is no array meets each element of the other. */
    private static Resolved byElement(String operator, List<Argument> a, FunctionContext c) {
        Resolved ofElements = FunctionBinder.bind(operator, a.stream()
                .map(each -> new Argument(each.type() instanceof ArrayType array ? array.element() : each.type(), null))
                .toList(), c);
        int first = a.getFirst().type() instanceof ArrayType ? 0 : 1;
        return new Resolved(new ArrayType(ofElements.type()), (columns, n) -> {
            ArrayColumn arrays = ColumnShapes.compact(columns[first]);
            Column[] elements = new Column[2];
            elements[first] = arrays.elements();
            elements[1 - first] = a.get(1 - first).type() instanceof ArrayType
                    ? elementsBeside(arrays, ColumnShapes.compact(columns[1 - first]), operator)
                    : repeatedBeside(arrays, columns[1 - first]);
            return ColumnShapes.withElements(arrays,
                    Columns.full(ofElements.kernel().apply(elements, arrays.elements().rowCount())));
        });
    }

    private static Column elementsBeside(ArrayColumn arrays, ArrayColumn others, String operator) {
        for (int row = 0; row < arrays.rowCount(); row++) {
            if (arrays.lengthAt(row) != others.lengthAt(row)) {
                throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                        "Function " + operator + " needs arrays of one size, got "
                                + arrays.lengthAt(row) + " and " + others.lengthAt(row) + " elements");
            }
        }
        return others.elements();
    }

    private static Column repeatedBeside(ArrayColumn arrays, Column values) {
        int[] rows = new int[arrays.elements().rowCount()];
        for (int row = 0; row < arrays.rowCount(); row++) {
            Arrays.fill(rows, arrays.startAt(row), arrays.endAt(row), row);
        }
        return values.gather(rows, rows.length);
    }
}
