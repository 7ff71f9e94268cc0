package io.millrace.sql.plan;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.RowSort;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts, stably.
 *
 * @param limit rows of the result that anyone will look at; with a small one no more than a multiple of it is kept
 */
public record SortNode(PlanNode input, List<OrderColumn> keys, long limit) implements PlanNode {
    private static final int BATCH_ROWS = 65_536;
    private static final int MAX_TOP = 1 << 20;

    public SortNode {
        keys = List.copyOf(keys);
    }

    @Override
    public Layout layout() {
        return input.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }

    @Override
    public Operator open(Run run) {
        Operator source = input.open(run);
        HeldRows held = new HeldRows(layout(), run.allowance());
        return new Operator() {
            private @Nullable Batch all;
            private int[] order = new int[0];
            private int at;

            @Override
            public @Nullable Batch next() {
                Batch rows = all;
                if (rows == null) {
                    read(source, held, run);
                    rows = held.join();
                    Batch joined = rows;
                    order = Allowance.leaving(sorted -> 0, () -> order(joined, limit));
                    run.allowance().hold(4L * order.length);
                    all = rows;
                }
                if (at >= order.length) {
                    return null;
                }
                run.allowance().nextBatch();
                int from = at;
                at = Math.min(order.length, at + BATCH_ROWS);
                return rows.gather(Arrays.copyOfRange(order, from, at), at - from);
            }

            @Override
            public void close() {
                held.clear();
                run.allowance().hold(-4L * order.length);
                order = new int[0];
                all = null;
                source.close();
            }
        };
    }

    private void read(Operator source, HeldRows held, Run run) {
        SizeLimit most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
        long total = 0;
        long cutAt = limit <= MAX_TOP ? Math.max(BATCH_ROWS, limit * 2) : Long.MAX_VALUE;
        Batch batch;
        while ((batch = source.next()) != null) {
            held.add(batch);
            total += batch.rowCount();
            if (held.rowCount() >= cutAt) {
                Batch rows = held.join();
                int[] order = order(rows, limit);
                Batch top = rows.gather(order, order.length);
                held.clear();
                held.add(top);
            }
            if (!most.allows(held.rowCount(), held.sizeBytes())) {
                break;
            }
        }
        if (limit < Long.MAX_VALUE) {
            run.countBeforeLimit(total);
        }
    }

    private int[] order(Batch batch, long most) {
        int[] rows = RowSort.sort(batch.rowCount(), BatchOrder.of(batch, keys));
        return rows.length <= most ? rows : Arrays.copyOf(rows, (int) most);
    }
}
