package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.ValuesNode;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Gives batches that are already in memory. */
final class ValuesOperator implements Operator {
    private final Run run;
    private final Iterator<Batch> rest;

    ValuesOperator(ValuesNode node, Run run) {
        this.run = run;
        this.rest = node.batches().iterator();
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        while (rest.hasNext()) {
            Batch batch = rest.next();
            if (batch.rowCount() > 0) {
                return batch;
            }
        }
        return null;
    }

    @Override
    public void close() {
        // nothing is held
    }
}
