package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.order.RowWeight;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.table.Workers;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a build side and the index of their keys. They do not change and refer to no plan, so several runs of a join may share them.
 *
 * @param rows  if the join has rows without a match, one more than {@code rowCount}, with the defaults for them
 * @param byKey null if the number of a key is also its only row
 */
record IndexedRows(Batch rows, int rowCount, JoinKeys keys, @Nullable Buckets byKey, int maxRowsOfKey, long bytesPerRow,
        long sizeBytes) {
    /** Empties the list. What this reads of the shape must be in {@link JoinShape#buildTerms}. */
    static IndexedRows of(JoinShape shape, List<Batch> batches, Workers workers) {
        boolean hasDefaults = shape.kind().keepsUnmatched();
        if (hasDefaults) {
            batches.add(shape.held().defaults());
        }
        Batch rows = shape.held().concat(batches);
        int rowCount = rows.rowCount() - (hasDefaults ? 1 : 0);
        int indexCount = JoinKeys.indexCountFor(rowCount, workers);
        JoinKeys keys = new JoinKeys(shape.held().keyTypes(), indexCount);
        int[] numbers = keys.add(shape.held().keys(rows), rowCount, workers);
        AsofCondition asof = shape.asof();
        if (asof != null) {
            Column values = shape.held().asofValues(rows);
            for (int row = 0; row < rowCount; row++) {
                numbers[row] = Cells.isNullOrNan(values, row) ? -1 : numbers[row];
            }
        }
        Buckets buckets = asof == null && indexCount == 1 && keys.count() == rowCount ? null
                : new Buckets(numbers, keys.count());
        if (asof != null && buckets != null) {
            ClosestRows.sort(asof, shape.held().asofValues(rows), buckets, keys.count(), workers);
        }
        return new IndexedRows(rows, rowCount, keys, buckets, buckets == null ? 1 : buckets.maxSize(),
                RowWeight.of(rows) / Math.max(1, rows.rowCount()),
                JoinSide.sizeBytes(rows.columns()) + keys.sizeBytes() + (buckets == null ? 0 : buckets.sizeBytes()));
    }
}
