package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.fragment.Portability;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FillNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What depends on the shard in a SELECT whose first table is spread. ClickHouse sends such a SELECT to the shards as text, so there
 * {@code hostName()} is the shard's, and so is a plain table after JOIN or IN. Here each row carries its shard's values, and meets only
 * rows with the same shard number. That holds wherever the plan is cut. Used by one thread.
 */
public final class SpreadSelect {
    /**
     * The rows that each shard has of a plan.
     *
     * @param rows the plan's slots, and {@code theirShard}
     * @param ownShard the number of the shard of this SELECT's row
     */
    public record Paired(PlanNode rows, Bound ownShard, Bound.Slot theirShard) {}

    /** Decides what the right side of one JOIN or IN means. */
    public interface Pairing {
        Pairing NONE = _ -> Optional.empty();

        /**
         * Empty if all rows meet the same rows, which the initiator reads.
         *
         * @throws UserException NOT_IMPLEMENTED (48) if each shard should use its own, but cannot
         */
        Optional<Paired> of(PlanNode right);
    }

    private final Analyzer analyzer;
    private final TableSource table;
    private final BiFunction<String, DataType, Bound> columns;
    private final long noMerge;
    /** What takes the place of a value of the shards after GROUP BY has merged their rows. */
    private final Map<Bound, Supplier<Bound>> merged = new HashMap<>();
    private boolean hasRowsWithoutShard;

    /** @param columns has the scan of the table read one more column */
    public SpreadSelect(Analyzer analyzer, TableSource table, BiFunction<String, DataType, Bound> columns) {
        this.analyzer = analyzer;
        this.table = table;
        this.columns = columns;
        this.noMerge = analyzer.setting(QuerySettings.DISTRIBUTED_GROUP_BY_NO_MERGE);
    }

    public int shardCount() {
        return table.spread().orElseThrow().shardCount();
    }

    /**
     * The value that a constant has on the shard of each row.
     *
     * @param here its value on the initiator
     */
    public Bound ownValue(String sql, Bound here) {
        return orAfterMerge(ofRow(sql, here.type()), () -> here);
    }

    /** Returns {@code onShards}. */
    public Bound orAfterMerge(Bound onShards, Supplier<Bound> onInitiator) {
        if (noMerge == 0) {
            merged.put(onShards, onInitiator);
        }
        return onShards;
    }

    /** Null for an expression that does not depend on the shard. */
    public @Nullable Bound afterMerge(Bound expression) {
        Supplier<Bound> onInitiator = merged.isEmpty() ? null : merged.get(expression);
        return onInitiator == null ? null : onInitiator.get();
    }

    private Bound ofRow(String sql, DataType type) {
        return noMerge == 0 ? columns.apply(ExchangeNode.ON_SHARD + sql, type) : inFragment(sql, type);
    }

    private static Bound inFragment(String sql, DataType type) {
        Resolved refused = new Resolved(type, (_, _) -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, sql + " is not supported in this place of a query with "
                    + QuerySettings.DISTRIBUTED_GROUP_BY_NO_MERGE);
        });
        return new Bound.Call(new FunctionDefinition(sql, Set.of(), (_, _) -> refused), List.of(), type,
                refused.kernel(), new CallOrigin.OnShard());
    }

    /** After a RIGHT or FULL JOIN, whose unmatched rows have defaults in place of their shard's values. */
    public void noteRowsWithoutShard() {
        hasRowsWithoutShard = true;
    }

    /**
     * @param operator JOIN or IN, written without GLOBAL
     * @param usesOwnValues whether constants of the right side were made of what only the initiator's shard has
     */
    public Pairing pairing(String operator, boolean usesOwnValues) {
        if (analyzer.setting(QuerySettings.PREFER_GLOBAL_IN_AND_JOIN)) {
            return Pairing.NONE;
        }
        boolean lacksShard = hasRowsWithoutShard;
        boolean isLocalMode = analyzer.setting(QuerySettings.DISTRIBUTED_PRODUCT_MODE).equalsIgnoreCase("local");
        Predicate<ScanNode> isOwn = scan -> analyzer.isStored(scan.table())
                && (isLocalMode || scan.table().spread().isEmpty());
        return right -> {
            if (!usesOwnValues && right.steps().noneMatch(step -> step instanceof ScanNode scan && isOwn.test(scan))) {
                return Optional.empty();
            }
            Optional<String> obstacle = lacksShard ? Optional.of("a RIGHT or FULL JOIN before it")
                    : usesOwnValues ? Optional.of("a further IN or a function of the node inside it")
                            : obstacleIn(right, isOwn);
            if (obstacle.isPresent()) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, operator + " without GLOBAL after "
                        + table.definition().fullName() + " uses each shard's own rows, which is not supported with "
                        + obstacle.get()
                        + ". For the rows of all shards, name Distributed tables there. For those of this node's shard, write GLOBAL "
                        + operator);
            }
            return Optional.of(paired(right));
        };
    }

    private Paired paired(PlanNode right) {
        QueryContext context = analyzer.context();
        right.steps().forEach(step -> {
            if (step instanceof ScanNode scan) {
                TableDefinition own = scan.table().definition();
                context.usage()
                        .addShardCheck(table.definition(), own,
                                () -> table.checkBeside(QualifiedName.of(own.database(), own.name()), context));
            }
        });
        Bound.Slot shard = analyzer.newSlot(NumberType.UINT32, TableSpread.SHARD_NUMBER);
        Bound number = inFragment(ExchangeNode.SHARD_NUMBER, shard.type());
        PlanNode rows = new ExchangeNode(table, ProjectNode.adding(right, List.of(number), List.of(shard)));
        return new Paired(rows, ofRow(ExchangeNode.SHARD_NUMBER, shard.type()), shard);
    }

    /**
     * The plan, or with {@code distributed_group_by_no_merge} the rows that it gives on each shard.
     *
     * @param isWhole whether the plan has ORDER BY and LIMIT, which the shards apply only if the setting is 1
     */
    public PlanNode unmerged(PlanNode plan, boolean isWhole) {
        if (noMerge == 0 || isWhole != (noMerge == 1)) {
            return plan;
        }
        Set<PlanNode> paired = Collections.newSetFromMap(new IdentityHashMap<>());
        PlanNode fragment = inlined(plan, paired);
        obstacleIn(fragment, scan -> paired.contains(scan) || scan.equals(firstOf(plan))).ifPresent(obstacle -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, QuerySettings.DISTRIBUTED_GROUP_BY_NO_MERGE
                    + " is not supported with " + obstacle + ". Leave it out, and add " + TableSpread.SHARD_NUMBER
                    + " to GROUP BY");
        });
        return new ExchangeNode(table, fragment);
    }

    private static PlanNode firstOf(PlanNode plan) {
        return plan.inputs().isEmpty() ? plan : firstOf(plan.inputs().getFirst());
    }

    /** @param paired gets the steps that were meant for each shard already */
    private PlanNode inlined(PlanNode plan, Set<PlanNode> paired) {
        if (plan instanceof ExchangeNode shards && shards.table().equals(table)) {
            shards.fragment().steps().forEach(paired::add);
            return shards.fragment();
        }
        return plan.withInputs(plan.inputs().stream().map(input -> inlined(input, paired)).toList());
    }

    private Optional<String> obstacleIn(PlanNode plan, Predicate<ScanNode> isOwn) {
        Portability portability = new Portability();
        table.spread().ifPresent(portability::restrictTo);
        return plan.steps().flatMap(step -> {
            if (step instanceof ScanNode scan && !isOwn.test(scan)) {
                return Stream.of("table " + scan.table().definition().fullName() + " beside the shard's own");
            }
            return readsOuterQuery(step) ? Stream.of("a column of the outer query")
                    : portability.obstacleIn(step).stream();
        }).findFirst();
    }

    private static boolean readsOuterQuery(PlanNode step) {
        return !(step instanceof FillNode || step instanceof GroupingNode) && step.expressions()
                .stream()
                .anyMatch(expression -> Parts.any(expression, part -> part instanceof Bound.Slot slot
                        && step.inputs().stream().noneMatch(input -> input.layout().has(slot.id()))));
    }
}
