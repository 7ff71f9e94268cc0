package io.millrace.sql.operator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Aggregates by all keys once, then gives one set after another by merging those states. It leaves the totals with the run. */
final class GroupingOperator implements Operator {
    private static final int BATCH_ROWS = 65_536;
    private static final int MERGES_PER_CHECK = 256;

    private final GroupingNode node;
    private final Run run;
    private final Operator source;
    private final Aggregation aggregation;
    private final int keyCount;
    private @Nullable Batch finest;
    private @Nullable Batch current;
    private int nextSet;
    private int at;
    private long heldBytes;

    GroupingOperator(GroupingNode node, Run run) {
        this.node = node;
        this.run = run;
        AggregateInput input = AggregateInput.open(node.input(), run);
        this.source = input.source();
        this.aggregation = new Aggregation(input.node(), run);
        this.keyCount = node.input().keys().size();
    }

    @Override
    public @Nullable Batch next() {
        Batch groups = finest;
        if (groups == null) {
            groups = aggregation.of(source);
            finest = groups;
            if (node.hasTotals()) {
                run.keepTotals(node, totals(groups));
            }
        }
        Batch rows = current;
        while (rows == null || at == rows.rowCount()) {
            if (nextSet == node.sets().size()) {
                return null;
            }
            rows = rowsOf(node.sets().get(nextSet++), groups);
            current = rows;
            at = 0;
        }
        run.allowance().nextBatch();
        int from = at;
        at += Math.min(rows.rowCount() - at, BATCH_ROWS);
        return rows.slice(from, at);
    }

    private Batch rowsOf(List<Integer> set, Batch groups) {
        hold(0);
        List<Column> keys = set.stream().map(groups.columns()::get).toList();
        if (set.size() == keyCount) {
            return output(set, keys, groups.columns().subList(keyCount, groups.columns().size()), groups.rowCount());
        }
        KeyIndex index = new KeyIndex(set.stream().map(this::keyType).toList());
        int[] targets = index.add(keys.toArray(Column[]::new), groups.rowCount());
        hold(index.sizeBytes() + (long) Integer.BYTES * targets.length);
        int count = set.isEmpty() && node.keepsEmptySet() ? 1 : groups.rowCount() == 0 ? 0 : index.size();
        return output(set, Stream.of(index.keys()).map(key -> key.slice(0, count)).toList(), merged(targets, count),
                count);
    }

    private Batch totals(Batch groups) {
        int[] targets = new int[Allowance.arrayLength(groups.rowCount(), Integer.BYTES)];
        Bound having = node.having();
        if (having != null && targets.length > 0
                && !run.context().settings().get(QuerySettings.TOTALS_MODE).equals("before_having")) {
            Column passes = new Evaluator(rowsOf(node.sets().getFirst(), groups)).evaluate(having);
            byte[] truths = LogicFunctions.truths(Columns.full(passes), having.type(), targets.length);
            Arrays.setAll(targets, group -> truths[group] == 1 ? 0 : -1);
        }
        List<Column> columns = new ArrayList<>(output(List.of(), List.of(), merged(targets, 1), 1).columns());
        for (int key = 0; key < keyCount; key++) {
            // As in ClickHouse, group_by_use_nulls does not make these NULL.
            columns.set(key, asOutput(key, Columns.defaults(keyType(key), 1).single()));
        }
        return new Batch(node.layout(), columns, 1);
    }

    /** @param targets for each of the finest groups, the group that it goes into; -1 for none */
    private List<Column> merged(int[] targets, int count) {
        List<Column> results = new ArrayList<>();
        for (int c = 0; c < node.input().calls().size(); c++) {
            long before = heldBytes;
            Accumulator states = node.input().calls().get(c).function().newAccumulator();
            states.reserve(count);
            for (int group = 0; group < targets.length; group++) {
                if (targets[group] >= 0) {
                    states.merge(targets[group], aggregation.states(c), group);
                }
                if (group % MERGES_PER_CHECK == 0 || group == targets.length - 1) {
                    run.allowance().nextBatch();
                    hold(before + states.sizeBytes(count));
                }
            }
            results.add(Columns.full(states.result(count)));
            hold(before + results.getLast().sizeBytes());
        }
        return results;
    }

    private Batch output(List<Integer> set, List<Column> keys, List<Column> aggregates, int count) {
        List<Column> columns = new ArrayList<>();
        for (int key = 0; key < keyCount; key++) {
            DataType type = node.layout().slots().get(key).type();
            int place = set.indexOf(key);
            columns.add(place < 0 ? Columns.defaults(type, count) : asOutput(key, keys.get(place)));
        }
        columns.addAll(aggregates);
        for (List<Integer> arguments : node.groupings()) {
            long mask = 0;
            for (int key : arguments) {
                mask = (mask << 1) | (set.contains(key) ? 0 : 1);
            }
            columns.add(ColumnShapes.constantLong(NumberType.UINT64, mask, count));
        }
        return new Batch(node.layout(), columns, count);
    }

    private Column asOutput(int key, Column values) {
        return Casts.of(keyType(key), node.layout().slots().get(key).type(), run.context().serverZone()).apply(values);
    }

    private DataType keyType(int key) {
        return node.input().keys().get(key).type();
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    @Override
    public void close() {
        finest = null;
        current = null;
        hold(0);
        aggregation.release();
        source.close();
    }
}
