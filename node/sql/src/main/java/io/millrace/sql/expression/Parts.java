package io.millrace.sql.expression;

import java.util.Collections;
import java.util.IdentityHashMap;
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

    /** Visits the expression and its parts, each once. */
    public static void each(Bound expression, Consumer<Bound> visitor) {
        any(expression, part -> {
            visitor.accept(part);
            return false;
        });
    }
}
