package io.millrace.database.table.insert;

import io.millrace.sql.table.QueryContext;
import java.time.Instant;
import java.util.function.Supplier;

/** One {@code now()} for all views and pieces of a Kafka block, however long they take. A rebuild can find only one value. */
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
