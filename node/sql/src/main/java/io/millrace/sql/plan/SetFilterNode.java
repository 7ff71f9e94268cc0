package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/**
 * INTERSECT ALL and EXCEPT ALL. Each right row is matched with at most one equal left row; NULL equals NULL.
 * Both sides have the same layout.
 *
 * @param keepsMatched whether the left rows with a match come out (INTERSECT), or the others (EXCEPT)
 */
public record SetFilterNode(PlanNode left, PlanNode right, boolean keepsMatched) implements PlanNode {
    @Override
    public Layout layout() {
        return left.layout();
    }

    @Override
    public List<PlanNode> inputs() {
        return List.of(left, right);
    }
}
