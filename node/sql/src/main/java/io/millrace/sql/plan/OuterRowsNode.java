package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;

/** The rows that one run of a correlated subquery answers for: their numbers from 0, then what it reads of the outer query. */
public record OuterRowsNode(Layout layout) implements PlanNode {
    public Bound.Slot rowNumber() {
        return layout.slots().getFirst();
    }
}
