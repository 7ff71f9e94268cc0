package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.fragment.Portability;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnaryNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves steps from above the scan of a spread table to its shards, from the bottom up. A step that needs the rows of all shards leaves a
 * second half with the initiator, and nothing passes that. Used once, after the rules.
 */
final class ShardSplit {
    private final Portability portability = new Portability();

    PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!rewrite.context().settings().get(QuerySettings.QUERY_PLAN_ENABLE_OPTIMIZATIONS)) {
            return node;
        }
        if (node instanceof ScanNode scan) {
            scan.table().spread().ifPresent(portability::restrictTo);
            return scan.table().spread().isPresent() ? new ExchangeNode(scan.table(), scan) : node;
        }
        Rewrite inner = node instanceof SettingsNode clause ? rewrite.below(clause) : rewrite;
        if (node instanceof GroupingNode sets) {
            // Grouping sets merge the states of their aggregation, so that aggregation must end on this node.
            AggregateNode groups = sets.input();
            PlanNode rows = apply(groups.input(), rewrite);
            return sets
                    .withInput(rows instanceof ExchangeNode below && !below.isSorted() ? grouped(groups, below, rewrite)
                            : groups.withInput(rows));
        }
        PlanNode step = node.withInputs(node.inputs().stream().map(input -> apply(input, inner)).toList());
        return !step.inputs().isEmpty() && step.inputs().getFirst() instanceof ExchangeNode below
                ? above(step, below, rewrite)
                : step;
    }

    private PlanNode above(PlanNode step, ExchangeNode below, Rewrite rewrite) {
        if (below.isSorted()) {
            return step instanceof LimitByNode node ? limitedBy(node, below) : step;
        }
        boolean pushesLimit = rewrite.context().settings().get(QuerySettings.DISTRIBUTED_PUSH_DOWN_LIMIT) != 0;
        return switch (step) {
            case FilterNode node -> filtered(node, below, rewrite.expressions());
            case ProjectNode node when portability.allows(node) -> moved(node, below);
            case ProjectNode node -> {
                SentValues sent = new SentValues(node, portability, rewrite.expressions());
                List<Bound> outputs = node.expressions().stream().map(sent::over).toList();
                yield new ProjectNode(sent.from(below), outputs, node.layout());
            }
            case BarrierNode node -> moved(node, below);
            case ArrayJoinNode node when portability.allows(node) -> moved(node, below);
            case AggregateNode node ->
                whole(node, node.keys(), below, rewrite).orElseGet(() -> grouped(node, below, rewrite));
            case SortNode node when pushesLimit || node.limit() == Long.MAX_VALUE -> sorted(node, below);
            case LimitNode node when pushesLimit && node.reach() < Long.MAX_VALUE ->
                node.withInput(below.withFragment(new LimitNode(below.fragment(), node.reach(), 0)));
            case LimitByNode node -> whole(node, node.keys(), below, rewrite).orElseGet(() -> limitedBy(node, below));
            case JoinNode node -> joined(node, below);
            default -> step;
        };
    }

    private static ExchangeNode moved(UnaryNode step, ExchangeNode below) {
        return below.withFragment(step.withInput(below.fragment()));
    }

    /** Where the keys have the columns of the sharding key, each shard has whole groups. Further steps can then follow. */
    private Optional<PlanNode> whole(UnaryNode step, List<? extends Bound> keys, ExchangeNode below, Rewrite rewrite) {
        SettingValues settings = rewrite.context().settings();
        if (!settings.get(QuerySettings.OPTIMIZE_SKIP_UNUSED_SHARDS)
                || !settings.get(QuerySettings.OPTIMIZE_DISTRIBUTED_GROUP_BY_SHARDING_KEY)
                || !portability.allows(step)) {
            return Optional.empty();
        }
        Set<String> columns = keys.stream()
                .filter(key -> Keys.isExact(key.type()))
                .flatMap(key -> below.columnOf(key).stream())
                .collect(Collectors.toSet());
        return columns.isEmpty() ? Optional.empty()
                : below.spread()
                        .keepingTogether(columns)
                        .map(placed -> new ExchangeNode(below.table(), placed, step.withInput(below.fragment()),
                                List.of()));
    }

    /** A condition that may fail is not moved ahead of one that stays on the initiator. */
    private PlanNode filtered(FilterNode filter, ExchangeNode below, ExpressionFactory expressions) {
        if (portability.allows(filter.condition())) {
            return moved(filter, below);
        }
        List<Bound> moving = new ArrayList<>();
        List<Bound> staying = new ArrayList<>();
        for (Bound condition : Parts.conjuncts(filter.condition())) {
            boolean moves = portability.allows(condition) && (staying.isEmpty() || Effects.isHarmless(condition));
            (moves ? moving : staying).add(condition);
        }
        return moving.isEmpty() || staying.isEmpty() || filter.condition().isVolatile() ? filter
                : new FilterNode(moved(new FilterNode(below, expressions.and(moving)), below),
                        expressions.and(staying));
    }

    private PlanNode grouped(AggregateNode node, ExchangeNode below, Rewrite rewrite) {
        SentValues sent = new SentValues(node, portability, rewrite.expressions());
        AggregateNode overSent = node.map(sent::over);
        ExchangeNode values = sent.from(below);
        AggregateNode overValues = (AggregateNode) overSent.withInput(values);
        return (portability.allows(node) ? new PartialGroups(node, portability, rewrite).over(below)
                : new PartialGroups(overValues, portability, rewrite).over(values)).orElse(overValues);
    }

    private static PlanNode sorted(SortNode sort, ExchangeNode below) {
        long limit = sort.limit();
        PlanNode rows = new SortNode(below.fragment(), sort.keys(), limit);
        return new ExchangeNode(below.table(), below.spread(),
                limit == Long.MAX_VALUE ? rows : new LimitNode(rows, limit, 0),
                sort.keys());
    }

    /** The first rows of a key are among the first of that key on each shard. */
    private static PlanNode limitedBy(LimitByNode node, ExchangeNode below) {
        return node.limit() > Long.MAX_VALUE - node.offset() ? node
                : node.withInput(below
                        .withFragment(new LimitByNode(below.fragment(), node.keys(), node.limit() + node.offset(), 0)));
    }

    /** A join with each shard's own table has the shards' numbers as its last keys. On a shard, these are equal anyway. */
    private PlanNode joined(JoinNode join, ExchangeNode left) {
        if (!(join.right() instanceof ExchangeNode right && right.table().equals(left.table()) && !right.isSorted()
                && !join.leftKeys().isEmpty() && isShardNumber(join.leftKeys().getLast(), left)
                && isShardNumber(join.rightKeys().getLast(), right) && portability.allows(join))) {
            return join;
        }
        int keyCount = Math.max(1, join.leftKeys().size() - 1);
        return left.withFragment(new JoinNode(left.fragment(), right.fragment(), join.leftKeys().subList(0, keyCount),
                join.rightKeys().subList(0, keyCount), join.pairCondition(), join.asof(), join.kind(), join.layout()));
    }

    private static boolean isShardNumber(Bound key, ExchangeNode rows) {
        return key instanceof Bound.Slot slot && rows.fragment()
                .steps()
                .filter(step -> step.layout().has(slot.id()))
                .anyMatch(step -> switch (step) {
                    case ScanNode scan -> scan.columnOf(slot).equals(ExchangeNode.ON_SHARD + ExchangeNode.SHARD_NUMBER);
                    case ProjectNode project -> project.valueOf(slot).isCall(ExchangeNode.SHARD_NUMBER);
                    default -> false;
                });
    }
}
