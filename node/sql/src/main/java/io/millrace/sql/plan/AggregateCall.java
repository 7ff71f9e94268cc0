package io.millrace.sql.plan;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.expression.Bound;
import java.util.List;
import java.util.function.UnaryOperator;

/** An aggregate function over expressions; its value per group is at {@code slot} of the aggregation's output. */
public record AggregateCall(AggregateFunction function, List<Bound> arguments, Bound.Slot slot) {
    public AggregateCall {
        arguments = List.copyOf(arguments);
    }

    /** The same call with each argument changed. */
    public AggregateCall map(UnaryOperator<Bound> change) {
        return new AggregateCall(function, arguments.stream().map(change).toList(), slot);
    }
}
