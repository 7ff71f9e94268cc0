package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Puts first the conditions of a filter that drop the most rows for the least work, so that wide columns are read and searched late. A
 * condition that may fail stays behind all that were before it.
 */
final class OrderConditions implements Rule.Improvement {
    private record Ranked(Bound condition, double rank) {}

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof FilterNode filter) || filter.condition().isVolatile()) {
            return node;
        }
        List<Bound> written = Parts.conjuncts(filter.condition());
        if (written.size() == 1) {
            return node;
        }
        List<Ranked> ranked = new ArrayList<>();
        double highest = 0;
        for (Bound condition : written) {
            double rank = Costs.of(condition) / (1 - Costs.passingShare(condition));
            highest = Math.max(highest, rank);
            ranked.add(new Ranked(condition, Effects.isHarmless(condition) ? rank : highest));
        }
        List<Bound> ordered = ranked.stream()
                .sorted(Comparator.comparingDouble(Ranked::rank))
                .map(Ranked::condition)
                .toList();
        return ordered.equals(filter.condition().children()) ? node
                : new FilterNode(filter.input(), rewrite.expressions().and(ordered));
    }
}
