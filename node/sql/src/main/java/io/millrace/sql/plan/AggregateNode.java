package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Groups rows by keys. The layout has the keys' slots, then the calls'. Without keys there is one group, also when there are no
 * rows; with keys there are as many as combinations came.
 *
 * @param enoughGroups any this many groups will do, each with all its rows
 */
public record AggregateNode(PlanNode input, List<Bound> keys, List<AggregateCall> calls, Layout layout,
        boolean oneGroup, long enoughGroups) implements UnaryNode {
    /** All groups are wanted. */
    public AggregateNode(PlanNode input, List<Bound> keys, List<AggregateCall> calls, Layout layout, boolean oneGroup) {
        this(input, keys, calls, layout, oneGroup, Long.MAX_VALUE);
    }

    public AggregateNode {
        keys = List.copyOf(keys);
        calls = List.copyOf(calls);
    }

    /** The same groups with other aggregates. */
    public AggregateNode withCalls(List<AggregateCall> others) {
        return new AggregateNode(input, keys, others, new Layout(
                Stream.concat(layout.slots().stream().limit(keys.size()), others.stream().map(AggregateCall::slot))
                        .toList()),
                oneGroup, enoughGroups);
    }

    /** The same with each key and each argument changed, in this order. */
    public AggregateNode map(UnaryOperator<Bound> change) {
        List<Bound> newKeys = keys.stream().map(change).toList();
        List<AggregateCall> newCalls = calls.stream().map(call -> call.map(change)).toList();
        return new AggregateNode(input, newKeys, newCalls, layout, oneGroup, enoughGroups);
    }

    @Override
    public List<Bound> expressions() {
        return Stream.concat(keys.stream(), calls.stream().flatMap(call -> call.arguments().stream())).toList();
    }
}
