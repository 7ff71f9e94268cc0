package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;

/** Computes expressions; a plain slot passes its column through. The layout's slots stand for the expressions, in order. */
public record ProjectNode(PlanNode input, List<Bound> expressions, Layout layout) implements UnaryNode {
    public ProjectNode {
        expressions = List.copyOf(expressions);
    }
}
