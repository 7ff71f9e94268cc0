package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnaryNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.settings.QuerySettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes the conditions of one filter below the step under it, where they may go. Used once. */
final class FilterDescent {
    private final ExpressionFactory expressions;
    private List<Bound> staying;

    FilterDescent(List<Bound> conditions, ExpressionFactory expressions) {
        this.staying = conditions;
        this.expressions = expressions;
    }

    /** What still has to hold above the step. */
    List<Bound> staying() {
        return staying;
    }

    /** The step, with filters on its inputs. */
    PlanNode into(PlanNode step) {
        if (Effects.countsRows(step)) {
            return step;
        }
        return switch (step) {
            case FilterNode node when !node.condition().isVolatile() -> merged(node);
            case ProjectNode node -> projection(node);
            case SettingsNode node when keepsMeanings(node) -> below(node, take(true, condition -> condition));
            case UnionNode _ -> intoEach(step, take(true, condition -> condition));
            case SetFilterNode _ -> intoEach(step, takeOver(step.layout().slots()));
            case SortNode node when node.limit() == Long.MAX_VALUE -> below(node, takeOf(node.input()));

            case ArrayJoinNode node -> below(node, takeOf(node.input()));
            case LimitByNode node -> below(node, takeOver(node.keys()));
            case WindowNode node -> below(node, takeOver(node.partitionBy().stream().map(OrderColumn::slot).toList()));
            case AggregateNode node when !node.oneGroup() -> groups(node);
            case JoinNode node -> join(node);
            default -> step;
        };
    }

    /** Whether equal calls have equal values on both sides. Calls under other settings of formats are not equal, and the other
     * settings of functions only decide whether a call fails, or change its type. */
    private static boolean keepsMeanings(SettingsNode node) {
        return node.definer().isEmpty()
                && !node.settings().isSet(QuerySettings.FUNCTION_JSON_VALUE_RETURN_TYPE_ALLOW_COMPLEX);
    }

    /**
     * Takes out the conditions that can go down. One that may fail goes only where it meets the same rows, behind all that guarded it.
     *
     * @param meetsSameRows whether the step hands on each row as it comes
     * @param lowered a condition over the step's input; null if there is none
     */
    private List<Bound> take(boolean meetsSameRows, Function<Bound, @Nullable Bound> lowered) {
        List<Bound> taken = new ArrayList<>();
        List<Bound> left = new ArrayList<>();
        for (Bound condition : staying) {
            Bound lower = lowered.apply(condition);
            if (lower != null && !lower.isVolatile() && Costs.isSmall(lower)
                    && (meetsSameRows && left.isEmpty() || Effects.isHarmless(lower))) {
                taken.add(lower);
            } else {
                left.add(condition);
            }
        }
        staying = left;
        return taken;
    }

    private List<Bound> takeOf(PlanNode input) {
        return take(false, condition -> Parts.readsOnly(condition, input.layout()) ? condition : null);
    }

    /** Those that drop all rows with the same keys, or none. */
    private List<Bound> takeOver(List<Bound.Slot> keys) {
        Set<Bound.Slot> exact = keys.stream().filter(key -> Keys.isExact(key.type())).collect(Collectors.toSet());
        return take(false, condition -> Parts.readsOnly(condition, exact::contains) ? condition : null);
    }

    private PlanNode below(UnaryNode step, List<Bound> conditions) {
        return step.withInput(expressions.filtered(step.input(), conditions));
    }

    private PlanNode merged(FilterNode inner) {
        List<Bound> own = Parts.conjuncts(inner.condition());
        Set<Bound> applied = new HashSet<>(own);
        int count = staying.size();
        staying = staying.stream().filter(condition -> !applied.contains(condition)).toList();
        List<Bound> more = takeOf(inner);
        return staying.size() == count ? inner
                : expressions.filtered(inner.input(), Stream.concat(own.stream(), more.stream()).toList());
    }

    /** A costly column is not computed a second time for the filter. */
    private PlanNode projection(ProjectNode node) {
        Substitution lower = Slots.replacing(node.layout(), node.expressions());
        return below(node,
                take(true, condition -> Parts.readsOnly(condition, slot -> Costs.isCheap(node.valueOf(slot)))
                        ? lower.apply(condition)
                        : null));
    }

    private PlanNode intoEach(PlanNode step, List<Bound> conditions) {
        List<PlanNode> inputs = new ArrayList<>();
        for (PlanNode input : step.inputs()) {
            Substitution lower = Slots.replacing(step.layout(), input.layout().slots());
            inputs.add(expressions.filtered(input, lower.all(conditions)));
        }
        return step.withInputs(inputs);
    }

    /** Computed keys get a step of their own, so that the filter and the aggregation share them. */
    private PlanNode groups(AggregateNode node) {
        // Equal calls of rand() are one value only within a step, so such a key stays with the other keys and the arguments.
        List<Bound> conditions = takeOver(IntStream.range(0, node.keys().size())
                .filter(place -> !node.keys().get(place).isVolatile())
                .mapToObj(node.layout().slots()::get)
                .toList());
        if (conditions.isEmpty()) {
            return node;
        }
        List<Bound> keys = new ArrayList<>(node.keys());
        Map<Bound.Slot, Bound> computed = new LinkedHashMap<>();
        for (Bound.Slot slot : Parts.slotsOf(conditions)) {
            int place = node.layout().positionOf(slot.id());
            if (!Costs.isCheap(keys.get(place))) {
                computed.put(slot, keys.set(place, slot));
            }
        }
        PlanNode input = computed.isEmpty()
                ? node.input()
                : ProjectNode.adding(node.input(), computed.values(), computed.keySet());
        List<Bound> lowered = Slots.replacing(node.layout(), keys).all(conditions);
        return new AggregateNode(expressions.filtered(input, lowered), keys, node.calls(), node.layout(), false);
    }

    private PlanNode join(JoinNode node) {
        List<Bound> onLeft = new ArrayList<>();
        List<Bound> onRight = new ArrayList<>();
        if (node.kind().takesFilterOfLeft()) {
            side(node, node.left(), node.leftKeys(), node.rightKeys(), onLeft, onRight);
        }
        if (node.kind().takesFilterOfRight()) {
            side(node, node.right(), node.rightKeys(), node.leftKeys(), onRight, onLeft);
        }
        return node.withInputs(
                List.of(expressions.filtered(node.left(), onLeft), expressions.filtered(node.right(), onRight)));
    }

    /** What the keys of one side must fulfil holds also for the keys of their matches. */
    private void side(JoinNode node, PlanNode side, List<Bound> keys, List<Bound> otherKeys, List<Bound> onSide,
            List<Bound> onOther) {
        Map<Bound, Bound> joined = new HashMap<>();
        Map<Bound, Bound> twins = new HashMap<>();
        int firstJoined = node.left().layout().size() + node.right().layout().size();
        for (int i = 0; i < keys.size(); i++) {
            Bound key = keys.get(i);
            if (Keys.isExact(key.type()) && !(key instanceof Bound.Constant)
                    && key.type().equals(otherKeys.get(i).type())) {
                twins.put(key, otherKeys.get(i));
                if (firstJoined + i < node.layout().size()) {
                    joined.put(node.layout().slots().get(firstJoined + i), key);
                }
            }
        }
        Substitution withoutUsing = new Substitution(joined::get);
        List<Bound> taken = take(false, condition -> {
            Bound lower = withoutUsing.apply(condition);
            return Parts.readsOnly(lower, side.layout()) ? lower : null;
        });
        onSide.addAll(taken);
        taken.stream()
                .map(new Substitution(twins::get)::apply)
                .filter(twin -> Parts.readsOnly(twin, slot -> !side.layout().has(slot.id()))
                        && Effects.isHarmless(twin))
                .forEach(onOther::add);
    }
}
