package io.millrace.sql.operator;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Counts the distinct rows of the right side in memory, then streams the left side. */
final class SetFilterOperator implements Operator {
    private final SetFilterNode node;
    private final Run run;
    private final Operator left;
    private final KeyIndex index;
    /** For each distinct right row, its copies that have no match yet. */
    private long[] unmatched = new long[64];
    private long heldBytes;
    private boolean isLoaded;

    SetFilterOperator(SetFilterNode node, Run run) {
        this.node = node;
        this.run = run;
        this.index = new KeyIndex(node.layout().slots().stream().map(Bound.Slot::type).toList());
        this.left = Operator.open(node.left(), run);
    }

    @Override
    public @Nullable Batch next() {
        if (!isLoaded) {
            load();
            isLoaded = true;
        }
        for (Batch batch = left.next(); batch != null; batch = left.next()) {
            int[] keys = index.find(batch.columns().toArray(Column[]::new), batch.rowCount());
            int[] kept = new int[batch.rowCount()];
            int count = 0;
            for (int row = 0; row < kept.length; row++) {
                boolean isMatched = keys[row] >= 0 && unmatched[keys[row]] > 0;
                if (isMatched) {
                    unmatched[keys[row]]--;
                }
                if (isMatched == node.keepsMatched()) {
                    kept[count++] = row;
                }
            }
            if (count > 0) {
                return batch.gather(kept, count);
            }
        }
        return null;
    }

    private void load() {
        try (Operator right = Operator.open(node.right(), run)) {
            for (Batch batch = right.next(); batch != null; batch = right.next()) {
                int[] keys = index.add(batch.columns().toArray(Column[]::new), batch.rowCount());
                if (index.size() > unmatched.length) {
                    unmatched = Arrays.copyOf(unmatched,
                            Allowance.grownLength(unmatched.length, index.size(), Long.BYTES));
                }
                for (int key : keys) {
                    unmatched[key]++;
                }
                hold(index.sizeBytes() + (long) Long.BYTES * unmatched.length);
            }
        }
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    @Override
    public void close() {
        hold(0);
        left.close();
    }
}
