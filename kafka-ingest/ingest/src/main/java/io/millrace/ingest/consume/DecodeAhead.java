package io.millrace.ingest.consume;

import io.millrace.coordination.thread.ThreadPool;
import io.millrace.ingest.block.DecodedSlice;
import io.millrace.ingest.block.PolledRecords;
import io.millrace.ingest.block.SliceDecoder;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.fetch.BatchSlice;
import io.millrace.ingest.fetch.MessageRun;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the next batches of a run decoded on the node's pool, while the consumer waits. It only saves time: the consumer takes the slices in
 * their order, and decodes itself whatever they leave out or it cannot use. Owned by the consumer's thread.
 */
final class DecodeAhead {
    private static final Logger LOG = LoggerFactory.getLogger(DecodeAhead.class);
    private static final int LEAST_SLICE_BYTES = 32 << 10;
    private static final int MOST_SLICE_BYTES = 512 << 10;
    /** So that no thread is idle for long at the end of a round. */
    private static final int SLICES_FOR_EACH_THREAD = 2;
    /** Bytes of columns for a byte from the broker, until it is known. */
    private static final double FIRST_GROWTH = 8;
    private static final long SLACK_BYTES = 256 << 10;

    private final BlockRules blocks;
    private final ConsumerMemory memory;
    private final ThreadPool pool;
    /** Threads of the pool take and return them. */
    private final Deque<SliceDecoder> idle = new ConcurrentLinkedDeque<>();
    private Set<VirtualColumn> virtuals = Set.of();
    private double growth = FIRST_GROWTH;

    DecodeAhead(BlockRules blocks, ConsumerMemory memory) {
        this.blocks = blocks;
        this.memory = memory;
        this.pool = blocks.pool();
    }

    /** Whether the run is between two batches, and has enough left for several threads. */
    boolean divides(MessageRun run) {
        return pool.threadCount() > 0 && run.divisibleBytes() >= 2 * LEAST_SLICE_BYTES;
    }

    /**
     * Cuts as much off the first polled run as the open block is expected to have room for, and decodes it.
     *
     * @return whether there are slices in front of the run now
     */
    boolean start(PolledRecords polled, MessageRun run, OpenBlock open, Set<VirtualColumn> wanted) {
        if (!wanted.equals(virtuals)) {
            virtuals = wanted;
            release();
        }
        List<BatchSlice> slices = new ArrayList<>();
        try {
            slice(run, open, slices);
        } finally {
            polled.addFirst(slices);
        }
        long mostUnpackedBytes = Runtime.getRuntime().maxMemory() / 16 / pool.threadCount();
        List<MessageRun> copies = slices.stream().map(slice -> slice.copy(mostUnpackedBytes)).toList();
        List<Optional<DecodedSlice>> results = pool.map(slices.size(),
                i -> decode(copies.get(i), 2 * expectedBytes(slices.get(i).sizeBytes()) + SLACK_BYTES));
        for (int i = 0; i < slices.size(); i++) {
            BatchSlice slice = slices.get(i);
            results.get(i).ifPresent(rows -> polled.decoded(slice, rows));
        }
        learn(slices, results);
        return !slices.isEmpty();
    }

    private void slice(MessageRun run, OpenBlock open, List<BatchSlice> slices) {
        int sliceBytes = Math.clamp(run.divisibleBytes() / SLICES_FOR_EACH_THREAD / pool.threadCount(),
                LEAST_SLICE_BYTES, MOST_SLICE_BYTES);
        long plannedBytes = 0;
        long rowsLeft = open.rowsLeft();
        // Half as much again is for the builders of the decoders.
        while (plannedBytes < open.bytesLeft()
                && memory.tryBlock(open.sizeBytes() + (plannedBytes + expectedBytes(sliceBytes)) * 3 / 2)) {
            BatchSlice slice = run.cutOff(sliceBytes, rowsLeft);
            if (slice == null) {
                return;
            }
            slices.add(slice);
            plannedBytes += expectedBytes(slice.sizeBytes());
            rowsLeft -= slice.recordsAhead();
        }
    }

    private long expectedBytes(int sliceBytes) {
        return (long) (growth * sliceBytes);
    }

    /** On a thread of the pool. */
    private Optional<DecodedSlice> decode(MessageRun run, long mostBytes) {
        try {
            SliceDecoder decoder = Objects.requireNonNullElseGet(idle.poll(),
                    () -> new SliceDecoder(blocks.decoders().get(), blocks.schema(), virtuals, blocks.table()));
            Optional<DecodedSlice> rows = decoder.decode(run, mostBytes);
            idle.push(decoder);
            return rows;
        } catch (RuntimeException e) {
            LOG.debug("A slice of {} is left to its consumer, which reports what is wrong with it",
                    run.topicPartition(), e);
            return Optional.empty();
        }
    }

    private void learn(List<BatchSlice> slices, List<Optional<DecodedSlice>> results) {
        double readBytes = 0;
        double madeBytes = 0;
        for (int i = 0; i < slices.size(); i++) {
            DecodedSlice rows = results.get(i).orElse(null);
            if (rows != null) {
                readBytes += (double) slices.get(i).sizeBytes() * rows.messageCount() / slices.get(i).recordsAhead();
                madeBytes += rows.rows().sizeBytes();
            }
        }
        if (readBytes > 0) {
            growth = madeBytes / readBytes;
        }
    }

    /** Frees the decoders, and with them their builders and the answers that they refer to. */
    void release() {
        idle.clear();
    }
}
