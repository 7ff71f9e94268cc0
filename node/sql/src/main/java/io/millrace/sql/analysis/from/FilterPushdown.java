package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.table.ScanFilter;
import io.millrace.sql.table.ScanRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a filter down into a plan that is already built, such as a view's, so that its scans can use indexes. It passes only steps where
 * the rows that it drops do not affect the others. The caller still applies the whole filter.
 */
record FilterPushdown(ExpressionBinder binder) {
    PlanNode into(PlanNode plan, @Nullable Bound filter) {
        // A materialized view is planned for each block, and a block has no index.
        return filter == null || binder.scope().analyzer().isMaterializedView() ? plan
                : push(plan, Parts.conjuncts(filter));
    }

    private PlanNode push(PlanNode plan, List<Bound> offered) {
        List<Bound> conditions = usable(offered, plan);
        if (conditions.isEmpty()) {
            return plan;
        }
        return switch (plan) {
            case ScanNode n -> scan(n, conditions);
            case FilterNode n when !n.condition().isVolatile() ->
                new FilterNode(push(n.input(), conditions), n.condition());
            case ProjectNode n when isStable(n.expressions()) -> new ProjectNode(
                    push(n.input(), replaced(conditions, n.layout(), n.expressions())), n.expressions(), n.layout());
            case ArrayJoinNode n when isStable(n.arrays()) ->
                new ArrayJoinNode(push(n.input(), conditions), n.arrays(), n.layout(), n.keepEmpty());
            case AggregateNode n when !n.oneGroup() && isStable(n.keys())
                    && n.calls().stream().allMatch(call -> isStable(call.arguments())) ->
                groups(n, conditions);
            case SortNode n when n.limit() == Long.MAX_VALUE ->
                new SortNode(push(n.input(), conditions), n.keys(), n.limit());
            case UnionNode n -> new UnionNode(n.inputs()
                    .stream()
                    .map(input -> push(input, replaced(conditions, n.layout(), input.layout().slots())))
                    .toList(), n.layout());
            case SettingsNode n -> new SettingsNode(push(n.input(), conditions), n.settings());
            default -> plan;
        };
    }

    /** Those that can be computed from the plan's rows, without an error for a row that they would never have seen. */
    static List<Bound> usable(List<Bound> conditions, PlanNode plan) {
        return conditions.stream()
                .filter(part -> !part.mayThrow() && !part.isVolatile() && JoinCondition.isOf(part, plan.layout()::has))
                .toList();
    }

    private static boolean isStable(List<Bound> expressions) {
        return expressions.stream().noneMatch(Bound::isVolatile);
    }

    /** @param values of the layout's first slots */
    private static List<Bound> replaced(List<Bound> conditions, Layout layout, List<? extends Bound> values) {
        Substitution substitution = new Substitution(
                part -> part instanceof Bound.Slot slot && layout.positionOf(slot.id()) < values.size()
                        ? values.get(layout.positionOf(slot.id()))
                        : null);
        return conditions.stream().map(substitution::apply).toList();
    }

    /** An index alone would leave parts of the unwanted groups. */
    private PlanNode groups(AggregateNode node, List<Bound> conditions) {
        List<Bound> ofKeys = usable(replaced(conditions, node.layout(), node.keys()), node.input());
        return new AggregateNode(JoinPlan.filtered(push(node.input(), ofKeys), ofKeys), node.keys(), node.calls(),
                node.layout(), false);
    }

    private PlanNode scan(ScanNode node, List<Bound> conditions) {
        ScanRequest before = node.request();
        List<Bound> all = Stream.concat(
                before.filter().stream().flatMap(filter -> Parts.conjuncts(filter.condition()).stream()),
                conditions.stream()).toList();
        Bound filter = Objects.requireNonNull(JoinCondition.all(all, binder));
        Map<Integer, String> names = node.layout()
                .slots()
                .stream()
                .collect(Collectors.toMap(Bound.Slot::id,
                        slot -> before.columns().get(node.layout().positionOf(slot.id()))));
        ScanRequest request = new ScanRequest(before.columns(),
                RangePredicate.of(filter, names, binder.calls(), binder.scope().analyzer().context().serverZone()),
                OptionalLong.empty(), before.isFinal(), Optional.of(new ScanFilter(filter, names)));
        return new ScanNode(node.table(), request, node.layout());
    }
}
