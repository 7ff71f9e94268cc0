package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The partial step of a sort: collects rows in memory, and drops those that cannot be within the limit. Owned by one thread. */
public final class FirstRows {
    private static final int MIN_CUT_ROWS = 256;
    /** The cutoff may improve after so many. */
    private static final int STEP_ROWS = 8192;

    private final BatchOrder order;
    private final long limit;
    private final int cutAt;
    private final List<Batch> kept = new ArrayList<>();
    private @Nullable Cutoff cutoff;
    private int rowCount;
    private long sizeBytes;
    private boolean isSorted = true;

    /**
     * @param limit at least 1
     * @param cutoff from rows that came earlier
     */
    public FirstRows(BatchOrder order, long limit, @Nullable Cutoff cutoff) {
        this.order = order;
        this.limit = limit;
        this.cutoff = cutoff;
        this.cutAt = Math.max(MIN_CUT_ROWS, 2 * (int) Math.min(limit, Integer.MAX_VALUE / 2));
    }

    public void add(Batch batch) {
        for (int from = 0; from < batch.rowCount();) {
            int count = Math.min(batch.rowCount() - from, cutoff == null ? cutAt : Math.max(cutAt, STEP_ROWS));
            Batch step = count == batch.rowCount() ? batch : batch.slice(from, from + count);
            keep(cutoff == null ? step : cutoff.rowsBefore(step));
            if (rowCount >= cutAt) {
                cut();
            }
            from += count;
        }
    }

    private void keep(Batch rows) {
        if (rows.rowCount() > 0) {
            kept.add(rows);
            rowCount += rows.rowCount();
            sizeBytes += rows.sizeBytes();
            isSorted = false;
        }
    }

    /** Drops the rows beyond the limit now, which makes the {@link #cutoff} exact. */
    public void cut() {
        if (isSorted) {
            return;
        }
        Batch first = order.sort(kept, limit);
        kept.clear();
        rowCount = 0;
        sizeBytes = 0;
        keep(first);
        isSorted = true;
        if (rowCount == limit) {
            cutoff = Cutoff.atEndOf(first, order);
        }
    }

    /** Null until enough rows have come. */
    public @Nullable Cutoff cutoff() {
        return cutoff;
    }

    /** Of the rows that are kept. */
    public int rowCount() {
        return rowCount;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** The rows within the limit, in order; empty if there are none. */
    public Optional<Batch> sorted() {
        cut();
        return kept.stream().findFirst();
    }
}
