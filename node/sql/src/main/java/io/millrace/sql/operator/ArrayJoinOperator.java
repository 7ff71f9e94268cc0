package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.ArrayJoinNode;
import org.jspecify.annotations.Nullable;

/** Unfolds arrays, one input batch at a time. */
final class ArrayJoinOperator implements Operator {
    private final ArrayJoinNode node;
    private final Run run;
    private final Operator source;
    private @Nullable Unfolding unfolding;
    private long heldBytes;

    ArrayJoinOperator(ArrayJoinNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
    }

    @Override
    public @Nullable Batch next() {
        while (true) {
            Unfolding current = unfolding;
            if (current == null) {
                Batch batch = source.next();
                if (batch == null) {
                    return null;
                }
                current = new Unfolding(node, batch);
                hold(current.sizeBytes());
                unfolding = current;
            } else {
                run.allowance().nextBatch();
            }
            Batch unfolded = current.next();
            if (unfolded != null) {
                return unfolded;
            }
            unfolding = null;
            hold(0);
        }
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    @Override
    public void close() {
        unfolding = null;
        hold(0);
        source.close();
    }
}
