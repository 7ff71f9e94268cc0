package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.Truths;
import io.millrace.sql.plan.FilterNode;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import org.jspecify.annotations.Nullable;

/** Drops the rows that fail a condition. */
final class FilterOperator implements Operator {
    private final FilterNode node;
    private final Operator source;

    FilterOperator(FilterNode node, Run run) {
        this.node = node;
        this.source = Operator.open(node.input(), run);
    }

    @Override
    public @Nullable Batch next() {
        while (true) {
            Batch batch = source.next();
            if (batch == null) {
                return null;
            }
            Batch kept = filter(node, batch);
            if (kept.rowCount() > 0) {
                return kept;
            }
        }
    }

    @Override
    public void close() {
        source.close();
    }

    static Batch filter(FilterNode node, Batch batch) {
        Column column = new Evaluator(batch).evaluate(node.condition());
        if (column instanceof ConstColumn) {
            boolean holds = LogicFunctions.truths(column.slice(0, 1), node.condition().type(), 1)[0] == 1;
            return holds ? batch : batch.slice(0, 0);
        }
        byte[] truths = LogicFunctions.truths(column, node.condition().type(), batch.rowCount());
        int count = Truths.count(truths);
        return count == truths.length ? batch : batch.gather(Truths.rows(truths, count), count);
    }
}
