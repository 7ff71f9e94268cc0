package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges sorted blocks on all threads. The owner only cuts them into stretches, by binary search. It keeps the blocks that reach past the
 * bound of the next one: at most one of each run. Owned by the thread that runs the query.
 *
 * @param <T> what is made of each sorted stretch
 */
public final class BlockMerge<T> implements Workers.Results<T> {
    private static final int FEW_BLOCKS = 16;

    private final BatchOrder order;
    private final long stretchWeight;
    private final Batch bounds;
    private final int[] sequence;
    private final Workers.Results<Batch> blocks;
    private final Function<Batch, T> finish;
    private final Workers.Results<T> results;
    /** What is left of the blocks that were read, by their numbers. */
    private final TreeMap<Integer, Batch> begun = new TreeMap<>();
    private long begunRows;
    private int readCount;
    private long wantedRows;

    /** @param finish runs on any thread, and perhaps twice */
    BlockMerge(SortedBlocks input, BatchOrder order, long limit, long stretchWeight, Workers workers,
            Function<Batch, T> finish, ToLongFunction<T> sizeBytes) {
        this.order = order;
        this.wantedRows = limit;
        this.stretchWeight = stretchWeight;
        this.finish = finish;
        this.bounds = input.bounds();
        this.sequence = order.rowsInOrder(bounds);
        this.blocks = input.reader().apply(sequence);
        this.results = workers.inOrder(this::nextStretch, sizeBytes);
    }

    /** The rows up to the limit. It stops reading soon after it has them. The caller closes it. */
    public static BlockMerge<Batch> of(SortedBlocks input, BatchOrder order, long limit, MergeSizes sizes,
            Workers workers) {
        return new BlockMerge<>(input, order, limit, sizes.stretchWeight(), workers, rows -> rows, Batch::sizeBytes);
    }

    @Override
    public @Nullable T next() {
        return results.next();
    }

    private Workers.@Nullable PureTask<T> nextStretch() {
        while (wantedRows > 0 && (readCount < sequence.length || !begun.isEmpty())) {
            read();
            List<Batch> pieces = takeComplete();
            if (!pieces.isEmpty()) {
                long limit = wantedRows;
                wantedRows -= pieces.stream().mapToLong(Batch::rowCount).sum();
                return Workers.PureTask.of(pieces.stream().mapToLong(RowWeight::of).sum(),
                        () -> finish.apply(order.sort(pieces, limit)));
            }
        }
        return null;
    }

    /** Until there is enough for a task, or perhaps for the limit. */
    private void read() {
        long weight = 0;
        while (readCount < sequence.length) {
            Batch block = blocks.next();
            if (block == null) {
                readCount = sequence.length;
                return;
            }
            int number = sequence[readCount++];
            if (block.rowCount() > 0) {
                begun.put(number, block);
                begunRows += block.rowCount();
                weight += RowWeight.of(block);
            }
            // The search costs as much as there are blocks, so it is not repeated for each of very many.
            if (weight >= stretchWeight || (begunRows >= wantedRows && begun.size() <= FEW_BLOCKS)) {
                return;
            }
        }
    }

    /** The rows that come before all that are not read yet, in the order of their blocks. */
    private List<Batch> takeComplete() {
        List<Batch> pieces = new ArrayList<>();
        for (Iterator<Map.Entry<Integer, Batch>> each = begun.entrySet().iterator(); each.hasNext();) {
            Map.Entry<Integer, Batch> entry = each.next();
            Batch block = entry.getValue();
            int count = readCount == sequence.length ? block.rowCount()
                    : order.countBefore(block, bounds, sequence[readCount], entry.getKey() < sequence[readCount]);
            begunRows -= count;
            if (count == block.rowCount()) {
                pieces.add(block);
                each.remove();
            } else if (count > 0) {
                pieces.add(block.slice(0, count));
                entry.setValue(block.slice(count, block.rowCount()));
            }
        }
        return pieces;
    }

    @Override
    public void close() {
        try (blocks) {
            results.close();
        }
        begun.clear();
    }
}
