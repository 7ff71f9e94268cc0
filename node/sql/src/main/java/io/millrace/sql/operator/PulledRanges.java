package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.List;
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
        List<Batch> batches = new ArrayList<>();
        long rowCount = 0;
        long sizeBytes = 0;
        while (!isAtEnd && rowCount < fullRows && sizeBytes < FULL_BYTES) {
            Batch batch = source.next();
            if (batch == null) {
                isAtEnd = true;
            } else {
                batches.add(batch);
                rowCount += batch.rowCount();
                sizeBytes += batch.sizeBytes();
            }
        }
        return batches.isEmpty() ? null : RowRange.of(batches);
    }

    @Override
    public void close() {
        source.close();
    }
}
