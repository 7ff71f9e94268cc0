package io.millrace.sql.function;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;

/**
 * A function over arrays with a lambda as its first argument. The lambda is evaluated once over all elements of all rows; the
 * function only looks at its results.
 */
public interface HigherOrderFunction {

    /** The result type, from the lambda's type and the first array's element type. */
    DataType resultType(String name, DataType lambdaType, DataType elementType);

    /**
     * @param results the lambda's value per element, full, at the same places as the array's elements
     * @param array the first array, compact: its elements start at 0
     */
    Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType);

    /** Whether its arguments are maps. It gets them as arrays of (key, value) tuples. */
    default boolean takesMaps() {
        return false;
    }

    /** Whether a number stands before the arrays: how many elements the caller needs in order. */
    default boolean takesLimit() {
        return false;
    }

    /** Whether it cannot be called with arrays alone, whose first one would stand for the lambda's results. */
    default boolean needsLambda() {
        return false;
    }
}
