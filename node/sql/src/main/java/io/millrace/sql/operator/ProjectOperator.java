package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.column.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes expressions for each batch. */
final class ProjectOperator implements Operator {
    private final ProjectNode node;
    private final Operator source;

    ProjectOperator(ProjectNode node, Run run) {
        this.node = node;
        this.source = Operator.open(node.input(), run);
    }

    @Override
    public @Nullable Batch next() {
        Batch batch = source.next();
        return batch == null ? null : project(node, batch);
    }

    static Batch project(ProjectNode node, Batch batch) {
        Evaluator evaluator = new Evaluator(batch);
        List<Column> out = new ArrayList<>(node.expressions().size());
        for (Bound expression : node.expressions()) {
            out.add(evaluator.evaluate(expression));
        }
        return new Batch(node.layout(), out, batch.rowCount());
    }

    @Override
    public void close() {
        source.close();
    }
}
