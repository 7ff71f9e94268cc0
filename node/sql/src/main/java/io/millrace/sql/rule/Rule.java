package io.millrace.sql.rule;

import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.SettingKey;
import java.util.List;

/**
 * An improvement of plans as the pass runs it.
 *
 * @param setting switches it off with 0
 * @param followUps walk the plan again after this one, if it has changed something
 */
public record Rule(Improvement improvement, SettingKey<Boolean> setting, List<Rule> followUps) {
    /** One way to improve a plan. Stateless. */
    public interface Improvement {
        /**
         * Called for each node, from the top down; the pass goes on with the inputs of the result. To keep the pass linear, a rule does not
         * search all that is below each node.
         *
         * @return the very same node if there is nothing to do; else one with the same slots in the same order
         */
        PlanNode apply(PlanNode node, Rewrite rewrite);

        /** Whether the pass skips all that is below a result of {@link #apply}. */
        default boolean stopsAt(PlanNode node, Rewrite rewrite) {
            return false;
        }
    }

    Rule(Improvement improvement, SettingKey<Boolean> setting) {
        this(improvement, setting, List.of());
    }

    /** What EXPLAIN calls it. */
    public String name() {
        return improvement.getClass().getSimpleName();
    }
}
