package io.millrace.database.table.insert;

import io.millrace.sql.table.QueryContext;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Gives {@code now()} one value for all views that process a Kafka block, however long and however often they run. A lost part is repaired
 * by reading the block's messages again and guessing that value, which works only if there was a single one.
 */
final class BlockTime {
    private static final ScopedValue<Instant> NOW = ScopedValue.newInstance();

    private BlockTime() {}

    static <R> R during(Instant now, Supplier<R> work) {
        return ScopedValue.where(NOW, now).call(work::get);
    }

    static QueryContext applyTo(QueryContext context) {
        return NOW.isBound() ? context.withNow(NOW.get()) : context;
    }
}
