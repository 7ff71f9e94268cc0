package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.order.BatchCopies;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.order.BlockMerge;
import io.millrace.sql.order.EvenBatches;
import io.millrace.sql.order.MergeSizes;
import io.millrace.sql.order.SortedBlocks;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.spill.Room;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * ORDER BY a prefix of the sorting key. It reads granules in the order of their bounds and merges them, so it holds about one granule of
 * each part. The result is that of a {@link SortOperator}, also among equal rows.
 */
public final class KeyOrderOperator implements Operator {
    /** A task may have to sort all that is held, and copies it twice. */
    private static final int ROOM_PART = 4;

    private final SortNode node;
    private final GranuleSteps steps;
    private final Run run;
    private final BatchOrder order;
    private final Room room;
    private final BlockMerge<Batch> merge;
    private final EvenBatches output;
    private long passedCount;

    private KeyOrderOperator(SortNode node, GranuleSteps steps, GranuleBounds bounds, Room room, Run run) {
        this.node = node;
        this.steps = steps;
        this.run = run;
        this.order = bounds.order();
        this.room = room;
        this.merge = BlockMerge.of(new SortedBlocks(bounds.first(), this::read), order, node.limit(),
                MergeSizes.of(room.limitBytes(), node.layout().size()), run.context().workers());
        this.output = new EvenBatches(merge::next);
    }

    /** Empty if a key has no bounds, or too many granules overlap to be in memory. Otherwise it takes ownership of the granules. */
    static Optional<Operator> open(SortNode node, GranuleSteps steps, Run run) {
        GranuleBounds bounds = GranuleBounds.of(steps, node.keys());
        if (!bounds.hasAll(node.keys())) {
            return Optional.empty();
        }
        Room room = Room.open(Room.Use.SORT, run.context());
        if (!tryHoldOverlap(bounds, steps, room)) {
            room.close();
            return Optional.empty();
        }
        return Optional.of(new KeyOrderOperator(node, steps, bounds, room, run));
    }

    /** Whether the sort, if it ran now, would take its granules in their order: by this operator, or by a {@link TopOperator}. */
    public static boolean isPossible(SortNode node, QueryContext context) {
        GranuleSteps steps = GranuleSteps.open(node.input(), new Run(context.withoutGuards())).orElse(null);
        if (steps == null) {
            return false;
        }
        try (Granules _ = steps.granules(); Room room = Room.open(Room.Use.SORT, context)) {
            GranuleBounds bounds = GranuleBounds.of(steps, node.keys());
            return bounds.hasAll(node.keys())
                    && (node.limit() <= TopOperator.MAX_LIMIT || tryHoldOverlap(bounds, steps, room));
        }
    }

    private static boolean tryHoldOverlap(GranuleBounds bounds, GranuleSteps steps, Room room) {
        long heldBytes = overlapBytes(bounds, steps);
        return heldBytes <= room.limitBytes() / ROOM_PART && room.tryHold(heldBytes);
    }

    /** The most bytes in granules that have begun and not ended at one place of the order. */
    private static long overlapBytes(GranuleBounds bounds, GranuleSteps steps) {
        Granules granules = steps.granules();
        int count = granules.count();
        // Even rows are beginnings and odd rows are ends. So among equal keys, a granule ends before the next begins.
        int[] alternating = IntStream.range(0, 2 * count).map(row -> row / 2 + row % 2 * count).toArray();
        Batch edges = BatchCopies.concat(List.of(bounds.first(), bounds.last(steps))).gather(alternating, 2 * count);
        long bytes = 0;
        long mostBytes = 0;
        for (int edge : bounds.order().rowsInOrder(edges)) {
            bytes += (edge % 2 == 0 ? 1 : -1) * granules.estimatedBytes(edge / 2);
            mostBytes = Math.max(mostBytes, bytes);
        }
        return mostBytes;
    }

    private Workers.Results<Batch> read(int[] sequence) {
        GranuleReader reader = new GranuleReader(steps, node.layout(), sequence,
                (_, rows) -> Optional.of(order.sort(List.of(rows), node.limit())), run.context());
        Batch none = BatchCopies.concat(node.layout(), List.of());
        return new Workers.Results<>() {
            @Override
            public @Nullable Batch next() {
                GranuleReader.Read read = reader.next();
                if (read == null) {
                    return null;
                }
                passedCount += read.passedCount();
                return read.rows().orElse(none);
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        Batch rows = output.next();
        if (node.limit() < Long.MAX_VALUE) {
            Granules granules = steps.granules();
            run.countBeforeLimit(steps.hasFilter() ? passedCount
                    : IntStream.range(0, granules.count()).mapToLong(granules::rowCount).sum());
        }
        return rows;
    }

    @Override
    public void close() {
        try (Granules _ = steps.granules(); room) {
            merge.close();
        }
    }
}
