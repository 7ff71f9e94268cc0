package io.millrace.sql.group;

import io.millrace.sql.expression.Batch;
import java.util.function.Consumer;

/** One range of an input. Pure: any thread may go through it, and do so again. */
public interface Batches {
    void forEach(Consumer<Batch> action);
}
