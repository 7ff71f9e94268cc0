package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.WindowNode;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.Workers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts its input, and hands whole partitions to {@link WindowTask}s: those that end in one batch of the sort. Only they must fit in
 * memory. The rows alone decide where batches end, so sums of floats do not depend on threads or spilling.
 */
final class WindowOperator implements Operator {
    private final WindowNode node;
    private final Run run;
    private final Operator sorted;
    private final BatchOrder byPartition;
    private final Room room;
    private final Workers.Results<List<Batch>> results;
    private final Deque<Batch> computed = new ArrayDeque<>();
    /** Rows that no task has yet. They are of one partition, but for those at the end of the last batch. */
    private List<Batch> waiting = new ArrayList<>();
    private long waitingBytes;
    private long computedBytes;
    private boolean isInputOver;

    WindowOperator(WindowNode node, Run run) {
        List<OrderColumn> keys = Stream.concat(node.partitionBy().stream(), node.orderBy().stream()).toList();
        this.node = node;
        this.run = run;
        this.sorted = keys.isEmpty() ? Operator.open(node.input(), run)
                : SortOperator.forKeeping(new SortNode(node.input(), keys, Long.MAX_VALUE), run);
        this.byPartition = new BatchOrder(node.partitionBy());
        this.room = Room.open(Room.Use.WINDOW, run.context());
        this.results = run.context().workers().inOrder(this::nextTask, Batch::sizeOf);
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        if (computed.isEmpty()) {
            computedBytes = 0;
            account();
            List<Batch> batches = results.next();
            if (batches == null) {
                return null;
            }
            computed.addAll(batches);
            computedBytes = Batch.sizeOf(batches);
            account();
        }
        return computed.removeFirst();
    }

    private @Nullable Supplier<List<Batch>> nextTask() {
        List<Batch> partitions = nextPartitions();
        if (partitions.isEmpty()) {
            return null;
        }
        WindowTask task = new WindowTask(node, partitions, run.allowance());
        if (node.expressions().stream().anyMatch(Bound::isVolatile)) {
            // Such a function must see the rows once, and in order.
            List<Batch> batches = task.get();
            return () -> batches;
        }
        return task;
    }

    /** Empty at the end. A batch is cut only when the next has come, so a small input is one task. */
    private List<Batch> nextPartitions() {
        while (!isInputOver) {
            Batch batch = sorted.next();
            if (batch == null) {
                isInputOver = true;
            } else {
                List<Batch> ended = takeEndedBefore(batch);
                waiting.add(batch);
                waitingBytes += batch.sizeBytes();
                account();
                if (!ended.isEmpty()) {
                    return ended;
                }
            }
        }
        List<Batch> rest = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        account();
        return rest;
    }

    /** The waiting rows that are not in the first partition of the batch. */
    private List<Batch> takeEndedBefore(Batch batch) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        Batch last = waiting.getLast();
        int count = byPartition.countBefore(last, batch, 0, false);
        if (count == 0) {
            return List.of();
        }
        List<Batch> ended = waiting;
        ended.set(ended.size() - 1, last.slice(0, count));
        waiting = new ArrayList<>();
        if (count < last.rowCount()) {
            waiting.add(last.slice(count, last.rowCount()));
        }
        waitingBytes = Batch.sizeOf(waiting);
        return ended;
    }

    private void account() {
        room.hold(waitingBytes + computedBytes);
    }

    @Override
    public void close() {
        try (sorted; room) {
            results.close();
        }
        waiting.clear();
        computed.clear();
    }
}
