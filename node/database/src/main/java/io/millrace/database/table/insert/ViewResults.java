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
 * Counts what the views make of one block from Kafka against its consumer's memory. Used by one thread at a time: the
 * one that commits the block, or a pool thread that it waits for.
 */
final class ViewResults {
    /** A column that a view only passes on takes no more memory. */
    private final Set<Column> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final LongConsumer made;
    private long sizeBytes;

    /** @param made is told the bytes so far, and may refuse them */
    ViewResults(Block source, LongConsumer made) {
        this.made = made;
        counted.addAll(source.columns());
    }

    /**
     * Runs the views.
     *
     * @throws io.millrace.values.error.UserException MEMORY_LIMIT_EXCEEDED (241), also if the heap has no room for what a function makes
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

    /** Returns its argument. */
    InsertPlan.Routed count(InsertPlan.Routed rows) {
        sizeBytes += rows.block().columns().stream().filter(counted::add).mapToLong(Column::sizeBytes).sum();
        made.accept(sizeBytes);
        return rows;
    }
}
