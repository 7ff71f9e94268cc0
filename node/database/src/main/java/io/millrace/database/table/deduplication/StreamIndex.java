package io.millrace.database.table.deduplication;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.column.LongColumn;
import io.millrace.values.hash.IntHash;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of the deduplication keys that one topic partition has had. It narrows down which stored keys must be read from disk
 * to find the duplicates in a new block (steps 1 and 2 in {@code package-info}).
 *
 * <p>The index covers the keys from some offset up to the topic partition's committed offset. The hashes of older keys are scanned in the
 * table for every block, and each block may load some more of them into the index. So no block waits for all keys to be loaded, and keys
 * that do not fit into memory only cost time. Not thread-safe; owned by one thread at a time.
 */
final class StreamIndex implements AutoCloseable {

    /** Loading older keys leaves one slot in this many free, so that the index has room for the keys of new blocks. */
    private static final int KEPT_FREE = 6;
    /**
     * The least length of a period of time, in deduplication windows. The index hashes a key together with the period of its timestamp.
     * Only one row with a given key is kept in each window, so even a frequent key has few slots with the same hash.
     */
    private static final int WINDOWS_IN_PERIOD = 8;

    private final long stream;
    private final long windowMs;
    private final int periodShift;
    private final IndexMemory memory;
    private @Nullable KeySlots slots;
    /** The lowest offset that the index covers: {@code slots} has every key from this offset up to {@code position}. */
    private long firstOffset;
    private Position position = Position.NONE;
    private boolean isNew = true;
    private long firstPeriod;
    private long lastPeriod;

    /**
     * How far a topic partition has been consumed, as committed in ZooKeeper: the next offset to read, and the count of all messages
     * consumed so far. The count reveals that reading has moved and come back to the same offset, as it does when messages are read again
     * after a seek.
     */
    record Position(long nextOffset, long consumed) {
        static final Position NONE = new Position(-1, -1);
    }

    StreamIndex(long stream, long windowMs, IndexMemory memory) {
        this.stream = stream;
        this.windowMs = windowMs;
        this.periodShift = Long.SIZE - Long.numberOfLeadingZeros(windowMs * WINDOWS_IN_PERIOD - 1);
        this.memory = memory;
    }

    /**
     * Passes to {@code search} the stored deduplication keys that may equal those of the new rows in {@code run}, so that it can find the
     * duplicates. Also loads more of the older keys into this in-memory index.
     *
     * @param ledger how far the topic partition is committed, which is where the offsets of the new rows begin
     * @param budget how many more keys may be loaded for this block; all topic partitions of the block share it
     * @throws RetriableException if this node lacks a part of the table of keys, or its replica of that table is behind
     */
    void showEarlier(RepeatSearch search, MessageRuns.Run run, Position ledger, KeyTableReader table,
            AtomicLong budget) {
        long end = ledger.nextOffset();
        // Step 1: the index is new or has missed a commit or a seek, so discard it, and let this node's replica of the keys catch up.
        if (!position.equals(ledger)) {
            close();
            table.catchUp();
        }
        // The first block loads no index and only scans the table, so that a new owner of the topic partition commits sooner.
        boolean isFirstBlock = isNew;
        isNew = false;
        if (!isFirstBlock && (slots == null || firstOffset > 0) && budget.get() > 0) {
            try (PartSnapshot parts = table.completeSnapshot(KeyTableRows.KEYS, run.range(), end)) {
                if (slots == null) {
                    startAt(ledger, table.spans(parts, stream, end).mapToLong(StreamSpan::rowCount).sum(), budget);
                }
                reachBack(table, parts, budget);
            }
        }
        // Step 2: find the offsets at which equal keys may be stored, and read only those.
        OffsetRanges found = find(search.hashes(), run.timesMs());
        if (!found.isEmpty()) {
            try (PartSnapshot parts = table.completeSnapshot(KeyTableRows.KEYS, run.range(), end)) {
                table.read(parts, stream, end, span -> found.overlaps(span.firstOffset(), span.lastOffset()),
                        search::show);
            }
        }
    }

    private void startAt(Position ledger, long keyCount, AtomicLong budget) {
        // Charge the allocation to the budget: allocating the memory takes about half as long as filling it.
        budget.addAndGet(-keyCount / 2);
        slots = memory.allocate(keyCount);
        firstOffset = ledger.nextOffset();
        firstPeriod = Long.MAX_VALUE;
        lastPeriod = Long.MIN_VALUE;
        position = ledger;
    }

    private void reachBack(KeyTableReader table, PartSnapshot parts, AtomicLong budget) {
        KeySlots to = Objects.requireNonNull(slots);
        long from = offsetWithin(table.spans(parts, stream, firstOffset),
                Math.min(budget.get(), to.room() - to.capacity() / KEPT_FREE));
        if (from < firstOffset) {
            to.endStretch();
            table.read(parts, stream, firstOffset, span -> span.lastOffset() >= from, rows -> {
                budget.addAndGet(-rows.span().rowCount());
                add(rows.hashes(), rows.timesMs(), rows.span().firstOffset(), rows.span().lastOffset());
            });
            to.endStretch();
            firstOffset = from;
        }
    }

    /**
     * Returns how far back stored keys can be loaded into memory if at most {@code rowCount} may be. Keys are loaded in whole groups
     * ({@code spans}), newest first. The result is the lowest Kafka offset such that all groups that end at or above it fit; 0 if all fit.
     */
    private static long offsetWithin(Stream<StreamSpan> spans, long rowCount) {
        long left = rowCount;
        for (StreamSpan span : spans.sorted(Comparator.comparingLong(StreamSpan::lastOffset).reversed()).toList()) {
            left -= span.rowCount();
            if (left < 0) {
                return span.lastOffset() + 1;
            }
        }
        return 0;
    }

    /**
     * Adds the deduplication keys of a committed block to the in-memory index (step 4). If the index is full, or does not end exactly where
     * the block began, it is discarded, and the next block starts a new one. This is also how the index gets rid of expired keys.
     *
     * @param passed the keys of the rows that were kept; empty if the block's messages gave no row
     */
    void committed(Optional<PassedKeys> passed, Position before, Position after) {
        int count = passed.map(rows -> rows.hashes().rowCount()).orElse(0);
        if (slots == null || !position.equals(before) || count > slots.room()) {
            close();
            return;
        }
        for (int from = 0; from < count; from += PartLayout.GRANULE_ROWS) {
            PassedKeys rows = passed.orElseThrow().slice(from, Math.min(count, from + PartLayout.GRANULE_ROWS));
            add(rows.hashes(), rows.timesMs(), rows.offsets().valueAt(0),
                    rows.offsets().valueAt(rows.offsets().rowCount() - 1));
        }
        position = after;
    }

    private void add(LongColumn hashes, LongColumn timesMs, long first, long last) {
        long[] mixed = new long[hashes.rowCount()];
        for (int row = 0; row < mixed.length; row++) {
            long period = timesMs.valueAt(row) >> periodShift;
            if (period < firstPeriod || period > lastPeriod) {
                firstPeriod = Math.min(firstPeriod, period);
                lastPeriod = Math.max(lastPeriod, period);
            }
            mixed[row] = mix(hashes.valueAt(row), period);
        }
        Objects.requireNonNull(slots).add(mixed, first, last);
    }

    /**
     * Returns the ranges of offsets in which the stored deduplication keys must be searched for these hashes: those where the in-memory
     * index has a match, and all that it does not cover. The index hashes a key together with the period of time that its timestamp lies
     * in. The deduplication window around a timestamp touches at most two periods, so each key is looked up at most twice.
     */
    private OffsetRanges find(LongColumn hashes, LongColumn timesMs) {
        OffsetRanges found = new OffsetRanges();
        KeySlots known = slots;
        if (known == null) {
            found.add(0, Long.MAX_VALUE);
            return found;
        }
        if (firstOffset > 0) {
            found.add(0, firstOffset - 1);
        }
        long[] mixed = new long[2 * Math.min(hashes.rowCount(), PartLayout.GRANULE_ROWS)];
        for (int from = 0; from < hashes.rowCount(); from += PartLayout.GRANULE_ROWS) {
            int count = 0;
            for (int row = from; row < Math.min(hashes.rowCount(), from + PartLayout.GRANULE_ROWS); row++) {
                long timeMs = timesMs.valueAt(row);
                long first = Math.max(firstPeriod, (timeMs - windowMs) >> periodShift);
                // The shift is unsigned because the sum may overflow into the sign bit.
                long last = Math.min(lastPeriod, (timeMs + windowMs) >>> periodShift);
                if (first <= last) {
                    mixed[count++] = mix(hashes.valueAt(row), first);
                }
                if (first < last) {
                    mixed[count++] = mix(hashes.valueAt(row), last);
                }
            }
            known.find(mixed, count, found);
        }
        return found;
    }

    private static long mix(long hash, long period) {
        return IntHash.mix64(hash + period * 0x9E3779B97F4A7C15L);
    }

    @Override
    public void close() {
        position = Position.NONE;
        if (slots != null) {
            memory.free(slots);
            slots = null;
        }
    }
}
