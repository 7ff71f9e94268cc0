package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.function.logic.Truths;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects rows for a sort, and drops those that cannot be within its limit. Owned by the thread that runs the query. */
final class FirstRows {
    private static final int MAX_TOP = 1 << 20;
    private static final int MIN_CUT_ROWS = 1024;

    private final List<OrderColumn> keys;
    private final long limit;
    private final long cutAt;
    private final HeldRows held;
    private final SizeLimit most;
    private @Nullable Batch cutoff;

    FirstRows(Layout layout, List<OrderColumn> keys, long limit, Run run) {
        this.keys = keys;
        this.limit = limit;
        this.cutAt = limit <= MAX_TOP ? Math.max(MIN_CUT_ROWS, limit * 2) : Long.MAX_VALUE;
        this.held = new HeldRows(layout, run.allowance());
        this.most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
    }

    /** A row that only rows before it can replace; null until enough rows have come. */
    @Nullable
    Batch cutoff() {
        return cutoff;
    }

    /** Returns false if the settings allow no more rows. */
    boolean add(Batch batch) {
        Batch candidates = cutoff == null ? batch : before(cutoff, batch);
        if (candidates.rowCount() > batch.rowCount() / 8) {
            held.add(candidates);
        } else if (candidates.rowCount() > 0) {
            held.addFew(candidates);
        }
        if (held.rowCount() >= cutAt) {
            Batch top = sorted();
            held.clear();
            held.add(top);
            cutoff = limit == 0 ? null : top.slice(top.rowCount() - 1, top.rowCount());
        }
        return most.allows(held.rowCount(), held.sizeBytes());
    }

    /** Of equal rows the earlier wins, so rows equal to the last are dropped too. */
    private Batch before(Batch last, Batch batch) {
        RowComparator order = BatchOrder.between(batch, last, keys);
        byte[] truths = new byte[batch.rowCount()];
        for (int row = 0; row < truths.length; row++) {
            truths[row] = (byte) (order.compare(row, 0) >>> 31);
        }
        int count = Truths.count(truths);
        return count == truths.length ? batch : batch.gather(Truths.rows(truths, count), count);
    }

    /** The rows that are kept, in no order. */
    Batch join() {
        return held.join();
    }

    /** The numbers of the rows within the limit, in order. */
    int[] order(Batch joined) {
        int[] rows = RowSort.sort(joined.rowCount(), BatchOrder.of(joined, keys));
        return rows.length <= limit ? rows : Arrays.copyOf(rows, (int) limit);
    }

    Batch sorted() {
        Batch joined = join();
        int[] order = order(joined);
        return joined.gather(order, order.length);
    }

    void clear() {
        held.clear();
        cutoff = null;
    }
}
