package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.RowSieve;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.Truths;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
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

    /** What a {@link #projection} takes its batches from. It runs a filter directly below it by itself. */
    static PlanNode sourceOf(ProjectNode node) {
        return node.input() instanceof FilterNode filter && !filter.condition().isVolatile() && !hasVolatile(node)
                ? filter.input()
                : node.input();
    }

    private static boolean hasVolatile(ProjectNode node) {
        return node.expressions().stream().anyMatch(Bound::isVolatile);
    }

    /** Together with a filter, it copies only the columns that it needs, and does not compute again what the condition has. */
    @SuppressWarnings("ReferenceEquality") // equals would walk all that is below
    static UnaryOperator<Batch> projection(ProjectNode node) {
        Bound condition = sourceOf(node) == node.input() ? null : ((FilterNode) node.input()).condition();
        return batch -> {
            Evaluator all = new Evaluator(batch);
            Evaluator evaluator = condition == null ? all : RowSieve.where(all, condition);
            if (evaluator.rowCount() == 0) {
                return batch.slice(0, 0);
            }
            List<Column> columns = node.expressions().stream().map(evaluator::evaluate).toList();
            return new Batch(node.layout(), columns, evaluator.rowCount());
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
