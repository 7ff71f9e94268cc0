package io.millrace.sql.plan;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TableSpread;
import java.util.List;
import java.util.Optional;

/**
 * The rows that a fragment gives on each shard of a table. The fragment is no input: nothing of it runs here, and rules leave it alone.
 *
 * @param table in the fragment, it and every other table mean the rows of one shard
 * @param spread of the table
 * @param order in which each shard gives its rows, and in which they are merged; empty if they come as they are ready
 */
public record ExchangeNode(TableSource table, TableSpread spread, PlanNode fragment,
        List<OrderColumn> order) implements PlanNode {
    /** In the columns of a scan, it stands before the SQL of a constant that each shard knows for itself. */
    public static final String ON_SHARD = "_on_shard ";
    /** The SQL for a shard's number. */
    public static final String SHARD_NUMBER = "shardNum()";

    public ExchangeNode {
        order = List.copyOf(order);
    }

    public ExchangeNode(TableSource table, PlanNode fragment) {
        this(table, table.spread().orElseThrow(), fragment, List.of());
    }

    public boolean isSorted() {
        return !order.isEmpty();
    }

    /** @param other keeps the order */
    public ExchangeNode withFragment(PlanNode other) {
        return new ExchangeNode(table, spread, other, order);
    }

    /** The scan of the table, if a shard gives no rows unless that has some. */
    public Optional<ScanRequest> decidingScan() {
        PlanNode node = fragment;
        while (followsFirstInput(node)) {
            node = node.inputs().getFirst();
        }
        return node instanceof ScanNode scan && scan.table().equals(table) ? Optional.of(scan.request())
                : Optional.empty();
    }

    /** The column of the table whose values a slot of the fragment has. */
    public Optional<String> columnOf(Bound value) {
        PlanNode node = fragment;
        Bound below = value;
        while (below instanceof Bound.Slot slot && node.layout().has(slot.id())) {
            int position = node.layout().positionOf(slot.id());
            if (!followsFirstInput(node)) {
                return node instanceof ScanNode scan && scan.table().equals(table)
                        ? Optional.of(scan.columnOf(slot))
                        : Optional.empty();
            }
            if (node instanceof ProjectNode
                    || (node instanceof AggregateNode groups && position < groups.keys().size())) {
                below = node.expressions().get(position);
            }
            node = node.inputs().getFirst();
        }
        return Optional.empty();
    }

    /** Whether each row of a step comes from rows of its first input. */
    private static boolean followsFirstInput(PlanNode step) {
        return step instanceof UnaryNode
                || (step instanceof JoinNode join && !join.kind().isSwapped() && join.kind() != JoinNode.Kind.FULL);
    }

    @Override
    public Layout layout() {
        return fragment.layout();
    }
}
