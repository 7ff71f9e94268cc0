package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SortNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** With ORDER BY and a small LIMIT, computes the columns that are not sorted by only for the rows that remain. */
final class ComputeAfterLimit implements Rule.Improvement {
    /** Beyond it, holding the inputs of an expression may cost more than computing it for each row. */
    private static final int MAX_ROWS = 10_000;

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof LimitNode limit && limit.input() instanceof SortNode sort && sort.limit() <= MAX_ROWS
                && sort.input() instanceof ProjectNode project) || Effects.isVolatile(project)) {
            return node;
        }
        Set<Bound.Slot> keys = sort.keys().stream().map(OrderColumn::slot).collect(Collectors.toSet());
        Map<Bound.Slot, Bound> early = new LinkedHashMap<>();
        Map<Bound, Bound> sorted = new HashMap<>();
        List<Bound> late = new ArrayList<>();
        for (Bound.Slot slot : project.layout().slots()) {
            Bound value = project.valueOf(slot);
            if (keys.contains(slot) || value instanceof Bound.Slot) {
                early.put(slot, value);
                sorted.put(value, slot);
            } else if (!(value instanceof Bound.Constant)) {
                late.add(value);
            }
        }
        if (late.isEmpty()) {
            return node;
        }
        Substitution overSorted = new Substitution(part -> {
            if (part instanceof Bound.Slot slot && !sorted.containsKey(slot)) {
                early.put(slot, slot);
                return slot;
            }
            return part instanceof Bound.Constant ? part : sorted.get(part);
        });
        List<Bound> outputs = overSorted.all(project.expressions());
        return new ProjectNode(limit.withInput(sort.withInput(Slots.computing(project.input(), early))), outputs,
                project.layout());
    }
}
