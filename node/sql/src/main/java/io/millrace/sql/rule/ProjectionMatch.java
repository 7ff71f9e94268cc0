package io.millrace.sql.rule;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.combinator.OwnStates;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Fingerprints;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.projection.PregroupedTable;
import io.millrace.sql.projection.ProjectedTable;
import io.millrace.sql.projection.ResortedTable;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableProjection;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tries to express one step of a plan over the columns of one projection. Used once, by one thread. */
final class ProjectionMatch {

    private final TableProjection projection;
    private final ScanNode scan;
    private final ExpressionFactory expressions;
    private final ZoneId zone;
    private final Fingerprints fingerprints;
    /** The columns of the projection that are used, by name. */
    private final Map<String, Bound.Slot> used = new LinkedHashMap<>();
    private final Substitution overColumns = new Substitution(this::column);

    ProjectionMatch(TableProjection projection, ScanNode scan, Rewrite rewrite) {
        this.projection = projection;
        this.scan = scan;
        this.expressions = rewrite.expressions();
        this.zone = rewrite.context().serverZone();
        // A slot of another table matches nothing, as no column has an empty name.
        this.fingerprints = new Fingerprints(slot -> scan.layout().has(slot.id()) ? scan.columnOf(slot) : "");
    }

    /** The scan, over a projection that has all its columns. */
    Optional<ScanNode> resorted() {
        List<Bound> conditions = scan.request()
                .filter()
                .map(filter -> Parts.conjuncts(filter.condition()))
                .orElse(List.of());
        if (projection.isAggregating() || !impliesItsFilter(conditions)
                || scan.request().columns().stream().anyMatch(name -> projection.schema().indexOf(name) < 0)) {
            return Optional.empty();
        }
        Optional<ScanPredicate> ofKeys = predicate(overColumns.all(conditions));
        return Optional
                .of(new ScanNode(new ResortedTable(projection, scan, ofKeys), scan.request(),
                        scan.layout()));
    }

    /**
     * The aggregation, as one that merges states.
     *
     * @param groups has only filters and expressions between it and the scan
     */
    Optional<AggregateNode> pregrouped(AggregateNode groups) {
        if (!projection.isAggregating()) {
            return Optional.empty();
        }
        List<Bound> conditions = new ArrayList<>();
        UnaryOperator<Bound> overScan = inline(groups.input(), conditions);
        List<Bound> values = new ArrayList<>();
        for (Bound key : groups.keys()) {
            Bound whole = overScan.apply(key);
            Bound.Slot same = slotOf(fingerprints.of(whole));
            values.add(same == null ? overColumns.apply(whole) : same);
        }
        for (AggregateCall call : groups.calls()) {
            // A shard may be asked for the states of a function in place of its results.
            AggregateFunction function = call.function().origin() instanceof AggregateOrigin.StatesOf(var whole) ? whole
                    : call.function();
            String name = function.origin() instanceof AggregateOrigin.Called called ? called.name()
                    : call.slot().name();
            Bound.Slot states = slotOf(fingerprints.ofStates(name, function,
                    call.arguments().stream().map(overScan).toList()));
            if (states == null) {
                return Optional.empty();
            }
            values.add(states);
        }
        List<Bound> left = conditions.stream()
                .filter(each -> !projection.conditions().contains(fingerprints.of(each)))
                .map(overColumns::apply)
                .toList();
        boolean fits = impliesItsFilter(conditions) && !used.isEmpty()
                && Stream.concat(values.stream(), left.stream()).allMatch(this::isOfProjection);
        return fits ? Optional.of(merging(groups, values, left)) : Optional.empty();
    }

    /** Collects the conditions of a plan in the order in which they apply, and returns what its slots stand for. Both are over the scan. */
    private static UnaryOperator<Bound> inline(PlanNode plan, List<Bound> conditions) {
        if (plan instanceof ScanNode) {
            return UnaryOperator.identity();
        }
        UnaryOperator<Bound> below = inline(plan.inputs().getFirst(), conditions);
        if (plan instanceof FilterNode filter) {
            conditions.addAll(Parts.conjuncts(below.apply(filter.condition())));
            return below;
        }
        return new Substitution(part -> part instanceof Bound.Slot slot && plan.layout().has(slot.id())
                ? below.apply(plan.expressions().get(plan.layout().positionOf(slot.id())))
                : null)::apply;
    }

    private boolean impliesItsFilter(List<Bound> conditions) {
        return projection.conditions().isEmpty()
                || conditions.stream().map(fingerprints::of).toList().containsAll(projection.conditions());
    }

    private boolean isOfProjection(Bound expression) {
        return !expression.isVolatile()
                && Parts.readsOnly(expression, used::containsValue);
    }

    private @Nullable Bound column(Bound part) {
        // One group has both 0 and -0, which a function could tell apart.
        return projection.isAggregating() && !Keys.isExact(part.type()) ? null : slotOf(fingerprints.of(part));
    }

    private Bound.@Nullable Slot slotOf(String name) {
        int position = projection.schema().indexOf(name);
        return position < 0 ? null
                : used.computeIfAbsent(name,
                        _ -> expressions.newSlot(projection.schema().field(position).type(), name));
    }

    /** @param conditions over the projection */
    private Optional<ScanPredicate> predicate(List<Bound> conditions) {
        Map<Integer, String> names = new HashMap<>();
        used.forEach((name, slot) -> names.put(slot.id(), name));
        return conditions.isEmpty() ? Optional.empty()
                : RangePredicate.of(expressions.and(conditions), names, expressions, zone);
    }

    /** @param values the keys, then the states, over the projection */
    private AggregateNode merging(AggregateNode groups, List<Bound> values, List<Bound> conditions) {
        List<Bound.Slot> slots = new ArrayList<>();
        groups.keys().forEach(key -> slots.add(expressions.newSlot(key.type(), "key" + (slots.size() + 1))));
        List<Bound> keys = List.copyOf(slots);
        List<AggregateCall> making = new ArrayList<>();
        List<AggregateCall> merging = new ArrayList<>();
        for (AggregateCall call : groups.calls()) {
            Bound.Slot states = expressions.newSlot(OwnStates.TYPE, "states" + (making.size() + 1));
            slots.add(states);
            making.add(new AggregateCall(OwnStates.making(call.function()), call.arguments(), states));
            merging.add(new AggregateCall(OwnStates.merging(call.function()), List.of(states), call.slot()));
        }
        Layout layout = new Layout(slots);

        PlanNode stored = new ScanNode(scan.table(),
                new ScanRequest(List.copyOf(used.keySet()), predicate(conditions),
                        OptionalLong.empty(), false, Optional.empty()),
                new Layout(List.copyOf(used.values())));
        stored = expressions.filtered(stored, conditions);
        ProjectedTable table = new PregroupedTable(projection, new ProjectNode(stored, values, layout),
                new AggregateNode(groups.input(), groups.keys(), making, layout, groups.oneGroup()));
        return new AggregateNode(
                new ScanNode(table, ScanRequest.of(slots.stream().map(Bound.Slot::name).toList()), layout),
                keys, merging, groups.layout(), groups.oneGroup());
    }
}
