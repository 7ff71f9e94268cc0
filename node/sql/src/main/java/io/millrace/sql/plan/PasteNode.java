package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** Pairs rows by position, until the shorter side ends. The layout has the left slots, then the right ones. */
public record PasteNode(PlanNode left, PlanNode right, Layout layout) implements PlanNode {
    @Override
    public List<PlanNode> inputs() {
        return List.of(left, right);
    }
}
