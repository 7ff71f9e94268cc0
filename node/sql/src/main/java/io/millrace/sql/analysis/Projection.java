package io.millrace.sql.analysis;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.ArrayList;
import java.util.List;

/** Collects the expressions of a {@link ProjectNode}. Used once. */
final class Projection {
    private final Analyzer analyzer;
    private final List<Bound> expressions = new ArrayList<>();
    private final List<Bound.Slot> slots = new ArrayList<>();

    Projection(Analyzer analyzer) {
        this.analyzer = analyzer;
    }

    Bound.Slot add(Bound expression, Bound.Slot slot) {
        expressions.add(expression);
        slots.add(slot);
        return slot;
    }

    /** The first slot that has the expression; it is added if there is none. */
    Bound.Slot slotOf(Bound expression) {
        int at = expressions.indexOf(expression);
        return at >= 0 ? slots.get(at) : add(expression, analyzer.newSlot(expression.type(), "order"));
    }

    /** The first of the given slots that has the same expression as this slot, or else this slot. */
    Bound.Slot twinOf(Bound.Slot slot, List<Bound.Slot> others) {
        Bound expression = expressions.get(slots.indexOf(slot));
        return others.stream()
                .filter(other -> expressions.get(slots.indexOf(other)).equals(expression))
                .findFirst()
                .orElse(slot);
    }

    PlanNode over(PlanNode input) {
        return new ProjectNode(input, expressions, new Layout(slots));
    }
}
