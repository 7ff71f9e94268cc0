package io.millrace.sql.execution;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells the joins and array joins of a plan which of their columns nobody reads. These steps copy each column of their input into their
 * result, also one that they needed only as a key or as the array. An array would be copied once for each of its elements. Stateless.
 */
final class UnreadSlots {
    private UnreadSlots() {}

    /** The last change of a plan: {@link PlanNode#withInputs} drops the marks. */
    static PlanNode marked(PlanNode plan) {
        return plan.steps().anyMatch(step -> step instanceof ArrayJoinNode || step instanceof JoinNode)
                ? marked(plan, Set.of())
                : plan;
    }

    /** @param unread slots of the step's layout */
    private static PlanNode marked(PlanNode step, Set<Bound.Slot> unread) {
        Set<Bound.Slot> own = Parts.slotsOf(step.expressions());
        List<PlanNode> inputs = step.inputs().stream().map(input -> {
            Set<Bound.Slot> candidates = switch (step) {
                case ProjectNode _,AggregateNode _ -> new HashSet<>(input.layout().slots());
                case FilterNode _,ArrayJoinNode _ -> unread;
                default -> Set.of();
            };
            return marked(input, candidates.stream()
                    .filter(slot -> input.layout().has(slot.id()) && !own.contains(slot))
                    .collect(Collectors.toSet()));
        }).toList();
        return switch (step.withInputs(inputs)) {
            case ArrayJoinNode n -> new ArrayJoinNode(n.input(), n.arrays(), n.layout(), n.keepEmpty(), unread);
            case JoinNode n -> new JoinNode(n.left(), n.right(), n.leftKeys(), n.rightKeys(), n.pairCondition(),
                    n.asof(), n.kind(), n.layout(), unread);
            case PlanNode other -> other;
        };
    }
}
