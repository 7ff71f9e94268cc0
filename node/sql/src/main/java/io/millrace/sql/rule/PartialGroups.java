package io.millrace.sql.rule;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.Division;
import io.millrace.sql.aggregate.combinator.OwnStates;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.fragment.Portability;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Cuts an aggregation in two: each shard groups its rows, and the initiator merges the groups. Both halves are plain aggregations, so both
 * use all threads and spill. Used once.
 */
final class PartialGroups {
    private final AggregateNode whole;
    private final Portability portability;
    private final Rewrite rewrite;
    private final Map<Bound, Bound.Slot> shardKeys = new LinkedHashMap<>();
    private final List<AggregateCall> shardCalls = new ArrayList<>();
    /** Whether a shard's result for no rows would be mistaken for a value. */
    private boolean hasExtreme;

    PartialGroups(AggregateNode whole, Portability portability, Rewrite rewrite) {
        this.whole = whole;
        this.portability = portability;
        this.rewrite = rewrite;
    }

    /** Empty if the initiator needs the rows. */
    Optional<PlanNode> over(ExchangeNode rows) {
        if (!whole.keys().stream().allMatch(this::canGroupBy) || !whole.calls()
                .stream()
                .allMatch(call -> call.function().division() != Division.ROWS && portability.allows(call))) {
            return Optional.empty();
        }
        List<Bound> keys = whole.keys().stream().map(this::overShardKeys).toList();
        boolean groupsByValues = groupsByCountedValues();
        List<AggregateCall> calls = whole.calls()
                .stream()
                .map(call -> groupsByValues && countsValues(call) ? call.map(this::overShardKeys) : merging(call))
                .toList();
        if (shardKeys.isEmpty() && (shardCalls.isEmpty() || !whole.oneGroup())) {
            return Optional.empty();
        }
        return Optional.of(new AggregateNode(rows.withFragment(onShards(rows.fragment())), keys, calls, whole.layout(),
                whole.oneGroup(), whole.enoughGroups()));
    }

    private PlanNode onShards(PlanNode rows) {
        Bound.Slot hasRows = hasExtreme && shardKeys.isEmpty()
                ? onShard(AggregateRegistry.builtIn().bind("count", List.of(), List.of()), "count", List.of())
                : null;
        Layout layout = new Layout(
                Stream.concat(shardKeys.values().stream(), shardCalls.stream().map(AggregateCall::slot)).toList());
        PlanNode groups = new AggregateNode(rows, List.copyOf(shardKeys.keySet()), shardCalls, layout,
                shardKeys.isEmpty());
        return hasRows == null ? groups : new FilterNode(groups, hasRows);
    }

    /** For a key that only the initiator can compute, as with {@code dictGet}, the shards group by the columns that it reads. */
    private boolean canGroupBy(Bound key) {
        return portability.allows(key) || (mayGroupFiner() && !key.isVolatile()
                && Parts.readsOnly(key, slot -> Keys.isExact(slot.type()) && portability.allows(slot)));
    }

    /** A limit on the groups would count the shards' finer ones, and refuse the query or leave out rows. */
    private boolean mayGroupFiner() {
        return !SizeLimit.of(SizeLimit.Kind.GROUP_BY, rewrite.context()).isSet();
    }

    private Bound overShardKeys(Bound value) {
        return portability.allows(value)
                ? shardKeys.computeIfAbsent(value, _ -> rewrite.expressions().newSlot(value.type(), "key"))
                : value.replace(part -> part instanceof Bound.Slot ? overShardKeys(part) : null);
    }

    /**
     * Whether the values of {@code uniq} travel as further keys. Unlike a set, they are then spread over threads and files. Not so for
     * several columns that are counted apart, whose combinations may be as many as the rows; and a projection has only sets.
     */
    private boolean groupsByCountedValues() {
        return mayGroupFiner() && !rewrite.context().settings().get(QuerySettings.FORCE_OPTIMIZE_PROJECTION)
                && whole.calls()
                        .stream()
                        .filter(PartialGroups::countsValues)
                        .map(call -> call.function().division() == Division.DISTINCT_VALUES ? call.arguments()
                                : call.arguments().subList(0, call.arguments().size() - 1))
                        .distinct()
                        .count() == 1;
    }

    private static boolean countsValues(AggregateCall call) {
        return call.function().division() == Division.DISTINCT_VALUES
                || call.function().division() == Division.DISTINCT_VALUES_IF;
    }

    /** Results travel where they can be merged. They cost less than states, and a shard may know them without reading. */
    private AggregateCall merging(AggregateCall call) {
        AggregateFunction function = call.function();
        String name = function.origin() instanceof AggregateOrigin.Called called ? called.name() : "";
        DataType plain = TypeTraits.plain(function.type());
        boolean isSum = name.matches("(count|sum)(If)?") && plain instanceof NumberType;
        boolean isExtreme = name.matches("min|max") && TypeTraits.isLongBacked(plain);
        if (isSum || isExtreme) {
            AggregateFunction ofResults = AggregateRegistry.builtIn()
                    .bind(isSum ? "sum" : name, List.of(), List.of(function.type()));
            if (ofResults.type().equals(function.type())) {
                hasExtreme |= isExtreme;
                return new AggregateCall(ofResults, List.of(onShard(function, name, call.arguments())), call.slot());
            }
        }
        return new AggregateCall(OwnStates.merging(function),
                List.of(onShard(OwnStates.making(function), "states of " + name, call.arguments())), call.slot());
    }

    /** @param name of the slot, by which the shard's rules know the function */
    private Bound.Slot onShard(AggregateFunction function, String name, List<Bound> arguments) {
        shardCalls.add(new AggregateCall(function, arguments, rewrite.expressions().newSlot(function.type(), name)));
        return shardCalls.getLast().slot();
    }
}
