package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.group.Aggregator;
import io.millrace.sql.group.GroupBy;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.SizeLimit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The open input of an aggregation. Keys and arguments are computed with it, so inside the tasks if they are pure. Owned by the thread that
 * runs the query.
 */
final class AggregateInput implements AutoCloseable {
    private final GroupBy groupBy;
    private final SizeLimit limit;
    /** Exactly one of the two is there. */
    private final @Nullable Operator inOrder;
    private final @Nullable RowRanges ranges;
    private boolean isClosed;

    AggregateInput(AggregateNode node, Run run) {
        Map<Bound, Bound.Slot> slots = new LinkedHashMap<>();
        Function<Bound, Bound.Slot> slotOf = value -> slots.computeIfAbsent(value,
                _ -> new Bound.Slot(slots.size(), value.type(), "input"));
        this.groupBy = new GroupBy(node.keys().stream().map(slotOf).toList(), node.calls()
                .stream()
                .map(call -> new GroupBy.Call(call.function(), call.arguments().stream().map(slotOf).toList()))
                .toList());
        PlanNode computed = new ProjectNode(node.input(), List.copyOf(slots.keySet()),
                new Layout(List.copyOf(slots.values())));
        this.limit = SizeLimit.of(SizeLimit.Kind.GROUP_BY, run.context());
        boolean isOneTable = (limit.isSet() && !node.keys().isEmpty())
                || run.context().settings().get(QuerySettings.GROUP_BY_TWO_LEVEL_THRESHOLD) == 0;
        int rangeRows = rangeRows(run);
        this.inOrder = isOneTable ? Operator.open(computed, run) : null;
        this.ranges = isOneTable ? null
                : RowRanges.open(computed, new RowRanges.Sizing(rangeRows, rangeRows, true), run);
    }

    static int rangeRows(Run run) {
        long threshold = run.context().settings().get(QuerySettings.GROUP_BY_TWO_LEVEL_THRESHOLD);
        return threshold > 0 && threshold < RowRanges.FULL_ROWS ? (int) threshold : RowRanges.FULL_ROWS;
    }

    GroupBy groupBy() {
        return groupBy;
    }

    /**
     * Then closes the input, so that the steps above get the memory and the disk of a join below.
     *
     * @param enoughGroups any this many groups will do
     */
    void feed(Aggregator aggregator, long enoughGroups) {
        if (inOrder != null) {
            aggregator.readInOrder(inOrder::next, limit);
        } else {
            aggregator.read(Objects.requireNonNull(ranges)::next, enoughGroups);
        }
        close();
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (inOrder != null) {
            inOrder.close();
        }
        if (ranges != null) {
            ranges.close();
        }
    }
}
