package io.millrace.database.table.insert;

import io.millrace.sql.execution.CompiledView;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.OversizeException;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Charges the rows that views produce from one Kafka block to the consumer's memory. Not thread-safe; used by the thread that commits the
 * block, or by a pool thread that it waits for.
 */
final class ViewResults {
    /**
     * The columns that are already charged, by identity. A column that a view only passes on takes no more memory, and is not charged
     * again.
     */
    private final Set<Column> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final LongConsumer made;
    private long sizeBytes;

    /**
     * Starts to count the results of the views that process {@code source}.
     *
     * @param made receives the total bytes produced so far, and throws if there is no memory for them
     */
    ViewResults(Block source, LongConsumer made) {
        this.made = made;
        counted.addAll(source.columns());
    }

    /**
     * Runs the views, and charges their results as they grow.
     *
     * @throws io.millrace.values.error.UserException MEMORY_LIMIT_EXCEEDED (241) if the results are too large, or if the heap has no room
     *     for what a function produces
     */
    <T> T during(Supplier<T> views) {
        try (Allowance heap = Allowance.unlimited()) {
            return heap.during(() -> CompiledView.watching(this::grow, views));
        }
    }

    private void grow(long resultBytes) {
        if (resultBytes > OversizeException.MAX_BYTES) {
            throw OversizeException.around(new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "A view makes "
                    + (resultBytes >> 20)
                    + " MiB, which is more than a third of the heap. To allow that, raise MILLRACE_HEAP"));
        }
        made.accept(sizeBytes + resultBytes);
    }

    /** Charges the memory of rows that a view has produced, and returns the same rows. */
    InsertPlan.Routed count(InsertPlan.Routed rows) {
        sizeBytes += rows.block().columns().stream().filter(counted::add).mapToLong(Column::sizeBytes).sum();
        made.accept(sizeBytes);
        return rows;
    }
}
