package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.AggregateNode;
import org.jspecify.annotations.Nullable;

/** Reads all input, then gives the groups. */
final class AggregateOperator implements Operator {
    private static final int BATCH_ROWS = 65_536;

    private final Run run;
    private final Operator source;
    private final Aggregation aggregation;
    private @Nullable Batch result;
    private int at;

    AggregateOperator(AggregateNode node, Run run) {
        this.run = run;
        AggregateInput input = AggregateInput.open(node, run);
        this.source = input.source();
        this.aggregation = new Aggregation(input.node(), run);
    }

    @Override
    public @Nullable Batch next() {
        if (result == null) {
            result = aggregation.of(source);
        }
        if (at >= result.rowCount()) {
            return null;
        }
        run.allowance().nextBatch();
        int from = at;
        at = Math.min(result.rowCount(), at + BATCH_ROWS);
        return result.slice(from, at);
    }

    @Override
    public void close() {
        result = null;
        aggregation.release();
        source.close();
    }
}
