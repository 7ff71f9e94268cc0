package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans one join.
 *
 * @param on its condition
 * @param keySlots the values joined by USING, which go behind both sides' columns
 */
record JoinPlan(ExpressionBinder binder, JoinNode.Kind kind, FromClause left, FromClause right, JoinCondition on,
        List<Bound.Slot> keySlots, SpreadSelect.Pairing shards) {

    /** @param filter what rows behind the join must fulfil, or null; {@code FROM a, b WHERE a.id = b.id} is joined by its equality */
    PlanNode build(@Nullable Bound filter, long limit) {
        JoinCondition condition = on.copy();
        if (filter != null) {
            condition.addFilter(filter, kind.takesFilterOfLeft(), kind.takesFilterOfRight());
        }
        // What ON refuses of one row alone may go before the join only if a row without a match is not in the result.
        if (kind.keepsUnmatched()) {
            condition.keysOfLeftConditions(on.onLeft());
        }
        if (kind.keepsUnmatchedRight()) {
            condition.keysOfRightConditions(on.onRight());
        }
        boolean inner = kind == JoinNode.Kind.INNER || kind == JoinNode.Kind.CROSS;
        boolean testsPairs = !inner || condition.hasAlternatives();
        if (condition.leftKeys().isEmpty() && testsPairs) {
            condition.addKeys(JoinCondition.TRUE, JoinCondition.TRUE);
        }
        // The right side is planned first, since it decides whether the left side needs the shard numbers.
        PlanNode rightNode = right.build().apply(JoinCondition.all(condition.onRight(), binder), Long.MAX_VALUE);
        SpreadSelect.Paired paired = shards.of(rightNode).orElse(null);
        if (paired != null) {
            condition.addKeys(paired.ownShard(), paired.theirShard());
        }
        rightNode = filtered(paired == null ? rightNode : paired.rows(), condition.onRight());
        PlanNode leftNode = filtered(left.build().apply(JoinCondition.all(condition.onLeft(), binder), Long.MAX_VALUE),
                condition.onLeft());
        Layout layout = leftNode.layout().plus(rightNode.layout().slots()).plus(keySlots);
        JoinNode.Kind used = !inner ? kind : condition.leftKeys().isEmpty() ? JoinNode.Kind.CROSS : JoinNode.Kind.INNER;
        Bound onPairs = testsPairs ? JoinCondition.all(condition.onBoth(), binder) : null;
        PlanNode join = new JoinNode(leftNode,
                rightNode, condition.leftKeys(), condition.rightKeys(), onPairs, on.asof(), used, layout);
        return testsPairs ? join : filtered(join, condition.onBoth());
    }

    private static PlanNode filtered(PlanNode input, List<Bound> conditions) {
        PlanNode node = input;
        for (Bound condition : conditions) {
            node = new FilterNode(node, condition);
        }
        return node;
    }
}
