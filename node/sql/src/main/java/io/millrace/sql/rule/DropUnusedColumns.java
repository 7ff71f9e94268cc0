package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.WindowNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Keeps subqueries, views and joins from reading, computing and holding columns that no later step uses. */
final class DropUnusedColumns implements Rule.Improvement {
    /** Starts at each step that hands on only what it computes, and goes down to the next such steps. */
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        return switch (node) {
            case ProjectNode _,AggregateNode _ -> node.withInputs(List.of(
                    narrowed(node.inputs().getFirst(), Parts.slotsOf(node.expressions()), rewrite.expressions())));
            case GroupingNode sets -> sets.withInput(apply(sets.input(), rewrite));
            default -> node;
        };
    }

    /** @param used by the steps above; what the steps on the way down read is added */
    private static PlanNode narrowed(PlanNode node, Set<Bound.Slot> used, ExpressionFactory expressions) {
        return switch (node) {
            case ScanNode scan -> scan(scan, used);
            case ProjectNode project -> projection(project, used, expressions);
            case AggregateNode groups -> groups(groups, used);
            case UnionNode union -> union(union, used, expressions);
            case JoinNode _,PasteNode _ -> {
                used.addAll(Parts.slotsOf(node.expressions()));
                yield node.withInputs(node.inputs().stream().map(side -> only(side, used, expressions)).toList());
            }
            case FilterNode _,BarrierNode _,ArrayJoinNode _,LimitNode _,SettingsNode _,SortNode _,TiesNode _,LimitByNode _,WindowNode _ -> {
                used.addAll(Parts.slotsOf(node.expressions()));
                used.addAll(keysOf(node));
                yield node.withInputs(List.of(narrowed(node.inputs().getFirst(), used, expressions)));
            }
            default -> node;
        };
    }

    private static List<Bound.Slot> keysOf(PlanNode node) {
        return switch (node) {
            case SortNode sort -> slotsOf(sort.keys().stream());
            case TiesNode ties -> slotsOf(ties.keys().stream());
            case WindowNode window -> slotsOf(Stream.concat(window.partitionBy().stream(), window.orderBy().stream()));
            case LimitByNode by -> by.keys();
            default -> List.of();
        };
    }

    private static List<Bound.Slot> slotsOf(Stream<OrderColumn> keys) {
        return keys.map(OrderColumn::slot).toList();
    }

    private static List<Bound.Slot> usedOf(PlanNode node, Set<Bound.Slot> used) {
        return node.layout().slots().stream().filter(used::contains).toList();
    }

    private static PlanNode only(PlanNode node, Set<Bound.Slot> used, ExpressionFactory expressions) {
        List<Bound.Slot> slots = usedOf(node, used);
        return slots.size() == node.layout().size() ? node
                : slots.isEmpty() ? counted(node, rowSlot(expressions)) : ProjectNode.picking(node, slots);
    }

    /** Rows of which only the number matters keep one column, a constant. */
    private static ProjectNode counted(PlanNode input, Bound.Slot row) {
        return Slots.computing(input, Map.of(row, Slots.ONE));
    }

    private static Bound.Slot rowSlot(ExpressionFactory expressions) {
        return expressions.newSlot(Slots.ONE.type(), "row");
    }

    private static PlanNode scan(ScanNode scan, Set<Bound.Slot> used) {
        List<Bound.Slot> wanted = usedOf(scan, used);
        List<Bound.Slot> slots = !wanted.isEmpty() ? wanted
                : List.of(Collections.min(scan.layout().slots(), Comparator.comparingLong(Costs::of)));
        if (slots.size() == scan.layout().size()) {
            return scan;
        }
        List<String> names = slots.stream().map(scan::columnOf).toList();
        return new ScanNode(scan.table(), scan.request().withColumns(names), new Layout(slots));
    }

    private static PlanNode projection(ProjectNode project, Set<Bound.Slot> used, ExpressionFactory expressions) {
        Map<Bound.Slot, Bound> kept = new LinkedHashMap<>();
        for (Bound.Slot slot : project.layout().slots()) {
            Bound value = project.valueOf(slot);
            if (used.contains(slot) || value.isVolatile()) {
                kept.put(slot, value);
            }
        }
        if (!kept.isEmpty()) {
            return kept.size() == project.layout().size() ? project : Slots.computing(project.input(), kept);
        }
        return project.expressions().equals(List.of(Slots.ONE)) ? project
                : counted(project.input(), rowSlot(expressions));
    }

    private static PlanNode groups(AggregateNode node, Set<Bound.Slot> used) {
        List<AggregateCall> wanted = node.calls()
                .stream()
                .filter(call -> used.contains(call.slot()) || call.arguments().stream().anyMatch(Bound::isVolatile))
                .toList();
        List<AggregateCall> calls = wanted.isEmpty() && node.keys().isEmpty() ? node.calls().stream().limit(1).toList()
                : wanted;
        return calls.size() == node.calls().size() ? node : node.withCalls(calls);
    }

    private static PlanNode union(UnionNode union, Set<Bound.Slot> used, ExpressionFactory expressions) {
        List<Bound.Slot> slots = usedOf(union, used);
        if (slots.size() == union.layout().size()) {
            return union;
        }
        Layout layout = new Layout(slots.isEmpty() ? List.of(rowSlot(expressions)) : slots);
        List<PlanNode> inputs = new ArrayList<>();
        for (PlanNode input : union.inputs()) {
            Substitution own = Slots.replacing(union.layout(), input.layout().slots());
            inputs.add(new ProjectNode(input, slots.isEmpty() ? List.of(Slots.ONE) : own.all(slots), layout));
        }
        return new UnionNode(inputs, layout);
    }
}
