package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Computes expressions; a plain slot passes its column through. The layout's slots stand for the expressions, in order. */
public record ProjectNode(PlanNode input, List<Bound> expressions, Layout layout) implements UnaryNode {
    public ProjectNode {
        expressions = List.copyOf(expressions);
    }

    /** Passes on these slots of the input, in this order. */
    public static ProjectNode picking(PlanNode input, List<Bound.Slot> slots) {
        return new ProjectNode(input, List.copyOf(slots), new Layout(slots));
    }

    /** Passes on all slots of the input, and computes some more. */
    public static ProjectNode adding(PlanNode input, Collection<Bound> values, Collection<Bound.Slot> slots) {
        List<Bound> all = Stream.concat(input.layout().slots().stream(), values.stream()).toList();
        return new ProjectNode(input, all, input.layout().plus(slots));
    }

    public Bound valueOf(Bound.Slot slot) {
        return expressions.get(layout.positionOf(slot.id()));
    }
}
