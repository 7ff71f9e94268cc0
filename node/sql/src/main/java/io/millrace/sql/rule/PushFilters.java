package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import java.util.List;

/**
 * Moves the conditions of a filter towards the tables, through the steps where the rows that they drop do not affect the others. Each call
 * moves them by one step. A condition that has to stay still tells the scans below it which granules to skip.
 */
final class PushFilters implements Rule.Improvement {
    @Override
    @SuppressWarnings("ReferenceEquality") // whether anything has changed
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof FilterNode filter) || filter.condition().isVolatile()) {
            return node;
        }
        List<Bound> conditions = Parts.conjuncts(filter.condition());
        FilterDescent descent = new FilterDescent(conditions, rewrite.expressions());
        PlanNode input = descent.into(filter.input());
        List<Bound> staying = descent.staying();
        if (staying.isEmpty()) {
            return apply(input, rewrite); // two filters may have become one
        }
        PlanNode indexed = new IndexHints(rewrite).into(input, staying);
        return indexed == filter.input() ? node : new FilterNode(indexed, rewrite.expressions().and(staying));
    }
}
