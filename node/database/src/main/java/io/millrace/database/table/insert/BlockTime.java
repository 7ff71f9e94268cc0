package io.millrace.database.table.insert;

import io.millrace.sql.table.QueryContext;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Fixes the value of {@code now()} for all views and all pieces of one Kafka block, however long they run. The repair of a lost part
 * replays the block and has to guess that value, which works only if there was a single one.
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
