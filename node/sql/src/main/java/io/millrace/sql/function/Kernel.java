package io.millrace.sql.function;

import io.millrace.values.column.Column;

/**
 * A resolved function over whole columns. Keeps nothing from call to call, so any thread may use it. The exceptions, such as
 * rowNumberInAllBlocks and correlated subqueries, stay on the query's own thread.
 */
@FunctionalInterface
public interface Kernel {
    /**
     * @param arguments of the types the function was resolved against, each of {@code rowCount} rows; constants may come as
     *        ConstColumn
     * @return {@code rowCount} rows of the result type
     */
    Column apply(Column[] arguments, int rowCount);
}
