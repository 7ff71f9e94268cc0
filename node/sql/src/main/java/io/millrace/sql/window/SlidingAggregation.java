package io.millrace.sql.window;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.SlidingState;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import java.util.Optional;

/** Moves a {@link SlidingState} through the frames. Every row enters once and leaves once. */
final class SlidingAggregation {
    private static final int ROWS_PER_CHECK = 4096;

    private SlidingAggregation() {}

    /**
     * Empty if the function has no such state.
     *
     * @param isNullable whether a frame without values gives NULL
     */
    static Optional<Column> compute(AggregateFunction withoutNulls, boolean isNullable, WindowRows rows) {
        if (!(withoutNulls.newAccumulator() instanceof SlidingState.Source source)) {
            return Optional.empty();
        }
        return source
                .slideOver(rows.arguments().stream().map(ColumnShapes::withoutNulls).toArray(Column[]::new),
                        rows.rowCount())
                .map(state -> slide(state, isNullable, rows));
    }

    private static Column slide(SlidingState state, boolean isNullable, WindowRows rows) {
        Column[] arguments = rows.arguments().toArray(Column[]::new);
        byte[] isEmpty = new byte[rows.rowCount()];
        int start = 0;
        int end = 0;
        int count = 0;
        for (int row = 0; row < rows.rowCount(); row++) {
            while (end < rows.frames().end(row)) {
                count += count(state, arguments, end++, 1);
            }
            while (start < rows.frames().start(row)) {
                count += count(state, arguments, start++, -1);
            }
            state.emit();
            isEmpty[row] = (byte) (count == 0 ? 1 : 0);
            if (row % ROWS_PER_CHECK == 0) {
                rows.allowance().checkRunning();
            }
        }
        return isNullable ? ColumnShapes.withMask(state.results(), isEmpty) : state.results();
    }

    /** Returns the change, or 0 for a row with a NULL, which does not count. */
    private static int count(SlidingState state, Column[] arguments, int row, int change) {
        for (Column argument : arguments) {
            if (argument.isNull(row)) {
                return 0;
            }
        }
        state.count(row, change);
        return change;
    }
}
