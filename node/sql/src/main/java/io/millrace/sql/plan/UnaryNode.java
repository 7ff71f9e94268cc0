package io.millrace.sql.plan;

import io.millrace.sql.expression.Layout;
import java.util.List;

/** A step with one input. Its batches have that input's layout, unless the step names its own. */
public sealed interface UnaryNode extends PlanNode
        permits AggregateNode, ArrayJoinNode, BarrierNode, FillNode, FilterNode, GroupingNode, LimitByNode, LimitNode,
        ProjectNode,
        SettingsNode, SortNode, TiesNode, WindowNode {
    PlanNode input();

    @Override
    default Layout layout() {
        return input().layout();
    }

    @Override
    default List<PlanNode> inputs() {
        return List.of(input());
    }

    /** See {@link #withInputs}. */
    default PlanNode withInput(PlanNode other) {
        return withInputs(List.of(other));
    }
}
