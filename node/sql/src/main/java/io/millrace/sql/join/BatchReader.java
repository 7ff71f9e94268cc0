package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.table.Workers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The batches of ranges in their order, while later ones are computed ahead. Owned by the thread that runs the query. */
public final class BatchReader implements Workers.Results<Batch> {
    private final Workers.Results<List<Batch>> results;
    private final Deque<Batch> ready = new ArrayDeque<>();

    public BatchReader(Supplier<@Nullable RowRange> ranges, Workers workers) {
        results = workers.inOrder(() -> {
            RowRange range = ranges.get();
            return range == null ? null : Workers.PureTask.of(range.inputBytes(), range::toList);
        }, Batch::sizeOf);
    }

    @Override
    public @Nullable Batch next() {
        while (ready.isEmpty()) {
            List<Batch> more = results.next();
            if (more == null) {
                return null;
            }
            ready.addAll(more);
        }
        return ready.removeFirst();
    }

    @Override
    public void close() {
        results.close();
    }
}
