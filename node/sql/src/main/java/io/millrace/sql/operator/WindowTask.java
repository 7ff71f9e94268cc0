package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.order.BatchCopies;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.table.Workers;
import io.millrace.sql.window.RangeKey;
import io.millrace.sql.window.RowSpans;
import io.millrace.sql.window.WindowFrame;
import io.millrace.sql.window.WindowRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Computes the window functions of whole partitions, and gives the same batches with their values. For any thread.
 *
 * @param rows sorted
 */
record WindowTask(WindowNode node, List<Batch> rows, Allowance query) implements Workers.PureTask<List<Batch>> {
    /** The partitions and peers, and for one function its frames and a long for each row. */
    private static final long WORK_BYTES_PER_ROW = 3 * RowSpans.BYTES_PER_ROW + Long.BYTES;

    @Override
    public long inputBytes() {
        return Batch.sizeOf(rows);
    }

    @Override
    public List<Batch> get() {
        List<Column> results;
        try (Allowance allowance = Allowance.currentOr(query).forTask()) {
            results = allowance.during(() -> compute(allowance));
        }
        List<Batch> batches = new ArrayList<>();
        int from = 0;
        for (Batch batch : rows) {
            List<Column> columns = new ArrayList<>(batch.columns());
            for (Column result : results) {
                columns.add(result.slice(from, from + batch.rowCount()));
            }
            batches.add(new Batch(node.layout(), columns, batch.rowCount()));
            from += batch.rowCount();
        }
        return batches;
    }

    private List<Column> compute(Allowance allowance) {
        int count = Allowance.arrayLength(rows.stream().mapToLong(Batch::rowCount).sum(), 0);
        allowance.hold(inputBytes() + WORK_BYTES_PER_ROW * count);
        RowSpans partitions = runsOfEqual(node.partitionBy(), count);
        RowSpans peers = node.orderBy().isEmpty() ? partitions
                : runsOfEqual(Stream.concat(node.orderBy().stream(), node.partitionBy().stream()).toList(), count);
        List<Column> results = new ArrayList<>();
        for (WindowNode.Call call : node.calls()) {
            WindowFrame frame = call.function().frame();
            RowSpans frames = Allowance.leaving(_ -> 0,
                    () -> frame.locate(partitions, peers, frame.needsKey() ? rangeKey() : null));
            List<Column> arguments = call.arguments().stream().map(this::evaluate).toList();
            long argumentBytes = arguments.stream().mapToLong(Column::sizeBytes).sum();
            allowance.nextBatch();
            allowance.hold(argumentBytes);
            Column result = call.function()
                    .kernel()
                    .apply(new WindowRows(arguments, partitions, peers, frames, allowance));
            allowance.nextBatch();
            allowance.hold(result.sizeBytes() - argumentBytes);
            results.add(result);
        }
        return results;
    }

    private RowSpans runsOfEqual(List<OrderColumn> keys, int count) {
        BatchOrder order = new BatchOrder(keys);
        return Allowance.leaving(_ -> 0, () -> {
            Batch all = BatchCopies.concat(order.layout(), rows);
            return RowSpans.ofEqual(count, order.between(all, all));
        });
    }

    private RangeKey rangeKey() {
        OrderColumn key = node.orderBy().getFirst();
        return new RangeKey(evaluate(key.slot()), key.slot().type(), key.descending());
    }

    private Column evaluate(Bound expression) {
        return Allowance.leaving(Column::sizeBytes, () -> ColumnShapes.withoutDictionary(Columns.concat(
                expression.type(), rows.stream().map(batch -> new Evaluator(batch).evaluate(expression)).toList())));
    }
}
