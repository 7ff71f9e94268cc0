package io.millrace.sql.rule;

import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import java.util.ArrayList;
import java.util.List;

/** The pass: each rule in turn walks the plan once. Then steps move to the shards of spread tables. Stateless. */
public final class Rules {
    /** In the order in which they run. */
    public static final List<Rule> ALL = List.of(
            new PushFilters(),
            new HoldSmallerSide(),
            new DropUnusedColumns(),
            new CountFromParts(),
            new ExtremesFromGranules(),
            new PushLimit(),
            new UseProjections(),
            new DropDependentKeys(),
            new PullConstantsFromSums(),
            new MergeExpressions(),
            new ComputeAfterLimit(),
            new KeepFirstGroups(),
            new OrderConditions(),
            new ReadInOrder(),
            new ReadJsonPaths());

    private Rules() {}

    /** @param fired the rules that changed something */
    public record Outcome(PlanNode plan, List<Rule> fired) {
        public Outcome {
            fired = List.copyOf(fired);
        }
    }

    /** The result has the layout of the plan. */
    @SuppressWarnings("ReferenceEquality") // a rule that does nothing returns the node itself
    public static Outcome apply(PlanNode plan, Rewrite rewrite) {
        PlanNode current = plan;
        List<Rule> fired = new ArrayList<>();
        for (Rule rule : ALL) {
            PlanNode next = walk(rule, current, rewrite);
            if (next != current) {
                fired.add(rule);
                current = next;
                for (Rule followUp : rule.followUps()) {
                    current = walk(followUp, current, rewrite);
                }
            }
        }
        UseProjections.requireForced(current, rewrite.context());
        return new Outcome(new ShardCut().apply(current, rewrite), fired);
    }

    private static PlanNode walk(Rule rule, PlanNode node, Rewrite rewrite) {
        rewrite.context().checkRunning();
        SettingValues settings = rewrite.context().settings();
        boolean isOn = settings.get(QuerySettings.QUERY_PLAN_ENABLE_OPTIMIZATIONS) && settings.get(rule.setting());
        PlanNode result = isOn ? rule.apply(node, rewrite) : node;
        return isOn && rule.stopsAt(result, rewrite) ? result : walkInputs(rule, result, rewrite);
    }

    private static PlanNode walkInputs(Rule rule, PlanNode node, Rewrite rewrite) {
        Rewrite inner = node instanceof SettingsNode clause ? rewrite.below(clause) : rewrite;
        List<PlanNode> inputs = new ArrayList<>();
        for (PlanNode input : node.inputs()) {
            // Grouping sets merge the states of their aggregation, so that must stay what it is.
            inputs.add(node instanceof GroupingNode ? walkInputs(rule, input, inner) : walk(rule, input, inner));
        }
        return node.withInputs(inputs);
    }
}
