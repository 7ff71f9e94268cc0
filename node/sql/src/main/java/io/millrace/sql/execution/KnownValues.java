package io.millrace.sql.execution;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.SlotValues;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The slots that have the same value in all rows, and what follows from them without a row. What is thrown here would be thrown for
 * every row. Used by one thread.
 */
final class KnownValues {
    private static final Set<String> DIVISIONS = Set.of("divide", "intDiv", "modulo", "positiveModulo");

    /** One row each, by slot. */
    private final Map<Integer, Column> slots = new HashMap<>();
    private final IdentityHashMap<Bound, Optional<Column>> seen = new IdentityHashMap<>();
    private final Evaluator evaluator = new Evaluator(
            new SlotValues(1, slot -> Objects.requireNonNull(slots.get(slot.id()))));

    /** @param names the column of each slot */
    static KnownValues of(List<Bound.Slot> slots, List<String> names, Block known) {
        KnownValues values = new KnownValues();
        for (int i = 0; i < slots.size(); i++) {
            if (known.schema().indexOf(names.get(i)) >= 0) {
                values.slots.put(slots.get(i).id(), known.column(names.get(i)));
            }
        }
        return values;
    }

    /** Of the rows that a plan gives. It reads one table, of whose columns some are known. */
    static KnownValues after(PlanNode node, Block known) {
        List<KnownValues> inputs = node.inputs().stream().map(input -> after(input, known)).toList();
        return switch (node) {
            case ScanNode scan when scan.table() instanceof BlockInFlight ->
                of(scan.layout().slots(), scan.request().columns(), known);
            case ProjectNode project -> inputs.getFirst().into(project.layout().slots(), project.expressions());
            case AggregateNode groups -> {
                groups.calls().forEach(call -> call.arguments().forEach(inputs.getFirst()::valueOf));
                yield inputs.getFirst().into(groups.layout().slots(), groups.keys());
            }
            case FilterNode filter -> inputs.getFirst().behind(filter.condition());
            case BarrierNode _,SettingsNode _,SortNode _,LimitNode _,LimitByNode _ -> inputs.getFirst();
            default -> new KnownValues(); // it may add rows with other values, or leave none because of a known one
        };
    }

    private KnownValues into(List<Bound.Slot> outputs, List<Bound> expressions) {
        KnownValues next = new KnownValues();
        for (int i = 0; i < expressions.size(); i++) {
            int id = outputs.get(i).id();
            valueOf(expressions.get(i)).ifPresent(value -> next.slots.put(id, value));
        }
        return next;
    }

    /** A condition on a known value may exist to filter out just that value, so nothing is known after it. */
    private KnownValues behind(Bound condition) {
        var _ = valueOf(condition);
        return Parts.any(condition, part -> part instanceof Bound.Slot slot && slots.containsKey(slot.id()))
                ? new KnownValues()
                : this;
    }

    /** One row; empty if rows may differ. */
    Optional<Column> valueOf(Bound expression) {
        if (!seen.containsKey(expression)) {
            seen.put(expression, compute(expression));
        }
        return Objects.requireNonNull(seen.get(expression));
    }

    private Optional<Column> compute(Bound expression) {
        if (!expression.isVolatile() && Parts.readsOnly(expression, slot -> slots.containsKey(slot.id()))) {
            return Optional.of(Columns.full(evaluator.evaluate(expression)));
        }
        if (expression instanceof Bound.Call call && !call.arguments().isEmpty()) {
            List<Bound> arguments = call.arguments();
            (Evaluator.isLazy(call.function().name()) ? arguments.subList(0, 1) : arguments).forEach(this::valueOf);
            if (DIVISIONS.contains(call.function().name()) && valueOf(arguments.getLast()).isPresent()) {
                divideDefault(call);
            }
        }
        return Optional.empty();
    }

    /** The default is zero or NULL, so this fails only if the divisor fails with every dividend. */
    private void divideDefault(Bound.Call division) {
        Bound dividend = division.arguments().getFirst();
        Bound zero = new Bound.Constant(dividend.type(), Columns.defaults(dividend.type(), 1).copyFull());
        var _ = evaluator.evaluate(division.replace(part -> part.equals(dividend) ? zero : null));
    }
}
