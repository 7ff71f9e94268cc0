package io.millrace.sql.rule;

import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;

/** Makes one step of two projections in a row, if one of them only picks and renames columns. */
final class MergeExpressions implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        PlanNode merged = node;
        // Equal calls of rand() in one step are one value.
        while (merged instanceof ProjectNode outer && outer.input() instanceof ProjectNode inner
                && (Slots.onlyRenames(outer) || Slots.onlyRenames(inner))
                && !Effects.isVolatile(outer) && !Effects.isVolatile(inner)) {
            Substitution lower = Slots.replacing(inner.layout(), inner.expressions());
            merged = new ProjectNode(inner.input(), lower.all(outer.expressions()), outer.layout());
        }
        return merged;
    }
}
