package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.Truths;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A filter or a projection: makes a batch of each batch of its input, and leaves out those without rows. */
final class BatchOperator implements Operator {
    private final Operator source;
    private final UnaryOperator<Batch> step;

    /** Takes ownership of the source. */
    BatchOperator(Operator source, UnaryOperator<Batch> step) {
        this.source = source;
        this.step = step;
    }

    static UnaryOperator<Batch> filter(FilterNode node) {
        return batch -> {
            Column column = new Evaluator(batch).evaluate(node.condition());
            if (column instanceof ConstColumn) {
                boolean holds = LogicFunctions.truths(column.slice(0, 1), node.condition().type(), 1)[0] == 1;
                return holds ? batch : batch.slice(0, 0);
            }
            byte[] truths = LogicFunctions.truths(column, node.condition().type(), batch.rowCount());
            int count = Truths.count(truths);
            return count == truths.length ? batch : batch.gather(Truths.rows(truths, count), count);
        };
    }

    static UnaryOperator<Batch> projection(ProjectNode node) {
        return batch -> {
            Evaluator evaluator = new Evaluator(batch);
            List<Column> columns = node.expressions().stream().map(evaluator::evaluate).toList();
            return new Batch(node.layout(), columns, batch.rowCount());
        };
    }

    @Override
    public @Nullable Batch next() {
        for (Batch batch = source.next(); batch != null; batch = source.next()) {
            Batch result = step.apply(batch);
            if (result.rowCount() > 0) {
                return result;
            }
        }
        return null;
    }

    @Override
    public void close() {
        source.close();
    }
}
