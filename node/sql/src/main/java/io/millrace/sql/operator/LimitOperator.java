package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.SortNode;
import org.jspecify.annotations.Nullable;

/** Skips rows, and stops reading at the limit. */
final class LimitOperator implements Operator {
    private final LimitNode node;
    private final Run run;
    private final Operator source;
    private long seen;

    LimitOperator(LimitNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
    }

    @Override
    public @Nullable Batch next() {
        long end = node.reach();
        if (node.limit() == 0) {
            // The input is not read at all: it may be endless.
            run.countBeforeLimit(seen);
            return null;
        }
        Batch batch;
        while (seen < end && (batch = source.next()) != null) {
            long start = seen;
            seen += batch.rowCount();
            if (!(node.input() instanceof SortNode
                    || (node.input() instanceof ExchangeNode shards && shards.isSorted()))) {
                run.countBeforeLimit(seen);
            }
            int from = (int) Math.clamp(node.offset() - start, 0L, batch.rowCount());
            int to = (int) Math.clamp(end - start, 0L, batch.rowCount());
            if (from < to) {
                return from == 0 && to == batch.rowCount() ? batch : batch.slice(from, to);
            }
        }
        return null;
    }

    @Override
    public void close() {
        source.close();
    }
}
