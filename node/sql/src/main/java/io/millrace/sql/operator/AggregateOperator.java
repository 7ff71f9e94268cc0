package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.group.Aggregator;
import io.millrace.sql.group.GroupRows;
import io.millrace.sql.plan.AggregateNode;
import org.jspecify.annotations.Nullable;

/** Reads all input, then gives the groups. */
final class AggregateOperator implements Operator {
    private final AggregateNode node;
    private final AggregateInput input;
    private final Aggregator aggregator;
    private final GroupBatches batches;
    private boolean hasRead;

    AggregateOperator(AggregateNode node, Run run) {
        this.node = node;
        this.input = new AggregateInput(node, run);
        this.aggregator = new Aggregator(input.groupBy(), run.context());
        this.batches = new GroupBatches(run.allowance());
    }

    @Override
    public @Nullable Batch next() {
        return batches.next(this::nextGroups);
    }

    private @Nullable Batch nextGroups() {
        boolean isFirst = !hasRead;
        if (isFirst) {
            hasRead = true;
            input.feed(aggregator, node.enoughGroups());
        }
        GroupRows rows = aggregator.next();
        if (rows == null && isFirst && node.oneGroup()) {
            rows = input.groupBy().resultOfNoRows();
        }
        return rows == null ? null : new Batch(node.layout(), rows.columns(), rows.rowCount());
    }

    @Override
    public void close() {
        batches.clear();
        aggregator.close();
        input.close();
    }
}
