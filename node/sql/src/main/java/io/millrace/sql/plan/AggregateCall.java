package io.millrace.sql.plan;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.expression.Bound;
import java.util.List;

/** An aggregate function over expressions; its value per group is at {@code slot} of the aggregation's output. */
public record AggregateCall(AggregateFunction function, List<Bound> arguments, Bound.Slot slot) {
    public AggregateCall {
        arguments = List.copyOf(arguments);
    }
}
