package io.millrace.sql.group;

import io.millrace.sql.table.Workers;
import java.util.function.Supplier;

/** Work without side effects. */
record RepeatableTask<T>(Supplier<T> work, long inputBytes) implements Workers.PureTask<T> {
    @Override
    public T get() {
        return work.get();
    }
}
