package io.millrace.sql.plan;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Groups rows by keys. The layout has the keys' slots, then the calls'. Without keys there is one group, also when there are no
 * rows; with keys there are as many as combinations came.
 */
public record AggregateNode(PlanNode input, List<Bound> keys, List<AggregateCall> calls, Layout layout,
        boolean oneGroup)
        implements
            PlanNode {
    private static final int BATCH_ROWS = 65_536;

    public AggregateNode {
        keys = List.copyOf(keys);
        calls = List.copyOf(calls);
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }

    List<Accumulator> accumulators() {
        return calls.stream().map(c -> c.function().accumulator().get()).toList();
    }

    @Override
    public Operator open(Run run) {
        Operator source = input.open(run);
        Aggregation aggregation = new Aggregation(this, run);
        return new Operator() {
            private @Nullable Batch result;
            private int at;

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
        };
    }
}
