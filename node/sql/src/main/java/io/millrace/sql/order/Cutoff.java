package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.type.RowComparator;
import java.util.Arrays;
import java.util.List;

/**
 * The last row that is within a limit so far. Of equal rows the earlier wins, so only rows before it can still get in. Immutable.
 *
 * @param row one row, with at least the keys
 */
public record Cutoff(BatchOrder order, Batch row) {
    /** Their codes fit the processor's first cache. */
    private static final int ROWS_AT_ONCE = 1024;

    /** @param sorted at least one row */
    static Cutoff atEndOf(Batch sorted, BatchOrder order) {
        int count = sorted.rowCount();
        return new Cutoff(order, BatchCopies.firstRows(order.layout(), List.of(sorted.slice(count - 1, count))));
    }

    /** The rows of the batch that come before this one. */
    Batch rowsBefore(Batch batch) {
        SortColumn first = order.columnsOf(batch).getFirst();
        SortColumn own = order.columnsOf(row).getFirst();
        Found found = new Found();
        if (first.hasCodes() && own.hasCodes()) {
            findByCodes(batch, first, own, found);
        } else {
            RowComparator comparator = order.between(batch, row);
            for (int at = 0; at < batch.rowCount(); at++) {
                if (comparator.compare(at, 0) < 0) {
                    found.add(at);
                }
            }
        }
        return found.count == batch.rowCount() ? batch : batch.gather(found.rows, found.count);
    }

    /** One comparison of longs rejects nearly all rows. The keys are compared only where the codes are equal. */
    private void findByCodes(Batch batch, SortColumn first, SortColumn own, Found found) {
        long[] codes = new long[Math.clamp(batch.rowCount(), 1, ROWS_AT_ONCE)];
        own.loadCodes(codes);
        long last = codes[0];
        BatchOrder undecided = new BatchOrder(order.keys().subList(first.hasExactCodes() ? 1 : 0, order.keys().size()));
        RowComparator ties = undecided.between(batch, row);
        for (int from = 0; from < batch.rowCount(); from += codes.length) {
            int count = Math.min(codes.length, batch.rowCount() - from);
            new SortColumn(first.type(), first.column().slice(from, from + count), first.descending(),
                    first.nullsFirst()).loadCodes(codes);
            if (undecided.keys().isEmpty()) {
                findBelow(codes, count, last, from, found);
            } else {
                findBelow(codes, count, last, from, ties, found);
            }
        }
    }

    private static void findBelow(long[] codes, int count, long last, int from, Found found) {
        for (int i = 0; i < count; i++) {
            if (codes[i] < last) {
                found.add(from + i);
            }
        }
    }

    private static void findBelow(long[] codes, int count, long last, int from, RowComparator ties, Found found) {
        for (int i = 0; i < count; i++) {
            if (codes[i] <= last && (codes[i] < last || ties.compare(from + i, 0) < 0)) {
                found.add(from + i);
            }
        }
    }

    private static final class Found {
        private int[] rows = new int[16];
        private int count;

        void add(int row) {
            if (count == rows.length) {
                rows = Arrays.copyOf(rows, 2 * count);
            }
            rows[count++] = row;
        }
    }
}
