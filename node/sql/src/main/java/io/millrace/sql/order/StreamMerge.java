package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges streams of sorted batches, and holds one batch of each. Of equal rows, that of the lower stream comes first. Owned by the thread
 * that runs the query.
 */
public final class StreamMerge implements AutoCloseable {
    private final BatchOrder order;
    private final IntFunction<@Nullable Batch> streams;
    private final Allowance allowance;
    /** What is left of each stream's last batch. */
    private final TreeMap<Integer, Batch> heads = new TreeMap<>();
    private final long[] heldBytes;
    /** The streams that have no head, and may have more. */
    private final Deque<Integer> usedUp = new ArrayDeque<>();

    /** @param streams gives the next batch of a stream, or null at its end */
    public StreamMerge(BatchOrder order, int streamCount, IntFunction<@Nullable Batch> streams, Allowance allowance) {
        this.order = order;
        this.streams = streams;
        this.allowance = allowance;
        this.heldBytes = new long[streamCount];
        IntStream.range(0, streamCount).forEach(usedUp::add);
    }

    /** Null at the end. */
    public @Nullable Batch next() {
        while (!usedUp.isEmpty()) {
            int stream = usedUp.removeFirst();
            Batch batch = streams.apply(stream);
            hold(stream, batch == null ? 0 : batch.sizeBytes());
            if (batch != null) {
                heads.put(stream, batch);
            }
        }
        return heads.isEmpty() ? null : order.sort(takeComplete(), Long.MAX_VALUE);
    }

    /** The rows up to the end of the head that ends first: no later batch has one before them. */
    private List<Batch> takeComplete() {
        Map.Entry<Integer, Batch> least = Collections.min(heads.entrySet(), Map.Entry.comparingByValue(
                (a, b) -> order.between(a, b).compare(a.rowCount() - 1, b.rowCount() - 1)));
        int ending = least.getKey();
        Batch bound = least.getValue();
        List<Batch> pieces = new ArrayList<>();
        for (Map.Entry<Integer, Batch> each : heads.entrySet()) {
            Batch head = each.getValue();
            int count = order.countBefore(head, bound, bound.rowCount() - 1, each.getKey() <= ending);
            if (count > 0) {
                pieces.add(head.slice(0, count));
                each.setValue(head.slice(count, head.rowCount()));
            }
        }
        heads.remove(ending);
        usedUp.add(ending);
        return pieces;
    }

    private void hold(int stream, long bytes) {
        allowance.hold(bytes - heldBytes[stream]);
        heldBytes[stream] = bytes;
    }

    @Override
    public void close() {
        heads.clear();
        IntStream.range(0, heldBytes.length).forEach(stream -> hold(stream, 0));
    }
}
