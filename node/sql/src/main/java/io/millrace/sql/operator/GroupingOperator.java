package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.group.FinestGroups;
import io.millrace.sql.group.GroupRows;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.Workers;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Aggregates by all keys once, then gives one set after another by merging those states. It leaves the totals with the run. */
final class GroupingOperator implements Operator {
    private final GroupingNode node;
    private final Run run;
    private final AggregateInput input;
    private final FinestGroups finest;
    private final GroupBatches batches;
    private final int keyCount;
    private boolean hasRead;
    private int nextSet;
    /** Of the set before {@link #nextSet}; null between sets. */
    private Workers.@Nullable Results<GroupRows> groups;

    GroupingOperator(GroupingNode node, Run run) {
        this.node = node;
        this.run = run;
        this.input = new AggregateInput(node.input(), run);
        this.finest = new FinestGroups(input.groupBy(), run.context());
        this.batches = new GroupBatches(run.allowance());
        this.keyCount = node.input().keys().size();
    }

    @Override
    public @Nullable Batch next() {
        if (!hasRead) {
            hasRead = true;
            finest.read(aggregator -> input.feed(aggregator, Long.MAX_VALUE));
            if (node.hasTotals()) {
                run.keepTotals(node, totals());
            }
        }
        return batches.next(this::nextGroups);
    }

    private @Nullable Batch nextGroups() {
        while (groups != null || nextSet < node.sets().size()) {
            boolean isFirst = groups == null;
            List<Integer> set = node.sets().get(isFirst ? nextSet++ : nextSet - 1);
            boolean isFinest = set.size() == keyCount;
            if (groups == null) {
                groups = isFinest ? finest.rows() : finest.mergedBy(set);
            }
            GroupRows rows = groups.next();
            if (rows != null) {
                return isFinest ? finestOutput(rows) : output(set, rows);
            }
            groups.close();
            groups = null;
            if (isFirst && set.isEmpty() && (isFinest ? node.input().oneGroup() : node.keepsEmptySet())) {
                return output(set, ofNoRows());
            }
        }
        return null;
    }

    private GroupRows ofNoRows() {
        return input.groupBy().byKeys(List.of()).resultOfNoRows();
    }

    private Batch totals() {
        Bound having = run.context().settings().get(QuerySettings.TOTALS_MODE).equals("before_having") ? null
                : node.having();
        GroupRows total;
        try (Workers.Results<GroupRows> merged = having == null ? finest.mergedBy(List.of())
                : finest.mergedWhere(rows -> passing(rows, having))) {
            total = merged.next();
        }
        List<Column> columns = new ArrayList<>(output(List.of(), total == null ? ofNoRows() : total).columns());
        for (int key = 0; key < keyCount; key++) {
            // As in ClickHouse, group_by_use_nulls does not make these NULL.
            columns.set(key, asOutput(key, Columns.defaults(keyType(key), 1).single()));
        }
        return new Batch(node.layout(), columns, 1);
    }

    private int[] passing(GroupRows rows, Bound having) {
        Column passes = new Evaluator(finestOutput(rows)).evaluate(having);
        byte[] truths = LogicFunctions.truths(Columns.full(passes), having.type(), rows.rowCount());
        return IntStream.range(0, truths.length).filter(row -> truths[row] == 1).toArray();
    }

    private Batch finestOutput(GroupRows rows) {
        return output(IntStream.range(0, keyCount).boxed().toList(), rows);
    }

    private Batch output(List<Integer> set, GroupRows rows) {
        int count = rows.rowCount();
        List<Column> columns = new ArrayList<>();
        for (int key = 0; key < keyCount; key++) {
            DataType type = node.layout().slots().get(key).type();
            int place = set.indexOf(key);
            columns.add(place < 0 ? Columns.defaults(type, count) : asOutput(key, rows.columns().get(place)));
        }
        columns.addAll(rows.columns().subList(set.size(), rows.columns().size()));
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

    @Override
    public void close() {
        batches.clear();
        if (groups != null) {
            groups.close();
        }
        finest.close();
        input.close();
    }
}
