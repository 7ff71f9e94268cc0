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
    private static final Rule DROP_UNUSED_COLUMNS = new Rule(new DropUnusedColumns(),
            QuerySettings.QUERY_PLAN_REMOVE_UNUSED_COLUMNS);
    private static final Rule MERGE_EXPRESSIONS = new Rule(new MergeExpressions(),
            QuerySettings.QUERY_PLAN_MERGE_EXPRESSIONS);

    /** In the order in which they run. */
    public static final List<Rule> ALL = List.of(
            new Rule(new PushFilters(), QuerySettings.QUERY_PLAN_FILTER_PUSH_DOWN),
            new Rule(new HoldSmallerSide(), QuerySettings.QUERY_PLAN_JOIN_SWAP_TABLE),
            DROP_UNUSED_COLUMNS,
            new Rule(new CountFromParts(), QuerySettings.OPTIMIZE_TRIVIAL_COUNT_QUERY),
            new Rule(new ExtremesFromGranules(), QuerySettings.OPTIMIZE_USE_IMPLICIT_PROJECTIONS),
            new Rule(new PushLimit(), QuerySettings.QUERY_PLAN_PUSH_DOWN_LIMIT),
            new Rule(new UseProjections(), QuerySettings.OPTIMIZE_USE_PROJECTIONS),
            new Rule(new DropDependentKeys(), QuerySettings.OPTIMIZE_GROUP_BY_FUNCTION_KEYS),
            new Rule(new PullConstantsFromSums(), QuerySettings.OPTIMIZE_ARITHMETIC_OPERATIONS_IN_AGGREGATE_FUNCTIONS),
            MERGE_EXPRESSIONS,
            new Rule(new ComputeAfterLimit(), QuerySettings.QUERY_PLAN_EXECUTE_FUNCTIONS_AFTER_SORTING),
            new Rule(new KeepFirstGroups(), QuerySettings.OPTIMIZE_TRIVIAL_GROUP_BY_LIMIT_QUERY),
            new Rule(new OrderConditions(), QuerySettings.OPTIMIZE_MOVE_TO_PREWHERE),
            new Rule(new ReadInOrder(), QuerySettings.OPTIMIZE_READ_IN_ORDER),
            new Rule(new ReadJsonPaths(),
                    QuerySettings.OPTIMIZE_FUNCTIONS_TO_SUBCOLUMNS,
                    List.of(DROP_UNUSED_COLUMNS, MERGE_EXPRESSIONS)));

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
        PlanNode split = new ShardSplit().apply(current, rewrite);
        return new Outcome(ParseJsonOnce.apply(split, rewrite), fired);
    }

    private static PlanNode walk(Rule rule, PlanNode node, Rewrite rewrite) {
        rewrite.context().checkRunning();
        SettingValues settings = rewrite.context().settings();
        boolean isOn = settings.get(QuerySettings.QUERY_PLAN_ENABLE_OPTIMIZATIONS) && settings.get(rule.setting());
        PlanNode result = isOn ? rule.improvement().apply(node, rewrite) : node;
        return isOn && rule.improvement().stopsAt(result, rewrite) ? result : walkInputs(rule, result, rewrite);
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
