package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.WindowCalls;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.window.WindowFunction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the window functions of one SELECT: a node for each way of sorting. */
final class WindowStep {
    private final Analyzer analyzer;
    private final WindowCalls windows;
    private final Map<Bound.Slot, Bound.Slot> planned = new HashMap<>();

    WindowStep(Analyzer analyzer, WindowCalls windows) {
        this.analyzer = analyzer;
        this.windows = windows;
    }

    /** @param overInput puts an expression over the slots of the input */
    PlanNode plan(PlanNode input, UnaryOperator<Bound> overInput) {
        PlanNode node = input;
        for (WindowCalls.Sorting sorting : windows.calls()
                .keySet()
                .stream()
                .map(WindowCalls.Call::sorting)
                .distinct()
                .toList()) {
            node = plan(node, sorting, overInput);
        }
        return node;
    }

    /** A call's slot with its final type, which group_by_use_nulls may have changed; null for any other slot. */
    Bound.@Nullable Slot resultOf(Bound.Slot slot) {
        return planned.get(slot);
    }

    private PlanNode plan(PlanNode input, WindowCalls.Sorting sorting, UnaryOperator<Bound> overInput) {
        Projection keys = new Projection(analyzer);
        input.layout().slots().forEach(slot -> keys.add(slot, slot));
        List<OrderColumn> partitionBy = sorting.partitionBy()
                .stream()
                .map(key -> new OrderColumn(keys.slotOf(overInput.apply(key)), false, false))
                .toList();
        List<OrderColumn> orderBy = sorting.orderBy()
                .stream()
                .map(key -> new OrderColumn(keys.slotOf(overInput.apply(key.value())), key.descending(),
                        key.nullsFirst()))
                .toList();
        PlanNode keyed = keys.over(input);
        List<Bound.Slot> slots = new ArrayList<>(keyed.layout().slots());
        List<WindowNode.Call> calls = new ArrayList<>();
        windows.calls().forEach((call, slot) -> {
            if (call.sorting().equals(sorting)) {
                List<Bound> arguments = call.arguments().stream().map(overInput).toList();
                WindowFunction function = windows.function(call, arguments);
                calls.add(new WindowNode.Call(function, arguments));
                slots.add(new Bound.Slot(slot.id(), function.declaredType(), slot.name()));
                planned.put(slot, slots.getLast());
            }
        });
        return new WindowNode(keyed, partitionBy, orderBy, calls, new Layout(slots));
    }

    /**
     * The calls of arrayJoin that multiply the rows only after the windows, because nothing before needs them.
     *
     * @param earlier what GROUP BY and HAVING read
     */
    List<SelectScope.Unfolding> unfoldingsAfter(List<SelectScope.Unfolding> unfoldings, Stream<Bound> earlier) {
        if (windows.calls().isEmpty()) {
            return List.of();
        }
        Set<Bound> needed = new HashSet<>();
        Stream.concat(earlier, windows.calls().keySet().stream().flatMap(WindowCalls.Call::inputs))
                .forEach(input -> Parts.each(input, needed::add));
        for (SelectScope.Unfolding unfolding : unfoldings.reversed()) {
            if (needed.contains(unfolding.slot())) {
                windows.refuseWindow(unfolding.array(), "in an arrayJoin that is needed before the windows");
                Parts.each(unfolding.array(), needed::add);
            }
        }
        return unfoldings.stream().filter(unfolding -> !needed.contains(unfolding.slot())).toList();
    }
}
