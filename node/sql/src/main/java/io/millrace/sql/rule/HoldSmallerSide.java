package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import java.util.List;

/**
 * Turns a join round if the side that it would hold is the larger one. That changes the order of its rows, so by default it is done only
 * where it saves much. ANY, SEMI, ANTI and ASOF joins choose among the matches of a row, and are left alone.
 */
final class HoldSmallerSide implements Rule.Improvement {
    private static final long MIN_HELD_ROWS = 100_000;
    private static final long MIN_RATIO = 4;

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof JoinNode join) || !canTurn(join, rewrite.context().settings())) {
            return node;
        }
        boolean isRight = join.kind().isSwapped();
        PlanNode held = isRight ? join.left() : join.right();
        PlanNode streamed = isRight ? join.right() : join.left();
        if (!pays(held, streamed, rewrite.context())) {
            return node;
        }
        // Only FULL gives the unmatched build rows. A mark on the build rows identifies the unmatched probe rows, which are dropped.
        boolean isOneSided = isRight || join.kind() == JoinNode.Kind.LEFT;
        Bound.Slot mark = rewrite.expressions().newSlot(Slots.ONE.type(), "present");
        PlanNode small = isOneSided ? ProjectNode.adding(streamed, List.of(Slots.ONE), List.of(mark)) : streamed;
        List<Bound.Slot> slots = join.layout().slots();
        List<Bound.Slot> joinedKeys = slots.subList(held.layout().size() + streamed.layout().size(), slots.size());
        Layout layout = held.layout().plus(small.layout().slots()).plus(joinedKeys);
        PlanNode turned = new JoinNode(held, small, isRight ? join.leftKeys() : join.rightKeys(),
                isRight ? join.rightKeys() : join.leftKeys(), join.pairCondition(), null,
                isOneSided ? JoinNode.Kind.FULL : join.kind(), layout);
        return ProjectNode.picking(isOneSided ? new FilterNode(turned, mark) : turned, slots);
    }

    private static boolean canTurn(JoinNode join, SettingValues settings) {
        return switch (join.kind()) {
            // The join limits apply to the side that the query names, so a join with limits is not swapped.
            case INNER, LEFT, RIGHT, FULL, CROSS -> settings.get(QuerySettings.MAX_ROWS_IN_JOIN) == 0
                    && settings.get(QuerySettings.MAX_BYTES_IN_JOIN) == 0 && !Effects.isVolatile(join)
                    && join.leftKeys().stream().allMatch(key -> Keys.isExact(key.type()));
            default -> false;
        };
    }

    private boolean pays(PlanNode held, PlanNode streamed, QueryContext context) {
        boolean isAuto = context.settings().text(QuerySettings.QUERY_PLAN_JOIN_SWAP_TABLE).equalsIgnoreCase("auto");
        // First without asking the indexes: most joins end here.
        if (isAuto && !(new RowCounts(context, false).likely(held) >= MIN_HELD_ROWS)) {
            return false;
        }
        RowCounts counts = new RowCounts(context, true);
        double heldRows = counts.likely(held);
        return heldRows > (isAuto ? Math.max(MIN_HELD_ROWS, MIN_RATIO * counts.atMost(streamed))
                : counts.atMost(streamed));
    }
}
