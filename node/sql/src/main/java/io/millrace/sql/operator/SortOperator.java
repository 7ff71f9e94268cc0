package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.order.Cutoff;
import io.millrace.sql.order.EvenBatches;
import io.millrace.sql.order.FirstRows;
import io.millrace.sql.order.SortedRuns;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.SizeLimit;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sorts each range of its input in a task, then merges these runs. */
final class SortOperator implements Operator {
    /** The runs of one range: several if expressions have made its rows large. Made by its task, then read by the query's thread. */
    private final class Sorted {
        private final List<Batch> ended = new ArrayList<>();
        private FirstRows current;
        private long rowCount;

        Sorted(RowRange range, @Nullable Cutoff cutoff) {
            current = new FirstRows(order, limit, cutoff);
            range.forEach(batch -> {
                rowCount += batch.rowCount();
                current.add(batch);
                if (current.sizeBytes() >= RowRanges.FULL_BYTES) {
                    endRun();
                }
            });
            endRun();
        }

        private void endRun() {
            current.sorted().ifPresent(ended::add);
            current = new FirstRows(order, limit, current.cutoff());
        }

        long sizeBytes() {
            return Batch.sizeOf(ended);
        }
    }

    private final BatchOrder order;
    private final long limit;
    private final Run run;
    private final RowRanges ranges;
    private final SortedRuns runs;
    private final EvenBatches output;
    private boolean leavesRoomForCopy;
    private boolean isRead;

    /** Takes ownership of the ranges. */
    private SortOperator(SortNode node, RowRanges ranges, Run run) {
        this.order = new BatchOrder(node.keys());
        this.limit = Math.max(1, node.limit());
        this.run = run;
        this.ranges = ranges;
        this.runs = new SortedRuns(node.layout(), order, limit, run.context());
        this.output = new EvenBatches(runs::next);
    }

    /** The quickest operator for this sort. All give the same rows in the same order. */
    static Operator open(SortNode node, Run run) {
        boolean isTop = node.limit() <= TopOperator.MAX_LIMIT;
        GranuleSteps steps = isTop || node.readsInOrder() ? GranuleSteps.open(node.input(), run).orElse(null)
                : null;
        if (steps == null) {
            return new SortOperator(node, RowRanges.open(node.input(), run), run);
        }
        try {
            Optional<Operator> special = steps.granules().count() <= 1 ? Optional.empty()
                    : isTop ? Optional.of(new TopOperator(node, steps, run)) : KeyOrderOperator.open(node, steps, run);
            return special.orElseGet(() -> new SortOperator(node, rangesOf(steps, node.layout(), run), run));
        } catch (RuntimeException | Error e) {
            steps.granules().close();
            throw e;
        }
    }

    /** For a reader that may keep all rows that it gets. The sort spills if they would not fit twice. */
    static Operator forKeeping(SortNode node, Run run) {
        SortOperator sort = new SortOperator(node, RowRanges.open(node.input(), run), run);
        sort.leavesRoomForCopy = true;
        return sort;
    }

    private static RowRanges rangesOf(GranuleSteps steps, Layout layout, Run run) {
        return new ReadLimits(run.context()).limitsSize()
                ? new PulledRanges(new GranuleOperator(steps, layout, run), run.context())
                : new GranuleRanges(steps, layout, RowRanges.Sizing.USUAL, run.context());
    }

    @Override
    public @Nullable Batch next() {
        if (!isRead) {
            isRead = true;
            read();
        }
        run.allowance().nextBatch();
        return output.next();
    }

    private void read() {
        SizeLimit most = SizeLimit.of(SizeLimit.Kind.SORT, run.context());
        long rowCount = 0;
        try (ranges;
                Workers.Results<Sorted> results = run.context().workers().inOrder(this::nextTask, Sorted::sizeBytes)) {
            for (Sorted sorted = results.next(); sorted != null; sorted = results.next()) {
                rowCount += sorted.rowCount;
                sorted.ended.forEach(runs::add);
                run.allowance().nextBatch();
                // A task copies its rows twice, and the next may be like this one.
                runs.leaveFree(3 * sorted.sizeBytes());
                if (!most.allows(runs.rowCount(), runs.sizeBytes())) {
                    break;
                }
            }
        }
        if (leavesRoomForCopy) {
            runs.leaveFree(runs.sizeBytes() * 3 / 2);
        }
        if (limit < Long.MAX_VALUE) {
            run.countBeforeLimit(rowCount);
        }
    }

    private Workers.@Nullable PureTask<Sorted> nextTask() {
        RowRange range = ranges.next();
        Cutoff cutoff = runs.cutoff();
        return range == null ? null
                : Workers.PureTask.of(Math.max(RowRanges.FULL_BYTES / 2, range.inputBytes()),
                        () -> new Sorted(range, cutoff));
    }

    @Override
    public void close() {
        try (RowRanges _ = isRead ? null : ranges) {
            runs.close();
        }
    }
}
