package io.millrace.sql.operator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.value.KeyIndex;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;

/** The groups of one run of an {@link AggregateNode}. Owned by the thread that runs the query. */
final class Aggregation {
    private final AggregateNode node;
    private final Run run;
    private final KeyIndex index;
    private final List<Accumulator> accumulators;
    private final SizeLimit limit;
    private boolean isFull; // rows of new groups are left out
    private long heldBytes;

    Aggregation(AggregateNode node, Run run) {
        this.node = node;
        this.run = run;
        this.index = new KeyIndex(node.keys().stream().map(Bound::type).toList());
        this.accumulators = node.calls().stream().map(call -> call.function().accumulator().get()).toList();
        this.limit = SizeLimit.of(SizeLimit.Kind.GROUP_BY, run.context());
    }

    /** A row per group. */
    Batch of(Operator source) {
        boolean any = false;
        Batch batch;
        while ((batch = source.next()) != null) {
            any = true;
            feed(batch);
            hold(stateBytes());
            if (!node.keys().isEmpty() && !isFull && !limit.allows(index.size(), 0)) {
                if (limit.overflow() == SizeLimit.Overflow.BREAK) {
                    break;
                }
                isFull = true;
            }
        }
        int groupCount = node.oneGroup() ? 1 : any ? index.size() : 0;
        List<Column> out = new ArrayList<>();
        Column[] keyColumns = index.keys();
        for (int k = 0; k < node.keys().size(); k++) {
            out.add(keyColumns[k].slice(0, groupCount));
        }
        for (Accumulator accumulator : accumulators) {
            out.add(Allowance.leaving(Column::sizeBytes, () -> Columns.full(accumulator.result(groupCount))));
        }
        hold(stateBytes() + out.stream().mapToLong(Column::sizeBytes).sum());
        return new Batch(node.layout(), out, groupCount);
    }

    /** The states of a call, with a group for each row of the result. */
    Accumulator states(int call) {
        return accumulators.get(call);
    }

    private long stateBytes() {
        int groupCount = node.keys().isEmpty() ? 1 : index.size();
        long bytes = index.sizeBytes();
        for (Accumulator accumulator : accumulators) {
            bytes += accumulator.sizeBytes(groupCount);
        }
        return bytes;
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    void release() {
        hold(0);
    }

    private void feed(Batch batch) {
        Evaluator evaluator = new Evaluator(batch);
        Column[] keyColumns = node.keys().stream().map(evaluator::evaluate).toArray(Column[]::new);
        int n = batch.rowCount();
        if (keyColumns.length == 0) {
            add(evaluator, new int[n], n, 1);
            return;
        }
        int[] groups = isFull ? index.find(keyColumns, n) : index.add(keyColumns, n);
        if (isFull) {
            feedKnown(batch, groups);
        } else {
            add(evaluator, groups, n, index.size());
        }
    }

    /** Only rows whose group is there. */
    private void feedKnown(Batch batch, int[] groups) {
        int[] rows = new int[groups.length];
        int[] known = new int[groups.length];
        int count = 0;
        for (int row = 0; row < groups.length; row++) {
            if (groups[row] >= 0) {
                rows[count] = row;
                known[count++] = groups[row];
            }
        }
        if (count > 0) {
            add(new Evaluator(batch.gather(rows, count)), known, count, index.size());
        }
    }

    private void add(Evaluator evaluator, int[] groups, int rowCount, int groupCount) {
        for (int c = 0; c < accumulators.size(); c++) {
            List<Bound> arguments = node.calls().get(c).arguments();
            Column[] columns = new Column[arguments.size()];
            for (int i = 0; i < columns.length; i++) {
                columns[i] = ColumnShapes.withoutDictionary(Columns.full(evaluator.evaluate(arguments.get(i))));
            }
            accumulators.get(c).add(columns, groups, rowCount, groupCount);
        }
    }
}
