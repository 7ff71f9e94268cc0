package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.table.QueryContext;
import org.jspecify.annotations.Nullable;

/** Ranges of the batches of an operator, which the query's thread pulls. */
final class PulledRanges implements RowRanges {
    private final Operator source;
    private final int fullRows;
    private boolean isAtEnd;

    /** Takes ownership of the operator. */
    PulledRanges(Operator source, QueryContext context) {
        this(source, FULL_ROWS, context);
    }

    PulledRanges(Operator source, int fullRows, QueryContext context) {
        this.fullRows = context.mayReadAhead() ? fullRows : 1;
        this.source = source;
    }

    @Override
    public @Nullable RowRange next() {
        return isAtEnd ? null : RowRange.pull(this::nextBatch, fullRows, FULL_BYTES);
    }

    private @Nullable Batch nextBatch() {
        Batch batch = source.next();
        isAtEnd = batch == null;
        return batch;
    }

    @Override
    public void close() {
        source.close();
    }
}
