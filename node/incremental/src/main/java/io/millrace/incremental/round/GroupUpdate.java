package io.millrace.incremental.round;

import io.millrace.incremental.shape.GroupState;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Updates the {@link GroupState} of stored groups by the rows that have left them and those that have come (step 3). */
final class GroupUpdate {

    private static final int STORED = 0;
    private static final int LEFT = 1;
    private static final int COME = 2;

    private final Planning planning;
    private final int keyCount;
    private final List<GroupState.Element> elements;
    private final PlanNode input;
    private final List<AggregateCall> calls = new ArrayList<>();

    private GroupUpdate(ViewShape shape, PlanNode stored, PlanNode left, PlanNode come, Planning planning) {
        this.planning = planning;
        this.keyCount = shape.key().size();
        this.elements = shape.state().orElseThrow().elements();
        this.input = RowSets.union(marked(stored, STORED), marked(left, LEFT), marked(come, COME));
    }

    /**
     * Returns the groups as they are now, also those that have become empty. A further slot at the end is 1 for a group that must be computed anew,
     * because the row with its minimum or maximum may have left it. Each argument is a plan of groups, as {@link ResultRows} makes them.
     */
    static PlanNode of(ViewShape shape, PlanNode stored, PlanNode left, PlanNode come, Planning planning) {
        return new GroupUpdate(shape, stored, left, come, planning).plan();
    }

    private PlanNode marked(PlanNode groups, int origin) {
        return planning.computing(groups,
                Stream.concat(groups.layout().slots().stream(), Stream.of(Bound.Constant.of(NumberType.UINT8, origin)))
                        .toList());
    }

    private PlanNode plan() {
        List<Bound> keys = List.copyOf(input.layout().slots().subList(0, keyCount));
        List<Bound.Slot> keySlots = keys.stream().map(key -> planning.slot(key.type(), "key")).toList();
        List<Bound> values = new ArrayList<>();
        List<Bound> isKnown = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            GroupState.Element element = elements.get(i);
            if (element.kind() == GroupState.Kind.SUM) {
                // Integers wrap around, so the difference is right also if a sum has overflowed on the way.
                values.add(planning.cast(
                        planning.call("minus", over("sumIf", value(i), isNot(LEFT)), over("sumIf", value(i), is(LEFT))),
                        element.type()));
            } else {
                Bound hasRows = planning.call("notEquals", values.get(element.count()), Planning.flag(false));
                Extreme extreme = extreme(i);
                values.add(planning.call("if", hasRows, extreme.value(), Bound.Constant.defaultOf(element.type())));
                isKnown.add(planning.call("or", planning.call("not", hasRows), extreme.isKnown()));
            }
        }
        AggregateNode groups = new AggregateNode(input, keys, calls,
                new Layout(Stream.concat(keySlots.stream(), calls.stream().map(AggregateCall::slot)).toList()),
                keys.isEmpty());
        return planning.computing(groups,
                Stream.of(keySlots, values, List.of(planning.call("not", planning.and(isKnown))))
                        .<Bound> flatMap(List::stream)
                        .toList());
    }

    private record Extreme(Bound value, Bound isKnown) {}

    /** The best of the stored and the new values is still in the group, unless a row with that very value has left and none has come. */
    private Extreme extreme(int position) {
        GroupState.Element element = elements.get(position);
        boolean isMax = element.kind() == GroupState.Kind.MAX;
        Bound hasValue = planning.call("notEquals", value(element.count()), Planning.flag(false));
        Function<Bound, Bound> best = of -> over(isMax ? "maxIf" : "minIf", value(position),
                planning.and(List.of(of, hasValue)));
        Function<Bound, Bound> any = of -> planning.call("notEquals",
                over("countIf", planning.and(List.of(of, hasValue))), Planning.flag(false));
        Bound value = best.apply(isNot(LEFT));
        return new Extreme(value, planning.call("or", planning.call("not", any.apply(is(LEFT))),
                planning.call(isMax ? "less" : "greater", best.apply(is(LEFT)), value),
                planning.and(List.of(any.apply(is(COME)), planning.call("equals", best.apply(is(COME)), value)))));
    }

    private Bound value(int element) {
        return input.layout().slots().get(keyCount + element);
    }

    private Bound is(int origin) {
        return planning.call("equals", input.layout().slots().getLast(), Bound.Constant.of(NumberType.UINT8, origin));
    }

    private Bound isNot(int origin) {
        return planning.call("not", is(origin));
    }

    private Bound over(String aggregate, Bound... arguments) {
        calls.add(planning.aggregate(aggregate, arguments));
        return calls.getLast().slot();
    }
}
