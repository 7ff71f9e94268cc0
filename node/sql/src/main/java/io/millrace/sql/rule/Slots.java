package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Map;

/** How to say what expressions say in terms of other slots. */
final class Slots {
    static final Bound ONE = Bound.Constant.of(NumberType.UINT8, 1);

    private Slots() {}

    /** Puts values in the place of a layout's slots, by position. */
    static Substitution replacing(Layout layout, List<? extends Bound> values) {
        return new Substitution(
                part -> part instanceof Bound.Slot slot ? values.get(layout.positionOf(slot.id())) : null);
    }

    static ProjectNode computing(PlanNode input, Map<Bound.Slot, Bound> values) {
        return new ProjectNode(input, List.copyOf(values.values()), new Layout(List.copyOf(values.keySet())));
    }

    /** Whether it computes nothing. */
    static boolean onlyRenames(ProjectNode project) {
        return project.expressions()
                .stream()
                .allMatch(value -> value instanceof Bound.Slot || value instanceof Bound.Constant);
    }
}
