package io.millrace.database.table.index;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the expressions of one index in the filter of one query.
 *
 * @param expressions over slots that are named as the table's columns
 * @param columns     the table's columns by the slots of the query
 */
record IndexedExpressions(List<Bound> expressions, Map<Integer, String> columns, QueryContext context) {

    /** The position of the expression in the index, or -1. */
    int positionOf(Bound inQuery) {
        return position(own -> isSame(own, inQuery, Map.of()));
    }

    /** The position of {@code function(inQuery)}, or -1. */
    int positionOf(String function, Bound inQuery) {
        return position(own -> withoutIdleCast(own) instanceof Bound.Call call
                && call.function().name().equals(function) && isSame(call.arguments().getFirst(), inQuery, Map.of()));
    }

    private int position(Predicate<Bound> test) {
        return IntStream.range(0, expressions.size()).filter(i -> test.test(expressions.get(i))).findFirst().orElse(-1);
    }

    /** Stands for the stored values of an expression. Queries have no negative slots. */
    private Bound.Slot slot(int position) {
        return new Bound.Slot(-1 - position, expressions.get(position).type(), "index");
    }

    /** A test of the goal on stored values, one column for each expression. Empty if the goal reads anything else. */
    Optional<Predicate<List<Column>>> onStoredValues(Goal goal) {
        Bound condition = goal.condition().replace(part -> {
            int position = positionOf(part);
            return position < 0 ? null : slot(position);
        });
        if (!Parts.any(condition, Bound.Slot.class::isInstance)
                || Parts.any(condition, IndexedExpressions::needsRows)) {
            return Optional.empty();
        }
        Layout layout = new Layout(IntStream.range(0, expressions.size()).mapToObj(this::slot).toList());
        Goal stored = new Goal(condition, goal.isNegated());
        return Optional.of(values -> stored.mayHold(new Batch(layout, values, values.getFirst().rowCount())));
    }

    private static boolean needsRows(Bound part) {
        return (part instanceof Bound.Slot slot && slot.id() >= 0) || (part instanceof Bound.Call && part.isVolatile());
    }

    /** @param parameters for each lambda parameter of the index, that of the query */
    private boolean isSame(Bound inIndex, Bound inQuery, Map<Bound, Bound> parameters) {
        Bound other = withoutIdleCast(inQuery);
        return inIndex.type().equals(other.type()) && switch (withoutIdleCast(inIndex)) {
            case Bound.Slot own -> other instanceof Bound.Slot slot && own.name().equals(columns.get(slot.id()));
            case Bound.Constant own -> own.equals(other);
            case Bound.Parameter own -> other.equals(parameters.get(own));
            case Bound.Call own when isCast(own) ->
                isCast(other) && isSame(own.arguments().getFirst(), other.children().getFirst(), parameters);
            case Bound.Call own -> other instanceof Bound.Call call
                    && own.function().name().equals(call.function().name()) && haveSameChildren(own, call, parameters);
            case Bound.Membership own -> other instanceof Bound.Membership in && own.negated() == in.negated()
                    && own.set().equals(in.set()) && haveSameChildren(own, in, parameters);
            case Bound.HigherOrder own ->
                other instanceof Bound.HigherOrder call && isSameLambda(own, call, parameters);
        };
    }

    private boolean isSameLambda(Bound.HigherOrder own, Bound.HigherOrder other, Map<Bound, Bound> outer) {
        if (!own.name().equals(other.name()) || own.parameters().size() != other.parameters().size()) {
            return false;
        }
        Map<Bound, Bound> parameters = new HashMap<>(outer);
        for (int i = 0; i < own.parameters().size(); i++) {
            parameters.put(own.parameters().get(i), other.parameters().get(i));
        }
        return haveSameChildren(own, other, parameters);
    }

    private boolean haveSameChildren(Bound own, Bound other, Map<Bound, Bound> parameters) {
        List<Bound> left = own.children();
        List<Bound> right = other.children();
        return left.size() == right.size()
                && IntStream.range(0, left.size()).allMatch(i -> isSame(left.get(i), right.get(i), parameters));
    }

    /** An ALIAS column is cast to its type, even if it has that type already. */
    private static Bound withoutIdleCast(Bound value) {
        return isCast(value) && value.type().equals(value.children().getFirst().type())
                ? withoutIdleCast(value.children().getFirst())
                : value;
    }

    private static boolean isCast(Bound value) {
        return value instanceof Bound.Call call
                && (call.function().name().equals("CAST") || call.function().name().equals("_CAST"));
    }
}
