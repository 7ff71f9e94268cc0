package io.millrace.sql.expression;

import io.millrace.values.column.Column;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rows that expressions are evaluated over. A column may be read or computed only when it is asked for, and may be
 * {@linkplain Evaluator#evaluateCoded coded}.
 *
 * @param someRows makes only the given rows of a column, which ascend; null if that is no cheaper than making all
 */
public record SlotValues(int rowCount, Function<Bound.Slot, Column> columns,
        @Nullable BiFunction<Bound.Slot, int[], Column> someRows) {
    public SlotValues(int rowCount, Function<Bound.Slot, Column> columns) {
        this(rowCount, columns, null);
    }
}
