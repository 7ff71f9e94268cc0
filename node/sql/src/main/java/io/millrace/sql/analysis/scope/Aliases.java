package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The names that one SELECT gives: by AS, and to the parameters of lambdas. An alias is bound once, so that it is one node of the
 * plan however often it is used. In a lambda it is bound again, because there its names may mean the lambda's parameters.
 */
public final class Aliases {

    /** @param used the aliases that it was made with: while one of them is being bound, the value may be another */
    private record Value(Bound bound, Set<String> used) {}

    /** What a lambda names, and at the bottom what the SELECT does. */
    private record Frame(Map<String, Bound> parameters, Map<String, Expression> expressions,
            Map<String, Value> values) {
        Frame(Map<String, Bound> parameters) {
            this(Map.copyOf(parameters), new LinkedHashMap<>(), new HashMap<>());
        }
    }

    private final Deque<Frame> frames = new ArrayDeque<>(List.of(new Frame(Map.of())));
    /** Those being bound, outermost first. Within itself an alias's name means something else: a column. */
    private final List<String> inProgress = new ArrayList<>();
    /** The position of the outermost alias that was skipped because it is being bound. */
    private int passedOver = Integer.MAX_VALUE;
    /** Aliases used by the innermost one in progress. */
    private Set<String> used = new HashSet<>();

    /** @return what the name stood for before, or null */
    @Nullable
    Expression define(String name, Expression expression) {
        return frames.getFirst().expressions().put(name, expression);
    }

    /** Null when there is none, or it is being bound right now, or a lambda's parameter hides it. */
    @Nullable
    Expression expression(String name) {
        int place = inProgress.indexOf(name);
        if (place >= 0) {
            passedOver = Math.min(passedOver, place);
            return null;
        }
        for (Frame frame : frames) {
            Expression found = frame.expressions().get(name);
            if (found != null || frame.parameters().containsKey(name)) {
                return found;
            }
        }
        return null;
    }

    /** @param holds whether a value that was bound before may be used here */
    Bound bind(String name, Expression expression, Function<Expression, Bound> binder, Predicate<Bound> holds) {
        Map<String, Value> values = frames.getFirst().values();
        Value known = values.get(name);
        if (known != null && holds.test(known.bound()) && Collections.disjoint(known.used(), inProgress)) {
            used.addAll(known.used());
            return known.bound();
        }
        if (inProgress.contains(name)) {
            return binder.apply(expression);
        }
        if (frames.size() > 1) {
            // An alias in a lambda is visible there, from its own place on.
            frames.getFirst().expressions().putIfAbsent(name, expression);
        }
        int place = inProgress.size();
        int passedOverBefore = passedOver;
        Set<String> usedBefore = used;
        passedOver = Integer.MAX_VALUE;
        used = new HashSet<>(Set.of(name));
        Bound value = without(name, () -> binder.apply(expression));
        if (passedOver >= place) {
            values.put(name, new Value(value, used));
            passedOver = passedOverBefore;
        } else {
            // The value is valid only within the alias that was skipped.
            passedOver = Math.min(passedOverBefore, passedOver);
        }
        usedBefore.addAll(used);
        used = usedBefore;
        return value;
    }

    /** Whether the place is within the lambda of that name. */
    public boolean isWithinLambda(String name) {
        return inProgress.contains(name)
                && frames.stream().anyMatch(f -> f.expressions().get(name) instanceof Expression.Lambda);
    }

    /** Runs while the name means a column, not the alias. */
    public <T> T without(String name, Supplier<T> action) {
        return withoutAll(List.of(name), action);
    }

    public <T> T withoutAll(List<String> names, Supplier<T> action) {
        inProgress.addAll(names);
        try {
            return action.get();
        } finally {
            names.forEach(_ -> inProgress.removeLast());
        }
    }

    public Set<String> names() {
        return frames.getLast().expressions().keySet();
    }

    void enterLambda(Map<String, ? extends Bound> parameters) {
        frames.push(new Frame(Map.copyOf(parameters)));
    }

    void leaveLambda() {
        frames.pop();
    }

    /** What a lambda's parameter stands for; null when none is called so. */
    @Nullable
    Bound parameter(String name) {
        for (Frame frame : frames) {
            Bound found = frame.parameters().get(name);
            if (found != null || frame.expressions().containsKey(name)) {
                return found;
            }
        }
        return null;
    }
}
