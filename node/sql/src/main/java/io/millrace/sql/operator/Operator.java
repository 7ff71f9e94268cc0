package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OuterRowsNode;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.RecursionNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.TiesNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.plan.WindowNode;
import org.jspecify.annotations.Nullable;

/** Pulls batches. Owned by the thread that runs the query. */
public interface Operator extends AutoCloseable {
    /** The operator that runs a node. The caller closes it. */
    static Operator open(PlanNode plan, Run run) {
        return switch (plan) {
            case AggregateNode node -> new AggregateOperator(node, run);
            case ArrayJoinNode node -> new ArrayJoinOperator(node, run);
            case BarrierNode node -> open(node.input(), run);
            case GroupingNode node -> new GroupingOperator(node, run);
            case WindowNode node -> new WindowOperator(node, run);
            case FillNode node -> new FillOperator(node, run);
            case TiesNode node -> new TiesOperator(node, run);
            case FilterNode node ->
                GranuleOperator.open(node, run)
                        .orElseGet(() -> new BatchOperator(open(node.input(), run), BatchOperator.filter(node)));
            case LimitByNode node -> DistinctOperator.open(node, run).orElseGet(() -> new LimitByOperator(node, run));
            case LimitNode node -> new LimitOperator(node, run);
            case ProjectNode node ->
                GranuleOperator.open(node, run)
                        .orElseGet(() -> new BatchOperator(open(BatchOperator.sourceOf(node), run),
                                BatchOperator.projection(node)));
            case ExchangeNode node -> ExchangeOperator.open(node, run);
            case ScanNode node when node.table().spread().isPresent() ->
                open(new ExchangeNode(node.table(), node), run);
            case ScanNode node -> GranuleOperator.open(node, run).orElseGet(() -> new ScanOperator(node, run));
            case SortNode node -> SortOperator.open(node, run);
            case UnionNode node -> new UnionOperator(node, run);
            case ValuesNode node -> new ValuesOperator(node, run);
            case SetFilterNode node -> new SetFilterOperator(node, run);
            case RecursionNode node -> new RecursionOperator(node, run);
            case PasteNode node -> new PasteOperator(node, run);
            case JoinNode node -> run.join(node);
            case OuterRowsNode node -> new ValuesOperator(new ValuesNode(node.layout(), run.outerRows()), run);
            case SettingsNode node -> open(node.input(), run.below(node));
        };
    }

    /** The next batch with at least one row, or null at the end. */
    @Nullable
    Batch next();

    @Override
    void close();
}
