package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Cuts sorted rows into batches that depend on the rows alone, and not on parts, memory or spilling. An INSERT … SELECT that is repeated
 * then makes the same blocks, which deduplication needs. Owned by one thread.
 */
public final class EvenBatches {
    private static final int MAX_ROWS = 65_536;
    private static final long MAX_WEIGHT = 8 << 20;

    private final Supplier<@Nullable Batch> source;
    private final Deque<Batch> waiting = new ArrayDeque<>();
    private boolean isSourceOver;

    /** @param source gives null at the end */
    public EvenBatches(Supplier<@Nullable Batch> source) {
        this.source = source;
    }

    /** Null at the end. */
    public @Nullable Batch next() {
        fill();
        if (waiting.isEmpty()) {
            return null;
        }
        List<Batch> pieces = first(MAX_ROWS);
        for (int count = MAX_ROWS / 2; count > 0 && weightOf(pieces) > MAX_WEIGHT; count /= 2) {
            pieces = first(count);
        }
        for (Batch piece : pieces) {
            Batch whole = waiting.removeFirst();
            if (piece.rowCount() < whole.rowCount()) {
                waiting.addFirst(whole.slice(piece.rowCount(), whole.rowCount()));
            }
        }
        return BatchCopies.concat(pieces);
    }

    private void fill() {
        long rowCount = waiting.stream().mapToLong(Batch::rowCount).sum();
        long weight = weightOf(waiting);
        while (!isSourceOver && rowCount < MAX_ROWS && weight <= MAX_WEIGHT) {
            Batch batch = source.get();
            if (batch == null) {
                isSourceOver = true;
            } else {
                waiting.add(batch);
                rowCount += batch.rowCount();
                weight += RowWeight.exact(batch);
            }
        }
    }

    private List<Batch> first(int rowCount) {
        List<Batch> pieces = new ArrayList<>();
        int left = rowCount;
        for (Batch batch : waiting) {
            if (left > 0) {
                pieces.add(batch.rowCount() <= left ? batch : batch.slice(0, left));
                left -= batch.rowCount();
            }
        }
        return pieces;
    }

    private static long weightOf(Collection<Batch> batches) {
        return batches.stream().mapToLong(RowWeight::exact).sum();
    }
}
