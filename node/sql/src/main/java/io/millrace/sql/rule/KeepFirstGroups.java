package io.millrace.sql.rule;

import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.List;
import java.util.Optional;

/** Tells an aggregation how many groups will do, if nothing between it and a LIMIT sorts or drops them. */
final class KeepFirstGroups implements Rule.Improvement {
    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof LimitNode limit) || limit.limit() == 0 || limit.reach() == Long.MAX_VALUE) {
            return node;
        }
        return limited(limit.input(), limit.reach()).map(input -> node.withInputs(List.of(input)))
                .orElse(node);
    }

    private static Optional<PlanNode> limited(PlanNode node, long count) {
        return switch (node) {
            case ProjectNode project -> limited(project.input(), count).map(input -> node.withInputs(List.of(input)));
            case AggregateNode groups when !groups.keys().isEmpty() -> Optional.of(new AggregateNode(groups.input(),
                    groups.keys(), groups.calls(), groups.layout(), groups.oneGroup(), count));
            default -> Optional.empty();
        };
    }
}
