package io.millrace.incremental.round;

import io.millrace.incremental.shape.GroupState;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.rule.Effects;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes the plans that give rows of the result. A <i>computed</i> row has the columns of the {@link ResultTable} but for the version. A plan of
 * <i>groups</i> has the keys of GROUP BY, and then the elements of the {@link GroupState} or, without one, the query's aggregates.
 */
record ResultRows(ViewShape shape, Planning planning) {

    /** Returns the computed rows of the query's joined and filtered rows. */
    PlanNode ofRows(PlanNode rows) {
        return shape.grouping().isPresent() ? ofGroups(groups(rows))
                : planning.computing(rows,
                        Stream.concat(shape.outputs().stream(), Stream.of(Planning.flag(false))).toList());
    }

    PlanNode groups(PlanNode rows) {
        AggregateNode written = (AggregateNode) shape.grouping().orElseThrow().groups().withInput(rows);
        if (shape.state().isEmpty()) {
            return written;
        }
        List<GroupState.Element> elements = shape.state().get().elements();
        AggregateNode groups = written.withCalls(elements.stream().map(GroupState.Element::call).toList());
        return planning.computing(
                groups, Stream
                        .concat(keysOf(groups).stream(),
                                elements.stream()
                                        .map(element -> element.call().slot().type().isNullable()
                                                ? planning.call("ifNull", element.call().slot(),
                                                        Bound.Constant.defaultOf(element.type()))
                                                : element.call().slot()))
                        .toList());
    }

    List<Bound.Slot> keysOf(PlanNode groups) {
        return groups.layout().slots().subList(0, shape.key().size());
    }

    /** The slots of a plan of groups after its keys. */
    List<Bound.Slot> valuesOf(PlanNode groups) {
        return groups.layout().slots().subList(shape.key().size(), groups.layout().size());
    }

    PlanNode ofGroups(PlanNode groups) {
        ViewShape.Grouping grouping = shape.grouping().orElseThrow();
        List<Bound.Slot> values = valuesOf(groups);
        List<Bound> asInQuery = Stream.concat(keysOf(groups).stream(), grouping.state()
                .map(state -> state.uses().stream().map(use -> state.valueOf(use, values, planning)))
                .orElseGet(() -> values.stream().map(Bound.class::cast))).toList();
        Layout ofQuery = grouping.groups().layout();
        UnaryOperator<Bound> overGroups = value -> value
                .replace(part -> part instanceof Bound.Slot slot ? asInQuery.get(ofQuery.positionOf(slot.id())) : null);
        Bound isShown = grouping.having().map(overGroups).map(planning::holds).orElse(Planning.flag(true));
        List<Bound> outputs = shape.outputs().stream().map(overGroups).toList();
        if (grouping.state().isEmpty()) {
            return planning.computing(new FilterNode(groups, isShown),
                    Stream.concat(outputs.stream(), Stream.of(Planning.flag(false))).toList());
        }
        // A group that HAVING refuses is stored for its state. The query does not compute its columns, so they must not fail here either.
        Stream<Bound> guarded = outputs.stream()
                .map(output -> grouping.having().isEmpty() || Effects.isHarmless(output) ? output
                        : planning.cast(planning.call("if", isShown, output, Bound.Constant.defaultOf(output.type())),
                                output.type()));
        return planning.computing(groups, Stream.concat(guarded,
                Stream.of(planning.cast(planning.call("tuple", List.<Bound> copyOf(values)),
                        grouping.state().get().type()), planning.call("not", isShown)))
                .toList());
    }
}
