package io.millrace.sql.expression;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Walks through expressions. They are graphs, not trees: what is shared is visited once, or an alias of aliases would take for ever. */
public final class Parts {
    private Parts() {}

    /** Whether the predicate holds for the expression or a part of it. */
    public static boolean any(Bound expression, Predicate<Bound> predicate) {
        return any(expression, predicate, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static boolean any(Bound expression, Predicate<Bound> predicate, Set<Bound> visited) {
        if (!visited.add(expression)) {
            return false;
        }
        if (predicate.test(expression)) {
            return true;
        }
        for (Bound child : expression.children()) {
            if (any(child, predicate, visited)) {
                return true;
            }
        }
        return false;
    }

    public static boolean readsOnly(Bound expression, Predicate<Bound.Slot> isAllowed) {
        return !any(expression, part -> part instanceof Bound.Slot slot && !isAllowed.test(slot));
    }

    public static boolean readsOnly(Bound expression, Layout layout) {
        return readsOnly(expression, slot -> layout.has(slot.id()));
    }

    /** The slots that the expressions read, in the order of their first use. */
    public static Set<Bound.Slot> slotsOf(Collection<? extends Bound> expressions) {
        Set<Bound.Slot> slots = new LinkedHashSet<>();
        each(expressions, part -> {
            if (part instanceof Bound.Slot slot) {
                slots.add(slot);
            }
        });
        return slots;
    }

    /** Whether the expression reads the parameter of a lambda around it. Lambdas inside it do not count. */
    public static boolean readsOuterParameter(Bound expression) {
        return !outerParameters(expression, new IdentityHashMap<>()).isEmpty();
    }

    /** A lambda behind an alias may have the same parameter as the one around it, so each counts only for its body. */
    private static Set<Bound> outerParameters(Bound expression, IdentityHashMap<Bound, Set<Bound>> known) {
        if (known.containsKey(expression)) {
            return known.get(expression);
        }
        Set<Bound> found = new HashSet<>();
        switch (expression) {
            case Bound.Parameter parameter -> found.add(parameter);
            case Bound.HigherOrder lambda -> {
                found.addAll(outerParameters(lambda.body(), known));
                lambda.parameters().forEach(found::remove);
                lambda.arrays().forEach(array -> found.addAll(outerParameters(array, known)));
            }
            default -> expression.children().forEach(child -> found.addAll(outerParameters(child, known)));
        }
        known.put(expression, found);
        return found;
    }

    /** Visits the expression and its parts, each once. */
    public static void each(Bound expression, Consumer<Bound> visitor) {
        each(List.of(expression), visitor);
    }

    public static void each(Collection<? extends Bound> expressions, Consumer<Bound> visitor) {
        Set<Bound> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        expressions.forEach(expression -> each(expression, visitor, visited));
    }

    private static void each(Bound expression, Consumer<Bound> visitor, Set<Bound> visited) {
        if (visited.add(expression)) {
            visitor.accept(expression);
            expression.children().forEach(child -> each(child, visitor, visited));
        }
    }

    /** The conditions that AND joins, at any depth. */
    public static List<Bound> conjuncts(Bound condition) {
        return condition.isCall("and")
                ? condition.children().stream().flatMap(a -> conjuncts(a).stream()).toList()
                : List.of(condition);
    }
}
