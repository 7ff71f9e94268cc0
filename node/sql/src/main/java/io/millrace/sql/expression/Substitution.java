package io.millrace.sql.expression;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Puts other expressions in the place of some. What was shared stays shared, also between the expressions that one substitution is
 * applied to, so that it is still evaluated once. Used by one thread.
 */
public final class Substitution {
    private final Function<Bound, @Nullable Bound> replacement;
    private final IdentityHashMap<Bound, Bound> done = new IdentityHashMap<>();

    /** @param replacement what takes an expression's place; null to look into its parts */
    public Substitution(Function<Bound, @Nullable Bound> replacement) {
        this.replacement = replacement;
    }

    public Bound apply(Bound expression) {
        Bound known = done.get(expression);
        if (known == null) {
            Bound other = replacement.apply(expression);
            known = other != null ? other : withSubstitutedChildren(expression);
            done.put(expression, known);
        }
        return known;
    }

    public List<Bound> all(List<? extends Bound> expressions) {
        return expressions.stream().map(this::apply).toList();
    }

    private Bound withSubstitutedChildren(Bound expression) {
        return switch (expression) {
            case Bound.Slot _,Bound.Constant _,Bound.Parameter _ -> expression;
            case Bound.Call c -> c.arguments().isEmpty() ? c
                    : new Bound.Call(c.function(), all(c.arguments()), c.type(), c.kernel(), c.origin());
            case Bound.HigherOrder h -> new Bound.HigherOrder(h.name(), h.function(), h.parameters(), apply(h.body()),
                    all(h.arrays()), h.type());
            case Bound.Membership m -> new Bound.Membership(all(m.values()), m.set(), m.negated(), m.type());
        };
    }
}
