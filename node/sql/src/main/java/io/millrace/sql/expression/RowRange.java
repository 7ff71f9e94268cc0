package io.millrace.sql.expression;

import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive rows of an input, perhaps none. Pure: any thread may compute them, and do so again.
 *
 * @param inputBytes what it keeps in memory until then; 0 if the rows are still to be read
 * @param source makes one batch after the other, each with at least one row
 */
public record RowRange(long inputBytes, Consumer<Consumer<Batch>> source) {
    public static RowRange of(List<Batch> batches) {
        return new RowRange(Batch.sizeOf(batches),
                action -> batches.forEach(batch -> Allowance.leaving(_ -> 0, () -> {
                    action.accept(batch);
                    return batch;
                })));
    }

    /** Takes batches up to the one that reaches either limit. Null if there is none. */
    public static @Nullable RowRange pull(Supplier<@Nullable Batch> source, int fullRows, long fullBytes) {
        List<Batch> batches = new ArrayList<>();
        long rowCount = 0;
        long sizeBytes = 0;
        while (rowCount < fullRows && sizeBytes < fullBytes) {
            Batch batch = source.get();
            if (batch == null) {
                break;
            }
            batches.add(batch);
            rowCount += batch.rowCount();
            sizeBytes += batch.sizeBytes();
        }
        return batches.isEmpty() ? null : of(batches);
    }

    public void forEach(Consumer<Batch> action) {
        source.accept(action);
    }

    public List<Batch> toList() {
        List<Batch> batches = new ArrayList<>();
        forEach(batches::add);
        return batches;
    }

    /** @param step pure; passes on what it makes of a batch */
    public RowRange through(BiConsumer<Batch, Consumer<Batch>> step) {
        return new RowRange(inputBytes, action -> forEach(batch -> step.accept(batch, action)));
    }
}
