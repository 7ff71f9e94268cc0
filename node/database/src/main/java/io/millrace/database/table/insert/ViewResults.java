package io.millrace.database.table.insert;

import io.millrace.ingest.block.SourceBlock;
import io.millrace.sql.execution.CompiledView;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Counts what the views make of one block from Kafka against its consumer's memory. Owned by the thread that commits the block. */
final class ViewResults {
    /** A column that a view only passes on takes no more memory. */
    private final Set<Column> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final LongConsumer made;
    private long sizeBytes;

    ViewResults(SourceBlock source) {
        this.made = source.made();
        counted.addAll(source.block().columns());
    }

    /**
     * Runs the views.
     *
     * @throws io.millrace.values.error.UserException MEMORY_LIMIT_EXCEEDED (241), also if the heap has no room for what a function makes
     */
    <T> T during(Supplier<T> views) {
        try (Allowance heap = Allowance.unlimited()) {
            return heap.during(() -> CompiledView.watching(growing -> made.accept(sizeBytes + growing), views));
        }
    }

    /** Returns its argument. */
    InsertPlan.Routed count(InsertPlan.Routed rows) {
        sizeBytes += rows.block().columns().stream().filter(counted::add).mapToLong(Column::sizeBytes).sum();
        made.accept(sizeBytes);
        return rows;
    }
}
