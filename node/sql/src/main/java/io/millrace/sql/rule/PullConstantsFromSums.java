package io.millrace.sql.rule;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code sum(x + 1)} becomes {@code sum(x) + count(x) * 1}, so that several such sums share one. Only for integers of up to 64 bits: their
 * plus and minus are exact or wrap around at 64 bits, as their sums do. A sum of no values but NULL stays NULL.
 */
final class PullConstantsFromSums implements Rule.Improvement {
    /** {@code value + constant}, or another order or sign of it. */
    private record Shifted(String operator, Bound value, Bound constant, boolean isConstantFirst) {
        static @Nullable Shifted in(AggregateCall sum) {
            if (!sum.slot().name().equals("sum") || !(sum.arguments().getFirst() instanceof Bound.Call call)
                    || !call.function().name().matches("plus|minus") || call.isVolatile()) {
                return null;
            }
            boolean isConstantFirst = call.arguments().getFirst() instanceof Bound.Constant;
            List<Bound> sides = isConstantFirst ? call.arguments().reversed() : call.arguments();
            return sides.getLast() instanceof Bound.Constant constant && NumberRules.isInteger(constant.type())
                    && TypeTraits.plain(sides.getFirst().type()) instanceof NumberType type && !type.isFloating()
                            ? new Shifted(call.function().name(), sides.getFirst(), constant, isConstantFirst)
                            : null;
        }
    }

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        if (!(node instanceof AggregateNode groups)
                || groups.calls().stream().allMatch(call -> Shifted.in(call) == null)) {
            return node;
        }
        Calls calls = new Calls(rewrite.expressions());
        groups.calls().stream().filter(call -> Shifted.in(call) == null).forEach(calls::keep);
        List<Bound> outputs = new ArrayList<>(groups.layout().slots().subList(0, groups.keys().size()));
        for (AggregateCall call : groups.calls()) {
            Shifted shifted = Shifted.in(call);
            outputs.add(shifted == null ? call.slot() : calls.sumOf(shifted, call.slot().type()));
        }
        // With many groups, one more state costs more than the additions that it saves.
        return !groups.oneGroup() && calls.all.size() > groups.calls().size() ? node
                : new ProjectNode(groups.withCalls(calls.all), outputs, groups.layout());
    }

    /** The calls of the new aggregation, each once. */
    private static final class Calls {
        private record Key(String name, List<Bound> arguments) {}

        private final ExpressionFactory expressions;
        private final List<AggregateCall> all = new ArrayList<>();
        private final Map<Key, Bound> slots = new HashMap<>();

        Calls(ExpressionFactory expressions) {
            this.expressions = expressions;
        }

        void keep(AggregateCall call) {
            all.add(call);
            slots.put(new Key(call.slot().name(), call.arguments()), call.slot());
        }

        Bound sumOf(Shifted shifted, DataType type) {
            Bound value = shifted.value();
            DataType plain = TypeTraits.plain(type);
            Bound count = call("count", value.type().isNullable() ? List.of(value) : List.of());
            Bound shift = expressions.call("multiply",
                    List.of(expressions.cast(count, plain), expressions.cast(shifted.constant(), plain)));
            List<Bound> sides = List.of(expressions.cast(call("sum", List.of(value)), type), shift);
            return expressions.call(shifted.operator(), shifted.isConstantFirst() ? sides.reversed() : sides);
        }

        private Bound call(String name, List<Bound> arguments) {
            return slots.computeIfAbsent(new Key(name, arguments), _ -> {
                AggregateFunction function = AggregateRegistry.builtIn()
                        .bind(name, List.of(), arguments.stream().map(Bound::type).toList());
                all.add(new AggregateCall(function, arguments, expressions.newSlot(function.type(), name)));
                return all.getLast().slot();
            });
        }
    }
}
