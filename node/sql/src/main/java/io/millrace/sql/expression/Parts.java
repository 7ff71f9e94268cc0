package io.millrace.sql.expression;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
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
        return visited.add(expression) && (predicate.test(expression)
                || expression.children().stream().anyMatch(c -> any(c, predicate, visited)));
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
        any(expression, part -> {
            visitor.accept(part);
            return false;
        });
    }

    /** The conditions that AND joins, at any depth. */
    public static List<Bound> conjuncts(Bound condition) {
        return condition instanceof Bound.Call call && call.function().name().equals("and")
                ? call.arguments().stream().flatMap(a -> conjuncts(a).stream()).toList()
                : List.of(condition);
    }
}
