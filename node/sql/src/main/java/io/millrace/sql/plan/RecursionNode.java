package io.millrace.sql.plan;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.function.Function;

/**
 * WITH RECURSIVE: the rows of {@code first}, then those of each step over the rows of the step before, until one has none.
 * All these plans have the same layout.
 *
 * @param emptyStep a step over no rows; it shows what steps read, and is never run
 * @param planner plans each step anew, because its subqueries may read the step before
 */
public record RecursionNode(String name, PlanNode first, PlanNode emptyStep,
        Function<List<Batch>, Step> planner) implements PlanNode {
    /** @param heldBytes memory that the plan holds; the caller that runs it releases that */
    public record Step(PlanNode plan, long heldBytes) {}

    @Override
    public Layout layout() {
        return first.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(first, emptyStep);
    }
}
