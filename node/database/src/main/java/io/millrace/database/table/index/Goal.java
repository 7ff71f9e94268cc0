package io.millrace.database.table.index;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A part of a filter that must be true for a row to pass, or false if it stands under NOT. NULL is neither. */
record Goal(Bound condition, boolean isNegated) {

    /** The name of the outermost function; empty if the condition is no call. */
    String function() {
        return condition instanceof Bound.Call call ? call.function().name() : "";
    }

    /** Whether the goal means that {@code positive} holds. */
    boolean asks(String positive, String negative) {
        return function().equals(isNegated ? negative : positive);
    }

    /** The IN that must hold, if the goal is one. */
    Optional<Bound.Membership> membership() {
        return condition instanceof Bound.Membership in && in.negated() == isNegated ? Optional.of(in)
                : Optional.empty();
    }

    /** The only argument that is not constant. */
    Optional<Bound> operand() {
        List<Bound> varying = condition.children()
                .stream()
                .filter(child -> !(child instanceof Bound.Constant))
                .toList();
        return varying.size() == 1 && !condition.isVolatile() && !(condition instanceof Bound.HigherOrder)
                ? Optional.of(varying.getFirst())
                : Optional.empty();
    }

    /** The first constant argument. */
    Optional<Bound.Constant> constant() {
        return condition.children()
                .stream()
                .filter(Bound.Constant.class::isInstance)
                .map(Bound.Constant.class::cast)
                .findFirst();
    }

    /** Whether any row satisfies the goal. True also if that cannot be computed: the scan will then decide. */
    boolean mayHold(Batch rows) {
        return ValueErrors.attempt(() -> {
            byte[] truths = LogicFunctions.truths(new Evaluator(rows).evaluate(condition), condition.type(),
                    rows.rowCount());
            return IntStream.range(0, rows.rowCount()).anyMatch(row -> truths[row] == (isNegated ? 0 : 1));
        }).orElse(true);
    }
}
