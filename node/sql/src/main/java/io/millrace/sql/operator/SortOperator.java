package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.RowSort;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads all input, then gives it in order. */
final class SortOperator implements Operator {
    private static final int BATCH_ROWS = 65_536;
    private static final int MAX_TOP = 1 << 20;

    private final SortNode node;
    private final Run run;
    private final Operator source;
    private final HeldRows held;
    private @Nullable Batch all;
    private int[] order = new int[0];
    private int at;

    SortOperator(SortNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
        this.held = new HeldRows(node.layout(), run.allowance());
    }

    @Override
    public @Nullable Batch next() {
        Batch rows = all;
        if (rows == null) {
            read();
            rows = held.join();
            Batch joined = rows;
            order = Allowance.leaving(sorted -> 0, () -> order(joined, node.limit()));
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

    private void read() {
        SizeLimit most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
        long total = 0;
        long cutAt = node.limit() <= MAX_TOP ? Math.max(BATCH_ROWS, node.limit() * 2) : Long.MAX_VALUE;
        Batch batch;
        while ((batch = source.next()) != null) {
            held.add(batch);
            total += batch.rowCount();
            if (held.rowCount() >= cutAt) {
                Batch rows = held.join();
                int[] order = order(rows, node.limit());
                Batch top = rows.gather(order, order.length);
                held.clear();
                held.add(top);
            }
            if (!most.allows(held.rowCount(), held.sizeBytes())) {
                break;
            }
        }
        if (node.limit() < Long.MAX_VALUE) {
            run.countBeforeLimit(total);
        }
    }

    private int[] order(Batch batch, long most) {
        int[] rows = RowSort.sort(batch.rowCount(), BatchOrder.of(batch, node.keys()));
        return rows.length <= most ? rows : Arrays.copyOf(rows, (int) most);
    }
}
