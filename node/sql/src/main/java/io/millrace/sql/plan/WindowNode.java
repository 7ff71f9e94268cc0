package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.window.WindowFunction;
import java.util.List;

/** Sorts by both lists of keys and computes window functions. The layout has the input's slots, then one for each call. */
public record WindowNode(PlanNode input, List<OrderColumn> partitionBy, List<OrderColumn> orderBy, List<Call> calls,
        Layout layout) implements UnaryNode {
    /** A function over expressions of the input. */
    public record Call(WindowFunction function, List<Bound> arguments) {
        public Call {
            arguments = List.copyOf(arguments);
        }
    }

    public WindowNode {
        partitionBy = List.copyOf(partitionBy);
        orderBy = List.copyOf(orderBy);
        calls = List.copyOf(calls);
    }

    @Override
    public List<Bound> expressions() {
        return calls.stream().flatMap(call -> call.arguments().stream()).toList();
    }
}
