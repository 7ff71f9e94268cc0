package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes the row of WITH TOTALS from its aggregation to the top of a plan. Expressions apply to it; filters and limits do not. */
public final class TotalsRow {
    private TotalsRow() {}

    /** One row in the plan's layout, or null. Called after the plan's last batch. */
    public static @Nullable Batch of(PlanNode plan, Run run) {
        return switch (plan) {
            case GroupingNode node -> node.hasTotals() ? aggregated(node, run) : null;
            case AggregateNode _,BarrierNode _ -> null; // totals of a view would count its hidden rows
            case SettingsNode node -> of(node.input(), run.below(node));
            case ProjectNode node ->
                through(node.input(), run, row -> new ProjectNode(row, node.expressions(), node.layout()));
            case ArrayJoinNode node ->
                through(node.input(), run, row -> new ArrayJoinNode(row, node.arrays(), node.layout(), true));
            case WindowNode node -> through(node.input(), run,
                    row -> new WindowNode(row, node.partitionBy(), node.orderBy(), node.calls(), node.layout()));
            default -> passedOn(plan, run);
        };
    }

    private static @Nullable Batch aggregated(GroupingNode node, Run run) {
        if (run.totalsOf(node) == null) {
            // A limit ended the query before it came to this node.
            try (Operator operator = Operator.open(node, run)) {
                operator.next();
            }
        }
        return run.totalsOf(node);
    }

    private static @Nullable Batch through(PlanNode input, Run run, UnaryOperator<PlanNode> step) {
        Batch row = of(input, run);
        if (row == null) {
            return null;
        }
        try (Operator operator = Operator.open(step.apply(new ValuesNode(row.layout(), List.of(row))), run)) {
            Batch result = operator.next();
            return result == null ? null : result.slice(0, 1);
        }
    }

    /** Each column comes from the first input whose totals have it, or takes its default. */
    private static @Nullable Batch passedOn(PlanNode node, Run run) {
        List<Batch> rows = node.inputs().stream().flatMap(input -> Stream.ofNullable(of(input, run))).toList();
        if (rows.isEmpty()) {
            return null;
        }
        List<Column> columns = new ArrayList<>();
        for (Bound.Slot slot : node.layout().slots()) {
            columns.add(rows.stream()
                    .filter(row -> row.layout().has(slot.id()))
                    .findFirst()
                    .map(row -> row.column(slot.id()))
                    .orElseGet(() -> Columns.defaults(slot.type(), 1)));
        }
        return new Batch(node.layout(), columns, 1);
    }
}
