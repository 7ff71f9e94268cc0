package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.json.JsonSpans;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.ParsedTexts;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes all calls of JSON functions on one text share one pass over it. The lowest step that reads the text makes the pass, so no row is
 * parsed that a filter below has dropped. It also finds the paths of the steps above, and hands the spans up in a further slot.
 *
 * <p>It runs after all other rules, and after steps have moved to the shards. The calls that it makes exist only on this node, and would
 * match no index or projection.
 */
public final class ParseJsonOnce {
    /** @param passes for a slot with texts, the slot with their spans */
    private record Supplied(PlanNode plan, Map<Bound, Bound> passes) {}

    private final Rewrite rewrite;

    private ParseJsonOnce(Rewrite rewrite) {
        this.rewrite = rewrite;
    }

    /** The result has the layout of the plan. */
    public static PlanNode apply(PlanNode plan, Rewrite rewrite) {
        if (!rewrite.context().settings().get(QuerySettings.QUERY_PLAN_ENABLE_OPTIMIZATIONS)) {
            return plan;
        }
        PlanNode result = new ParseJsonOnce(rewrite).supply(plan, Map.of()).plan();
        return result.layout().size() == plan.layout().size() ? result
                : ProjectNode.picking(result, plan.layout().slots());
    }

    /** As {@link #apply(PlanNode, Rewrite)}, for expressions that are evaluated together over the same rows. */
    public static List<Bound> apply(List<Bound> expressions, QueryContext context) {
        JsonCalls calls = new JsonCalls(expressions, context);
        calls.addPasses(calls.paths());
        return expressions.stream().map(calls::rewritten).toList();
    }

    /** @param wanted by slot of the node's layout: the path of each call in the steps above */
    private Supplied supply(PlanNode node, Map<Bound, List<List<String>>> wanted) {
        return switch (node) {
            case ScanNode scan -> fromScan(scan, wanted);
            case ProjectNode project -> throughProject(project, wanted);
            case FilterNode filter -> throughFilter(filter, wanted);
            case ArrayJoinNode join -> {
                Step step = new Step(join, join.arrays(), wanted).withPassesBelow();
                ArrayJoinNode moved = (ArrayJoinNode) join.withInputs(List.of(step.input));
                yield new Supplied(!step.calls.hasPasses() ? moved
                        : new ArrayJoinNode(step.input, step.rewritten(), moved.layout(), join.keepEmpty()),
                        step.passes);
            }
            case JoinNode join -> {
                // Where an outer join fills in an empty text, it also fills in missing spans.
                Step step = new Step(join, join.leftKeys(), wanted).withPassesBelow();
                JoinNode moved = (JoinNode) join.withInputs(List.of(step.input, apply(join.right(), rewrite)));
                yield new Supplied(!step.calls.hasPasses() ? moved
                        : new JoinNode(moved.left(), moved.right(), step.rewritten(), join.rightKeys(),
                                join.pairCondition(), join.asof(), join.kind(), moved.layout()),
                        step.passes);
            }
            case AggregateNode groups -> {
                Step step = new Step(groups, groups.expressions(), Map.of());
                AggregateNode moved = (AggregateNode) groups.withInputs(List.of(step.input));
                yield new Supplied(step.calls.hasPasses() ? moved.map(step.calls::rewritten) : moved, Map.of());
            }
            default -> {
                Rewrite inner = node instanceof SettingsNode clause ? rewrite.below(clause) : rewrite;
                yield new Supplied(node.withInputs(node.inputs().stream().map(input -> apply(input, inner)).toList()),
                        Map.of());
            }
        };
    }

    private Supplied fromScan(ScanNode scan, Map<Bound, List<List<String>>> wanted) {
        ScanNode result = scan;
        Map<Bound, Bound> passes = new HashMap<>();
        for (Map.Entry<Bound, List<List<String>>> text : wanted.entrySet()) {
            Field spans = scan.table() instanceof ParsedTexts parsed
                    ? parsed.spansOf(scan.columnOf((Bound.Slot) text.getKey()), text.getValue()).orElse(null)
                    : null;
            if (spans != null) {
                Bound.Slot slot = newSlot(spans.type());
                List<String> names = Stream.concat(result.request().columns().stream(), Stream.of(spans.name()))
                        .toList();
                result = new ScanNode(scan.table(), scan.request().withColumns(names),
                        result.layout().plus(List.of(slot)));
                passes.put(text.getKey(), slot);
            }
        }
        return new Supplied(result, passes);
    }

    private Supplied throughProject(ProjectNode project, Map<Bound, List<List<String>>> wanted) {
        Map<Bound, List<List<String>>> ofInput = new LinkedHashMap<>();
        wanted.forEach((slot, paths) -> ofInput.merge(project.valueOf((Bound.Slot) slot), paths, ParseJsonOnce::both));
        Step step = new Step(project, project.expressions(), ofInput);
        if (!step.calls.hasPasses() && step.passes.isEmpty()) {
            return new Supplied(project.withInputs(List.of(step.input)), Map.of());
        }
        List<Bound> expressions = new ArrayList<>(step.rewritten());
        List<Bound.Slot> added = new ArrayList<>();
        Map<Bound, Bound> passes = new HashMap<>();
        for (Bound text : wanted.keySet()) {
            Bound pass = step.passes.get(project.valueOf((Bound.Slot) text));
            if (pass != null) {
                expressions.add(pass);
                added.add(newSlot(pass.type()));
                passes.put(text, added.getLast());
            }
        }
        return new Supplied(new ProjectNode(step.input, expressions, project.layout().plus(added)), passes);
    }

    /**
     * The filter stays next to its scan, where it can skip granules. The projection above it does not make the pass again, because it gets
     * what the condition has computed.
     */
    private Supplied throughFilter(FilterNode filter, Map<Bound, List<List<String>>> wanted) {
        Step step = new Step(filter, filter.expressions(), wanted);
        PlanNode filtered = step.calls.hasPasses() ? new FilterNode(step.input, step.rewritten().getFirst())
                : filter.withInputs(List.of(step.input));
        return new Supplied(step.withSlotsForPasses(filtered), step.passes);
    }

    private Bound.Slot newSlot(DataType spans) {
        return rewrite.expressions().newSlot(spans, "spans");
    }

    private static List<List<String>> both(List<List<String>> some, List<List<String>> more) {
        return Stream.concat(some.stream(), more.stream()).toList();
    }

    /** Some expressions of a node over its first input, with the passes that they use. */
    private final class Step {
        private final List<Bound> expressions;
        private final JsonCalls calls;
        /** For the steps above, by text. A pass that this step makes has no slot at first. */
        private final Map<Bound, Bound> passes = new LinkedHashMap<>();
        private PlanNode input;

        /** @param wanted by an expression over the node's input: the path of each call in the steps above */
        Step(PlanNode node, List<Bound> expressions, Map<Bound, List<List<String>>> wanted) {
            this.expressions = expressions;
            this.calls = new JsonCalls(expressions, rewrite.context());
            PlanNode first = node.inputs().getFirst();
            Map<Bound, List<List<String>>> all = calls.paths();
            wanted.forEach((text, paths) -> all.merge(text, paths, ParseJsonOnce::both));
            Map<Bound, List<List<String>>> ofSlots = new LinkedHashMap<>(all);
            ofSlots.keySet().removeIf(text -> !(text instanceof Bound.Slot slot && first.layout().has(slot.id())));
            Supplied below = supply(first, ofSlots);
            this.input = below.plan();
            calls.paths().forEach((text, paths) -> {
                Bound pass = below.passes().get(text);
                if (pass != null && JsonSpans.covers(pass.type(), paths)) {
                    calls.use(text, pass);
                }
            });
            calls.addPasses(all);
            for (Bound text : wanted.keySet()) {
                Optional.ofNullable(calls.passOf(text))
                        .or(() -> Optional.ofNullable(below.passes().get(text)))
                        .ifPresent(pass -> passes.put(text, pass));
            }
        }

        List<Bound> rewritten() {
            return expressions.stream().map(calls::rewritten).toList();
        }

        /** The plan, under a projection that gives each of the {@link #passes} a slot if it has none. */
        PlanNode withSlotsForPasses(PlanNode plan) {
            List<Bound> results = new ArrayList<>();
            List<Bound.Slot> slots = new ArrayList<>();
            passes.replaceAll((_, pass) -> {
                if (pass instanceof Bound.Slot) {
                    return pass;
                }
                results.add(pass);
                slots.add(newSlot(pass.type()));
                return slots.getLast();
            });
            return slots.isEmpty() ? plan : ProjectNode.adding(plan, results, slots);
        }

        /** For a node that hands up only slots of its input: the passes that the steps above want are made below it. */
        Step withPassesBelow() {
            input = withSlotsForPasses(input);
            passes.forEach((text, pass) -> {
                if (calls.passOf(text) != null) {
                    calls.use(text, pass);
                }
            });
            return this;
        }
    }
}
