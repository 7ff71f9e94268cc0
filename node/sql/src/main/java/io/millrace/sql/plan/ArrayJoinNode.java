package io.millrace.sql.plan;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row per array element. The layout has the input's slots, then one per array.
 *
 * @param keepEmpty rows with empty arrays stay, with the element's default (LEFT ARRAY JOIN)
 */
public record ArrayJoinNode(PlanNode input, List<Bound> arrays, Layout layout, boolean keepEmpty) implements PlanNode {
    public ArrayJoinNode {
        arrays = List.copyOf(arrays);
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(input);
    }

    @Override
    public Operator open(Run run) {
        Operator source = input.open(run);
        return new Operator() {
            private @Nullable Unfolding unfolding;
            private long heldBytes;

            @Override
            public @Nullable Batch next() {
                while (true) {
                    Unfolding current = unfolding;
                    if (current == null) {
                        Batch batch = source.next();
                        if (batch == null) {
                            return null;
                        }
                        current = new Unfolding(ArrayJoinNode.this, batch);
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
        };
    }
}
