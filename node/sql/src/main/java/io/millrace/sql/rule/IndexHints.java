package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.table.ScanFilter;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tells scans what a filter above them asks for, so that they skip granules. The filter still has to be applied. */
record IndexHints(Rewrite rewrite) {
    /** The very same plan if its scans know it all. */
    PlanNode into(PlanNode plan, List<Bound> offered) {
        List<Bound> conditions = offered.stream()
                .filter(condition -> !condition.isVolatile() && Parts.readsOnly(condition, plan.layout()))
                .toList();
        if (conditions.isEmpty() || Effects.countsRows(plan)) {
            return plan;
        }
        return switch (plan) {
            case ScanNode node -> scan(node, conditions);
            case ProjectNode node -> node.withInput(into(node.input(), replaced(conditions, node, node.expressions())));
            case UnionNode node -> node.withInputs(node.inputs()
                    .stream()
                    .map(input -> into(input, replaced(conditions, node, input.layout().slots())))
                    .toList());
            case SortNode node when node.limit() == Long.MAX_VALUE -> node.withInput(into(node.input(), conditions));
            case SettingsNode view when view.definer().isPresent() ->
                view.withInput(into(view.input(), conditions.stream().filter(Effects::isHarmless).toList()));
            case BarrierNode node ->
                node.withInput(into(node.input(), conditions.stream().filter(Effects::isHarmless).toList()));
            case FilterNode _,ArrayJoinNode _,SettingsNode _ ->
                plan.withInputs(List.of(into(plan.inputs().getFirst(), conditions)));
            default -> plan;
        };
    }

    private static List<Bound> replaced(List<Bound> conditions, PlanNode node, List<? extends Bound> values) {
        return conditions.stream().map(Slots.replacing(node.layout(), values)::apply).filter(Costs::isSmall).toList();
    }

    private PlanNode scan(ScanNode node, List<Bound> conditions) {
        ScanRequest request = node.request();
        Set<Bound> all = new LinkedHashSet<>();
        request.filter().ifPresent(filter -> all.addAll(Parts.conjuncts(filter.condition())));
        if (!all.addAll(conditions.stream().flatMap(condition -> Parts.conjuncts(condition).stream()).toList())) {
            return node;
        }
        Bound condition = rewrite.expressions().and(List.copyOf(all));
        return new ScanNode(node.table(),
                request.withFilter(new ScanFilter(condition, names(node)), ranges(condition, node, rewrite)),
                node.layout());
    }

    /** What a condition says about the ranges of a scan's columns. */
    static Optional<ScanPredicate> ranges(Bound condition, ScanNode scan, Rewrite rewrite) {
        return RangePredicate.of(condition, names(scan), rewrite.expressions(), rewrite.context().serverZone());
    }

    private static Map<Integer, String> names(ScanNode scan) {
        Map<Integer, String> names = new HashMap<>();
        for (int i = 0; i < scan.layout().size(); i++) {
            names.put(scan.layout().slots().get(i).id(), scan.request().columns().get(i));
        }
        return names;
    }
}
