package io.millrace.sql.explain;

import io.millrace.sql.operator.KeyOrderOperator;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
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
import io.millrace.sql.projection.ProjectedTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What EXPLAIN says about one node of a plan.
 *
 * @param memory whether its operator streams, or what it holds
 */
record StepText(String name, String description, String memory, List<String> actions) {
    private static final String STREAMS = "streams";

    private StepText(String name, String description, String memory, String... actions) {
        this(name, description, memory, Stream.of(actions).filter(action -> !action.endsWith(": ")).toList());
    }

    static StepText of(PlanNode plan, BoundText text, QueryContext context) {
        return switch (plan) {
            case ScanNode node -> scan(node);
            case ExchangeNode node ->
                new StepText("ReadFromRemote", node.spread().shardCount() + " shards run the steps below",
                        "holds a few batches of each shard", "Source: " + node.spread().source(),
                        "Merged by: " + order(node.order(), text));
            case ValuesNode _ -> new StepText("ReadFromPreparedSource", "", STREAMS);
            case OuterRowsNode _ -> new StepText("ReadFromOuterQuery", "", STREAMS);
            case FilterNode node -> new StepText("Filter", "", STREAMS, "Condition: " + text.of(node.condition()));
            case BarrierNode node -> new StepText("RowPolicy", node.table(), STREAMS);
            case ProjectNode node ->
                new StepText("Expression", "", STREAMS, "Output: " + text.list(node.expressions()));
            case ArrayJoinNode node -> new StepText("ArrayJoin", node.keepEmpty() ? "LEFT" : "", STREAMS,
                    "Arrays: " + text.list(node.arrays()));
            case AggregateNode node ->
                new StepText("Aggregating",
                        node.enoughGroups() == Long.MAX_VALUE ? "" : "any " + node.enoughGroups() + " groups",
                        "holds all groups", "Keys: " + text.list(node.keys()),
                        "Aggregates: " + text.list(node.calls().stream().map(AggregateCall::slot).toList()));
            case SortNode node when node.readsInOrder() && KeyOrderOperator.isPossible(node, context) ->
                new StepText("Sorting", "reads in order",
                        "holds a granule of each part", "Order: " + order(node.keys(), text));
            case SortNode node ->
                new StepText("Sorting", "", node.limit() == Long.MAX_VALUE ? "holds all rows" : "holds the first rows",
                        "Order: " + order(node.keys(), text));
            case LimitNode node -> new StepText("Limit", limit(node.limit(), node.offset()), STREAMS);
            case LimitByNode node -> new StepText("LimitBy", limit(node.limit(), node.offset()), "holds all keys",
                    "Keys: " + text.list(node.keys()));
            case TiesNode node -> new StepText("Limit", limit(node.limit(), node.offset()) + " WITH TIES", STREAMS);
            case GroupingNode node -> new StepText("GroupingSets", node.hasTotals() ? "WITH TOTALS" : "",
                    "holds all groups", "Sets: " + node.sets().size());
            case WindowNode node -> new StepText("Window", "",
                    node.partitionBy().isEmpty() ? "holds all rows" : "sorts all rows, holds a few partitions",
                    "Partition: " + text.list(node.partitionBy().stream().map(OrderColumn::slot).toList()),
                    "Order: " + order(node.orderBy(), text));
            case FillNode node -> new StepText("Filling", "", STREAMS, "Keys: " + text.list(node.keys()));
            case JoinNode node -> join(node, text);
            case PasteNode _ -> new StepText("Join", "PASTE", STREAMS);
            case UnionNode _ -> new StepText("Union", "", STREAMS);
            case SetFilterNode node ->
                new StepText(node.keepsMatched() ? "Intersect" : "Except", "", "holds the distinct right rows");
            case RecursionNode node -> new StepText("Recursion", node.name(), "holds the rows of two steps");
            case SettingsNode node when node.definer().isPresent() -> new StepText("View", "with a definer", STREAMS);
            case SettingsNode node ->
                new StepText("Settings", String.join(", ", new TreeSet<>(node.settings().texts().keySet())), STREAMS);
        };
    }

    private static StepText scan(ScanNode node) {
        TableDefinition table = node.table().definition();
        return new StepText(table.engine().endsWith("MergeTree") ? "ReadFromMergeTree" : "ReadFromStorage",
                node.table() instanceof ProjectedTable projected ? projected.projectionName()
                        : table.fullName() + (node.request().isFinal() ? " FINAL" : ""),
                STREAMS,
                "Columns: " + String.join(", ", node.request().columns()));
    }

    private static StepText join(JoinNode node, BoundText text) {
        AsofCondition asof = node.asof();
        String kind = node.kind().name().replace('_', ' ');
        String condition = text.list(Stream.ofNullable(node.pairCondition()).toList());
        if (asof != null) {
            kind = node.kind().keepsUnmatched() ? "LEFT ASOF" : "ASOF";
            condition = text.of(asof.left()) + (asof.looksBack() ? " >" : " <") + (asof.isStrict() ? " " : "= ")
                    + text.of(asof.right());
        }
        return new StepText("Join", kind, node.kind().isSwapped() ? "holds the left side" : "holds the right side",
                "Left keys: " + text.list(node.leftKeys()), "Right keys: " + text.list(node.rightKeys()),
                "Condition: " + condition);
    }

    private static String order(List<OrderColumn> keys, BoundText text) {
        return keys.stream()
                .map(key -> text.of(key.slot()) + (key.descending() ? " DESC" : " ASC"))
                .collect(Collectors.joining(", "));
    }

    private static String limit(long limit, long offset) {
        return (limit == Long.MAX_VALUE ? "all" : Long.toString(limit)) + (offset == 0 ? "" : " after " + offset);
    }
}
