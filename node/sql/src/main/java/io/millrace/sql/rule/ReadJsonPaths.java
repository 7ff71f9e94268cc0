package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.table.PathColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Columns;
import io.millrace.values.type.dynamic.JsonType;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * {@code json.a.b} becomes a column of the scan, which then reads only that path. It runs after the rules that compare
 * expressions with those of keys, indexes and projections.
 */
final class ReadJsonPaths implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (node instanceof GroupingNode sets) {
            return sets.withInput(apply(sets.input(), rewrite));
        }
        boolean isKnown = node instanceof ProjectNode || node instanceof FilterNode || node instanceof AggregateNode
                || node instanceof ArrayJoinNode || node instanceof JoinNode;
        if (!isKnown || node.inputs()
                .stream()
                .flatMap(input -> input.layout().slots().stream())
                .noneMatch(slot -> slot.type() instanceof JsonType)) {
            return node;
        }
        Uses uses = new Uses(node.inputs(), new PathSupply(rewrite.expressions()));
        node.expressions().forEach(uses.substitution::apply);
        if (!uses.isAnyReplaced) {
            return node;
        }
        PlanNode result = withExpressions(node.withInputs(uses.inputs), uses.substitution);
        return result.layout().slots().equals(node.layout().slots()) ? result
                : ProjectNode.picking(result, node.layout().slots());
    }

    private static PlanNode withExpressions(PlanNode node, Substitution paths) {
        return switch (node) {
            case ProjectNode n -> new ProjectNode(n.input(), paths.all(n.expressions()), n.layout());
            case FilterNode n -> new FilterNode(n.input(), paths.apply(n.condition()));
            case AggregateNode n -> n.map(paths::apply);
            case ArrayJoinNode n -> new ArrayJoinNode(n.input(), paths.all(n.arrays()), n.layout(), n.keepEmpty());
            case JoinNode n -> new JoinNode(n.left(), n.right(), paths.all(n.leftKeys()), paths.all(n.rightKeys()),
                    n.pairCondition() == null ? null : paths.apply(n.pairCondition()), n.asof(), n.kind(), n.layout());
            default -> node;
        };
    }

    /** Replaces the paths in the expressions of one node by slots, and has the node's inputs supply these. */
    private static final class Uses {
        private final List<PlanNode> inputs;
        private final PathSupply supply;
        private final Substitution substitution = new Substitution(this::replacement);
        private boolean isAnyReplaced;

        Uses(List<PlanNode> inputs, PathSupply supply) {
            this.inputs = new ArrayList<>(inputs);
            this.supply = supply;
        }

        private @Nullable Bound replacement(Bound expression) {
            if (!(expression instanceof Bound.Call call)) {
                return null;
            }
            OptionalInt place = call.placeTakenByType();
            Bound unpacked = place.isEmpty() ? null
                    : slotOf(call.arguments().get(place.getAsInt()), PathColumn.UNPACKED);
            if (unpacked == null) {
                return slotOf(call, "");
            }
            return call.overUnpacked(IntStream.range(0, call.arguments().size())
                    .mapToObj(i -> i == place.getAsInt() ? unpacked : substitution.apply(call.arguments().get(i)))
                    .toList());
        }

        /** Null unless the expression is a path that a scan can read. */
        private @Nullable Bound slotOf(Bound expression, String form) {
            if (!(expression instanceof Bound.Call call && call.function().name().equals("getSubcolumn")
                    && call.arguments().getFirst() instanceof Bound.Slot json && json.type() instanceof JsonType
                    && call.arguments().getLast() instanceof Bound.Constant name
                    && Columns.full(name.value()) instanceof StringColumn path)) {
                return null;
            }
            for (int i = 0; i < inputs.size(); i++) {
                PathSupply.Supplied supplied = supply.from(inputs.get(i), json, path.stringAt(0) + form);
                if (supplied != null) {
                    inputs.set(i, supplied.plan());
                    isAnyReplaced = true;
                    return supplied.slot();
                }
            }
            return null;
        }
    }
}
