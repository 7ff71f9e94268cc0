package io.millrace.sql.rule;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.table.QueryContext;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * How many rows a plan gives. NaN if that is not known, or if the order of the rows is one that the query asks for.
 *
 * @param asksIndexes whether a scan counts only with the granules that its indexes leave
 */
record RowCounts(QueryContext context, boolean asksIndexes) {
    double atMost(PlanNode plan) {
        return switch (plan) {
            case AggregateNode node -> node.oneGroup() ? 1 : atMost(node.input());
            case FilterNode node -> atMost(node.input());
            case LimitByNode node -> atMost(node.input());
            default -> of(plan, this::atMost);
        };
    }

    /** Rather too few than too many, and never more than {@link #atMost}. */
    double likely(PlanNode plan) {
        return plan instanceof FilterNode node
                ? Parts.conjuncts(node.condition())
                        .stream()
                        .mapToDouble(Costs::passingShare)
                        .reduce(likely(node.input()), (a, b) -> a * b)
                : of(plan, this::likely);
    }

    private double of(PlanNode plan, ToDoubleFunction<PlanNode> below) {
        return switch (plan) {
            case ScanNode node -> scanned(node);
            case ValuesNode node -> node.batches().stream().mapToDouble(Batch::rowCount).sum();
            case LimitNode node -> Math.min((double) node.limit(), below.applyAsDouble(node.input()));
            case ProjectNode _,BarrierNode _,SettingsNode _,UnionNode _ ->
                plan.inputs().stream().mapToDouble(below).sum();
            default -> Double.NaN;
        };
    }

    private double scanned(ScanNode node) {
        Optional<Long> all = node.table().exactRowCount();
        if (all.isEmpty()) {
            return Double.NaN;
        }
        return asksIndexes && node.request().filter().isPresent()
                ? (double) node.table()
                        .estimate(node.request(), context)
                        .map(left -> left.read().rows())
                        .orElse(all.get())
                : (double) all.get();
    }
}
