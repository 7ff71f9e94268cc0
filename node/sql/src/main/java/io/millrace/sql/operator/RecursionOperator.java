package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs steps as their rows are asked for. It holds the rows of the current step and of the one before. */
final class RecursionOperator implements Operator {
    /** What even the smallest batch costs, for each column. */
    private static final int COLUMN_BYTES = 128;

    private final RecursionNode node;
    private final Run run;
    private final List<Batch> made = new ArrayList<>();
    private @Nullable Operator step;
    private long depth;
    private long madeBytes;
    /** Of the current step's plan and of the rows that it reads. */
    private long stepBytes;

    RecursionOperator(RecursionNode node, Run run) {
        this.node = node;
        this.run = run;
        this.step = Operator.open(node.first(), run);
    }

    @Override
    public @Nullable Batch next() {
        while (step != null) {
            Batch batch = step.next();
            if (batch != null) {
                long bytes = batch.columns().stream().mapToLong(column -> COLUMN_BYTES + column.sizeBytes()).sum();
                run.allowance().hold(bytes);
                madeBytes += bytes;
                made.add(batch);
                return batch;
            }
            closeStep();
            run.context().checkRunning();
            if (!made.isEmpty() && !run.allowance().isTimeUp()) {
                openStep();
            }
        }
        return null;
    }

    private void openStep() {
        long maxDepth = run.context().settings().get(QuerySettings.MAX_RECURSIVE_CTE_EVALUATION_DEPTH);
        if (++depth > maxDepth) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "Recursive query " + node.name() + " has not ended after " + maxDepth
                            + " steps. Check its condition, or raise "
                            + QuerySettings.MAX_RECURSIVE_CTE_EVALUATION_DEPTH);
        }
        RecursionNode.Step next = node.planner().apply(List.copyOf(made));
        stepBytes = madeBytes + next.heldBytes();
        madeBytes = 0;
        made.clear();
        step = Operator.open(next.plan(), run);
    }

    private void closeStep() {
        run.allowance().hold(-stepBytes);
        stepBytes = 0;
        if (step != null) {
            step.close();
            step = null;
        }
    }

    @Override
    public void close() {
        run.allowance().hold(-madeBytes);
        madeBytes = 0;
        made.clear();
        closeStep();
    }
}
