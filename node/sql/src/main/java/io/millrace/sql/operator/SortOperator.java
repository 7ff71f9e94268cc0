package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.SortNode;
import io.millrace.values.allowance.Allowance;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads all input, then gives it in order. */
final class SortOperator implements Operator {
    private static final int BATCH_ROWS = 65_536;

    private final SortNode node;
    private final Run run;
    private final Operator source;
    private final FirstRows held;
    private @Nullable Batch all;
    private int[] order = new int[0];
    private int at;

    SortOperator(SortNode node, Operator source, Run run) {
        this.node = node;
        this.run = run;
        this.source = source;
        this.held = new FirstRows(node.layout(), node.keys(), node.limit(), run);
    }

    @Override
    public @Nullable Batch next() {
        Batch rows = all;
        if (rows == null) {
            read();
            rows = held.join();
            Batch joined = rows;
            order = Allowance.leaving(sorted -> 0, () -> held.order(joined));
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
        long total = 0;
        Batch batch;
        while ((batch = source.next()) != null) {
            total += batch.rowCount();
            if (!held.add(batch)) {
                break;
            }
        }
        if (node.limit() < Long.MAX_VALUE) {
            run.countBeforeLimit(total);
        }
    }

}
