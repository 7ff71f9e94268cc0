package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.values.allowance.Allowance;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Cuts finished groups into batches, and counts their memory meanwhile. Owned by the thread that runs the query. */
final class GroupBatches {
    private static final int BATCH_ROWS = 65_536;

    private final Allowance allowance;
    private @Nullable Batch current;
    private int at;
    private long heldBytes;

    GroupBatches(Allowance allowance) {
        this.allowance = allowance;
    }

    /** @param source asked when all rows so far are given; null at its end */
    @Nullable
    Batch next(Supplier<@Nullable Batch> source) {
        Batch rows = current;
        while (rows == null || at == rows.rowCount()) {
            clear();
            rows = source.get();
            if (rows == null) {
                return null;
            }
            long bytes = rows.sizeBytes();
            allowance.nextBatch();
            allowance.hold(bytes);
            heldBytes = bytes;
            current = rows;
        }
        allowance.nextBatch();
        int from = at;
        at += Math.min(rows.rowCount() - at, BATCH_ROWS);
        return rows.slice(from, at);
    }

    void clear() {
        allowance.hold(-heldBytes);
        heldBytes = 0;
        current = null;
        at = 0;
    }
}
