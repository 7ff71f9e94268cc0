package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Which slots expressions read, and how to say the same in terms of other slots. */
final class Slots {
    static final Bound ONE = new Bound.Constant(NumberType.UINT8,
            ColumnShapes.ofLongs(NumberType.UINT8, new long[] {1}, 1));

    private Slots() {}

    /** In the order of their first use. */
    static Set<Bound.Slot> readBy(Collection<? extends Bound> expressions) {
        Set<Bound.Slot> slots = new LinkedHashSet<>();
        Set<Bound> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        expressions.forEach(expression -> collect(expression, visited, slots));
        return slots;
    }

    private static void collect(Bound expression, Set<Bound> visited, Set<Bound.Slot> slots) {
        if (expression instanceof Bound.Slot slot) {
            slots.add(slot);
        } else if (visited.add(expression)) {
            expression.children().forEach(part -> collect(part, visited, slots));
        }
    }

    static boolean readsOnly(Bound expression, Predicate<Bound.Slot> isAllowed) {
        return !Parts.any(expression, part -> part instanceof Bound.Slot slot && !isAllowed.test(slot));
    }

    static boolean readsOnly(Bound expression, Layout layout) {
        return readsOnly(expression, slot -> layout.has(slot.id()));
    }

    /** Puts values in the place of a layout's slots, by position. */
    static Substitution replacing(Layout layout, List<? extends Bound> values) {
        return new Substitution(
                part -> part instanceof Bound.Slot slot ? values.get(layout.positionOf(slot.id())) : null);
    }

    /** Passes on these slots of the input, in this order. */
    static ProjectNode picking(PlanNode input, List<Bound.Slot> slots) {
        return new ProjectNode(input, List.copyOf(slots), new Layout(slots));
    }

    static ProjectNode computing(PlanNode input, Map<Bound.Slot, Bound> values) {
        return new ProjectNode(input, List.copyOf(values.values()), new Layout(List.copyOf(values.keySet())));
    }

    /** The input's slots and some more. */
    static ProjectNode adding(PlanNode input, Map<Bound.Slot, Bound> values) {
        Map<Bound.Slot, Bound> all = new LinkedHashMap<>();
        input.layout().slots().forEach(slot -> all.put(slot, slot));
        all.putAll(values);
        return computing(input, all);
    }

    static Bound valueOf(Bound.Slot slot, ProjectNode project) {
        return project.expressions().get(project.layout().positionOf(slot.id()));
    }

    /** Whether it computes nothing. */
    static boolean onlyRenames(ProjectNode project) {
        return project.expressions()
                .stream()
                .allMatch(value -> value instanceof Bound.Slot || value instanceof Bound.Constant);
    }
}
