package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The open input of an aggregation. Over granules, keys and arguments are computed with the scan, where spare threads can help.
 *
 * @param node its keys and arguments are expressions over the batches of the source
 */
record AggregateInput(AggregateNode node, Operator source) {
    static AggregateInput open(AggregateNode node, Run run) {
        Map<Bound, Bound.Slot> slots = new LinkedHashMap<>();
        UnaryOperator<Bound> slotOf = value -> slots.computeIfAbsent(value,
                _ -> new Bound.Slot(slots.size(), value.type(), "input"));
        List<Bound> keys = node.keys().stream().map(slotOf).toList();
        List<AggregateCall> calls = node.calls()
                .stream()
                .map(call -> new AggregateCall(call.function(), call.arguments().stream().map(slotOf).toList(),
                        call.slot()))
                .toList();
        PlanNode computed = new ProjectNode(node.input(), List.copyOf(slots.keySet()),
                new Layout(List.copyOf(slots.values())));
        return GranuleOperator.open(computed, run)
                .map(source -> new AggregateInput(
                        new AggregateNode(computed, keys, calls, node.layout(), node.oneGroup()), source))
                .orElseGet(() -> new AggregateInput(node, Operator.open(node.input(), run)));
    }
}
