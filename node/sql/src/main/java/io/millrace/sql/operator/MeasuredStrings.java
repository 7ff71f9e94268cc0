package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.table.Granules;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The scanned strings of which a query asks only how long they are, or whether they are empty. Their slots get the lengths instead.
 *
 * @param steps the filters and projections above the scan, rewritten for those lengths
 * @param readers by slot; they take the number of a granule
 */
record MeasuredStrings(List<PlanNode> steps, Map<Integer, IntFunction<Column>> readers) {
    static MeasuredStrings in(List<PlanNode> steps, Layout scanned, Granules granules) {
        // Scanned slots end at the first projection. Without one, all are passed on.
        int end = (int) steps.stream().takeWhile(FilterNode.class::isInstance).count() + 1;
        Map<Integer, IntFunction<Column>> readers = new HashMap<>();
        for (int slot : end > steps.size() ? Set.<Integer> of() : onlyMeasured(steps.subList(0, end))) {
            granules.lengths(scanned.positionOf(slot)).ifPresent(reader -> readers.put(slot, reader));
        }
        List<PlanNode> rewritten = new ArrayList<>(steps);
        Substitution ofLengths = new Substitution(part -> {
            Bound.Slot slot = measuredBy(part);
            return slot != null && readers.containsKey(slot.id()) ? overLengths((Bound.Call) part, slot) : null;
        });
        for (int i = 0; !readers.isEmpty() && i < end; i++) {
            List<Bound> expressions = steps.get(i).expressions().stream().map(ofLengths::apply).toList();
            rewritten.set(i,
                    steps.get(i) instanceof ProjectNode project
                            ? new ProjectNode(project.input(), expressions, project.layout())
                            : new FilterNode(steps.get(i).inputs().getFirst(), expressions.getFirst()));
        }
        return new MeasuredStrings(rewritten, readers);
    }

    private static Set<Integer> onlyMeasured(List<PlanNode> steps) {
        Set<Integer> measured = new HashSet<>();
        Set<Integer> read = new HashSet<>();
        Substitution walk = new Substitution(part -> {
            Bound.Slot slot = measuredBy(part);
            if (slot != null) {
                measured.add(slot.id());
                return part;
            }
            if (part instanceof Bound.Slot whole) {
                read.add(whole.id());
            }
            return null;
        });
        steps.forEach(step -> step.expressions().forEach(walk::apply));
        measured.removeAll(read);
        return measured;
    }

    /** The slot of plain strings whose lengths alone decide the expression, if there is one. */
    private static Bound.@Nullable Slot measuredBy(Bound expression) {
        if (!(expression instanceof Bound.Call call)) {
            return null;
        }
        List<Bound> arguments = call.arguments();
        Bound string = switch (call.function().name()) {
            case "length", "empty", "notEmpty" -> arguments.getFirst();
            case "equals", "notEquals" -> isEmptyText(arguments.getLast()) ? arguments.getFirst()
                    : isEmptyText(arguments.getFirst()) ? arguments.getLast() : null;
            default -> null;
        };
        return string instanceof Bound.Slot slot && slot.type() == StringType.STRING ? slot : null;
    }

    private static boolean isEmptyText(Bound value) {
        return value instanceof Bound.Constant constant && constant.type() == StringType.STRING
                && StringInput.of(constant.value()).length(0) == 0;
    }

    private static Bound overLengths(Bound.Call call, Bound.Slot slot) {
        Kernel kernel = switch (call.function().name()) {
            case "length" -> (columns, _) -> widened((IntColumn) columns[0]);
            case "empty", "equals" -> (columns, _) -> emptiness((IntColumn) columns[0], 0);
            default -> (columns, _) -> emptiness((IntColumn) columns[0], 1);
        };
        return new Bound.Call(call.function(), List.of(new Bound.Slot(slot.id(), NumberType.UINT32, slot.name())),
                call.type(), kernel);
    }

    private static Column widened(IntColumn lengths) {
        long[] out = new long[lengths.rowCount()];
        for (int row = 0; row < out.length; row++) {
            out[row] = lengths.valueAt(row);
        }
        return new LongColumn(out, 0, out.length);
    }

    private static Column emptiness(IntColumn lengths, int flip) {
        byte[] out = new byte[lengths.rowCount()];
        for (int row = 0; row < out.length; row++) {
            out[row] = (byte) ((lengths.valueAt(row) - 1) >>> 31 ^ flip);
        }
        return ColumnShapes.ofBytes(out, out.length);
    }
}
