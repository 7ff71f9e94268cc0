package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.TiesNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Skips rows, and stops at the first new key after the limit. */
final class TiesOperator implements Operator {
    private final TiesNode node;
    private final Run run;
    private final Operator source;
    private final List<Bound.Slot> keys;
    private long seen;
    private long given;
    /** The last row within the limit, once it was reached. */
    private @Nullable Batch last;
    private boolean isDone;

    TiesOperator(TiesNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
        this.keys = node.keys().stream().map(OrderColumn::slot).toList();
        this.isDone = node.limit() == 0;
    }

    @Override
    public @Nullable Batch next() {
        Batch batch;
        while (!isDone && (batch = source.next()) != null) {
            int from = Math.clamp(node.offset() - seen, 0, batch.rowCount());
            int end = from + Math.clamp(node.limit() - given, 0, batch.rowCount() - from);
            seen += batch.rowCount();
            given += end - from;
            run.countBeforeLimit(seen);
            if (given == node.limit()) {
                last = last == null ? batch.slice(end - 1, end) : last;
                end = new EqualKeys(keys, last, batch).endOfRun(0, end, batch.rowCount());
                isDone = end < batch.rowCount();
            }
            if (from < end) {
                return batch.slice(from, end);
            }
        }
        return null;
    }

    @Override
    public void close() {
        source.close();
    }
}
