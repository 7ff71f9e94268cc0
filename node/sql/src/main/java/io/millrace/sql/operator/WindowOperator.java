package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.window.RangeKey;
import io.millrace.sql.window.RowSpans;
import io.millrace.sql.window.WindowFrame;
import io.millrace.sql.window.WindowRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads all input, then gives it in the window's order, with the values of the functions. */
final class WindowOperator implements Operator {
    private static final int BATCH_ROWS = 65_536;
    /** What one function needs while it is computed: its frames, and a long for each row. */
    private static final long WORK_BYTES_PER_ROW = RowSpans.BYTES_PER_ROW + Long.BYTES;

    private final WindowNode node;
    private final Run run;
    private final Operator source;
    private final HeldRows held;
    private final List<OrderColumn> keys;
    private final List<Column> results = new ArrayList<>();
    private @Nullable Batch all;
    private int[] order = new int[0];
    private int at;
    private long heldBytes;

    WindowOperator(WindowNode node, Run run) {
        this.node = node;
        this.run = run;
        this.source = Operator.open(node.input(), run);
        this.held = new HeldRows(node.input().layout(), run.allowance());
        this.keys = Stream.concat(node.partitionBy().stream(), node.orderBy().stream()).toList();
    }

    @Override
    public @Nullable Batch next() {
        Batch rows = all;
        if (rows == null) {
            rows = read();
            all = rows;
            if (rows.rowCount() > 0) {
                compute(rows);
            }
        }
        if (at >= order.length) {
            return null;
        }
        run.allowance().nextBatch();
        int from = at;
        at += Math.min(order.length - at, BATCH_ROWS);
        List<Column> columns = new ArrayList<>(rows.gather(Arrays.copyOfRange(order, from, at), at - from).columns());
        results.forEach(result -> columns.add(result.slice(from, at)));
        return new Batch(node.layout(), columns, at - from);
    }

    private Batch read() {
        SizeLimit most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
        Batch batch;
        while ((batch = source.next()) != null) {
            held.add(batch);
            if (!keys.isEmpty() && !most.allows(held.rowCount(), held.sizeBytes())) {
                break;
            }
        }
        return held.join();
    }

    private void compute(Batch rows) {
        int count = rows.rowCount();
        RowComparator byAll = BatchOrder.of(rows, keys);
        RowComparator byPartition = BatchOrder.of(rows, node.partitionBy());
        order = Allowance.leaving(_ -> 0, () -> RowSort.sort(count, byAll));
        long workBytes = (2 * RowSpans.BYTES_PER_ROW + WORK_BYTES_PER_ROW) * count;
        hold((long) Integer.BYTES * count + workBytes);
        RowSpans partitions = RowSpans.ofEqual(count, (a, b) -> byPartition.compare(order[a], order[b]));
        RowSpans peers = RowSpans.ofEqual(count, (a, b) -> byAll.compare(order[a], order[b]));
        for (WindowNode.Call call : node.calls()) {
            long before = heldBytes;
            WindowFrame frame = call.function().frame();
            RowSpans frames = frame.locate(partitions, peers, frame.needsKey() ? rangeKey(rows) : null);
            List<Column> arguments = call.arguments().stream().map(argument -> sorted(argument, rows)).toList();
            Column result = call.function()
                    .kernel()
                    .apply(new WindowRows(arguments, partitions, peers, frames, run.allowance()));
            run.allowance().nextBatch();
            hold(before + result.sizeBytes());
            results.add(result);
        }
        hold(heldBytes - workBytes);
    }

    private RangeKey rangeKey(Batch rows) {
        OrderColumn key = node.orderBy().getFirst();
        return new RangeKey(sorted(key.slot(), rows), key.slot().type(), key.descending());
    }

    private Column sorted(Bound expression, Batch rows) {
        Column column = Allowance.leaving(_ -> 0, () -> ColumnShapes
                .withoutDictionary(Columns.full(new Evaluator(rows).evaluate(expression).gather(order, order.length))));
        hold(heldBytes + column.sizeBytes());
        return column;
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    @Override
    public void close() {
        held.clear();
        results.clear();
        all = null;
        order = new int[0];
        hold(0);
        source.close();
    }
}
