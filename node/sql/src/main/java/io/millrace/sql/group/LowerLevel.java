package io.millrace.sql.group;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lower level of a count of distinct values: an aggregation without calls, by the keys and the counted values. Its groups are the rows
 * that the upper level counts.
 *
 * @param condition of -If
 */
record LowerLevel(List<Bound.Slot> keys, List<Bound.Slot> values, Bound.@Nullable Slot condition) {
    private static final AggregateFunction COUNT = AggregateRegistry.builtIn().bind("count", List.of(), List.of());

    /** @param lower the one at place {@code i} gives the input {@code i + 1} of the upper level */
    record Levels(GroupBy upper, List<LowerLevel> lower) {
        /** If not, every group comes up from a lower level, and so do all its rows. */
        boolean needsRows() {
            return lower.stream().allMatch(LowerLevel::dropsRows)
                    || upper.calls().stream().anyMatch(call -> call.input() == 0);
        }
    }

    static Levels split(GroupBy whole) {
        List<LowerLevel> lower = new ArrayList<>();
        List<GroupBy.Call> calls = new ArrayList<>();
        for (GroupBy.Call call : whole.calls()) {
            List<Bound.Slot> arguments = call.arguments();
            LowerLevel count = switch (call.function().division()) {
                case ROWS, STATES -> null;
                case DISTINCT_VALUES -> new LowerLevel(whole.keys(), arguments, null);
                case DISTINCT_VALUES_IF ->
                    new LowerLevel(whole.keys(), arguments.subList(0, arguments.size() - 1), arguments.getLast());
            };
            if (count != null && !lower.contains(count)) {
                lower.add(count);
            }
            calls.add(count == null ? call : new GroupBy.Call(COUNT, List.of(), lower.indexOf(count) + 1));
        }
        return new Levels(lower.isEmpty() ? whole : new GroupBy(whole.keys(), calls), lower);
    }

    GroupBy groupBy() {
        return new GroupBy(Stream.concat(keys.stream(), values.stream()).distinct().toList(), List.of());
    }

    private boolean dropsRows() {
        return condition != null || values.stream().anyMatch(value -> value.type().isNullable());
    }

    /** @param rows made of the batch */
    GroupPiece.Rows counted(GroupPiece.Rows rows, Batch batch) {
        if (!dropsRows()) {
            return rows;
        }
        int[] passed = new int[batch.rowCount()];
        byte[] truths = condition == null ? null
                : LogicFunctions.truths(ColumnShapes.flat(batch.column(condition.id())), condition.type(),
                        passed.length);
        Column[] nullables = values.stream()
                .filter(value -> value.type().isNullable())
                .map(value -> batch.column(value.id()))
                .toArray(Column[]::new);
        int count = 0;
        for (int row = 0; row < passed.length; row++) {
            boolean counts = truths == null || truths[row] == 1;
            for (Column column : nullables) {
                counts &= !column.isNull(row);
            }
            passed[count] = row;
            count += counts ? 1 : 0;
        }
        return count == passed.length ? rows : rows.gather(passed, count);
    }
}
