package io.millrace.sql.rule;

import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes a LIMIT down to the sort of a subquery or a view, which then keeps only the first rows. */
final class PushLimit implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        PlanNode lowered = node instanceof LimitNode limit ? lowered(limit, limit.input()) : null;
        return lowered == null ? node : lowered;
    }

    /** Null if there is no sort that keeps too many rows. */
    private static @Nullable PlanNode lowered(LimitNode limit, PlanNode node) {
        if (node instanceof SortNode sort) {
            return limit.reach() < sort.limit()
                    ? limit.withInput(new SortNode(sort.input(), sort.keys(), limit.reach()))
                    : null;
        }
        PlanNode input = (node instanceof ProjectNode || node instanceof SettingsNode) && !Effects.isVolatile(node)
                ? lowered(limit, node.inputs().getFirst())
                : null;
        return input == null ? null : node.withInputs(List.of(input));
    }
}
