package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.UnionNode;
import org.jspecify.annotations.Nullable;

/** Reads its inputs in turn, with one open at a time. */
final class UnionOperator implements Operator {
    private final UnionNode node;
    private final Run run;
    private int at;
    private @Nullable Operator source;

    UnionOperator(UnionNode node, Run run) {
        this.node = node;
        this.run = run;
    }

    @Override
    public @Nullable Batch next() {
        while (source != null || at < node.inputs().size()) {
            if (source == null) {
                source = Operator.open(node.inputs().get(at++), run);
            }
            Batch batch = source.next();
            if (batch != null) {
                return new Batch(node.layout(), batch.columns(), batch.rowCount());
            }
            source.close();
            source = null;
        }
        return null;
    }

    @Override
    public void close() {
        if (source != null) {
            source.close();
        }
    }
}
