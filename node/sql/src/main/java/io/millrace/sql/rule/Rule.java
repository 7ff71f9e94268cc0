package io.millrace.sql.rule;

import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.SettingKey;
import java.util.List;

/** One way to improve a plan. Stateless. */
public interface Rule {
    /** What EXPLAIN calls it. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** The setting that switches it off with 0. */
    SettingKey<Boolean> setting();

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

    /** Rules that walk the plan again after this one, if it has changed something. */
    default List<Rule> followUps() {
        return List.of();
    }
}
