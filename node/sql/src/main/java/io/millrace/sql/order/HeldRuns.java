package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sorted runs in memory, in the order of the input. Owned by the thread that runs the query. */
final class HeldRuns {
    private final BatchOrder order;
    private final MergeSizes sizes;
    /** Neighbours that together are no more than a stretch. As one run, they keep the blocks of a merge few. */
    private final List<List<Batch>> groups = new ArrayList<>();
    private long lastGroupWeight;
    private long rowCount;
    private long sizeBytes;

    HeldRuns(BatchOrder order, MergeSizes sizes) {
        this.order = order;
        this.sizes = sizes;
    }

    void add(Batch run) {
        long weight = RowWeight.of(run);
        if (groups.isEmpty() || lastGroupWeight + weight > sizes.stretchWeight()) {
            groups.add(new ArrayList<>());
            lastGroupWeight = 0;
        }
        groups.getLast().add(run);
        lastGroupWeight += weight;
        rowCount += run.rowCount();
        sizeBytes += run.sizeBytes();
    }

    long rowCount() {
        return rowCount;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** Takes all rows out, and gives those within the limit in order. Few rows need no other thread. */
    Workers.Results<Batch> takeMerged(long limit, Workers workers) {
        if (groups.size() > 1) {
            return BlockMerge.of(takeBlocks(limit, workers), order, limit, sizes, workers);
        }
        List<Batch> all = groups.stream().map(group -> merged(group, limit)).toList();
        clear();
        return reading(all, IntStream.range(0, all.size()));
    }

    /** Takes all rows out. There must be some. */
    SortedBlocks takeBlocks(long limit, Workers workers) {
        Batch[] bounds = new Batch[groups.size()];
        workers.forEach(bounds.length, number -> {
            List<Batch> blocks = RowWeight.slices(merged(groups.get(number), limit), sizes.heldBlockWeight());
            groups.set(number, blocks);
            bounds[number] = BatchCopies.firstRows(order.layout(), blocks);
        });
        List<Batch> blocks = groups.stream().flatMap(List::stream).toList();
        clear();
        return new SortedBlocks(BatchCopies.concat(List.of(bounds)),
                sequence -> reading(blocks, IntStream.of(sequence)));
    }

    private Batch merged(List<Batch> group, long limit) {
        return group.size() == 1 && group.getFirst().rowCount() <= limit ? group.getFirst() : order.sort(group, limit);
    }

    private static Workers.Results<Batch> reading(List<Batch> batches, IntStream numbers) {
        PrimitiveIterator.OfInt left = numbers.iterator();
        return new Workers.Results<>() {
            @Override
            public @Nullable Batch next() {
                return left.hasNext() ? batches.get(left.nextInt()) : null;
            }

            @Override
            public void close() {
                // nothing runs ahead
            }
        };
    }

    void clear() {
        groups.clear();
        rowCount = 0;
        sizeBytes = 0;
    }
}
