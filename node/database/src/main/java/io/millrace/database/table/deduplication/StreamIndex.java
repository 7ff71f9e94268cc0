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
 * Steps 1 and 2 for one stream. The index has the keys from some offset up to the ledger. The hashes of older keys are scanned for every
 * block, and each block may let the index reach further back. So no block waits for all keys to be loaded, and keys that do not fit into the
 * memory only cost time. Owned by one thread at a time.
 */
final class StreamIndex implements AutoCloseable {

    /** Loading leaves one slot in so many for new keys. */
    private static final int KEPT_FREE = 6;
    /** A key is hashed with its period of time, which is at least so many windows long. So even a frequent key has few equal slots. */
    private static final int WINDOWS_IN_PERIOD = 8;

    private final long stream;
    private final long windowMs;
    private final int periodShift;
    private final IndexMemory memory;
    private @Nullable KeySlots slots;
    /** The slots have all keys from this offset up to the position. */
    private long firstOffset;
    private Position position = Position.NONE;
    private boolean isNew = true;
    private long firstPeriod;
    private long lastPeriod;

    /** Where a ledger stands. The counter tells whether it was somewhere else in between. */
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
     * Shows the search the stored keys that may equal its own.
     *
     * @param ledger stands where the run's range begins
     * @param budget how many more keys may be loaded for this block, over all its streams
     * @throws RetriableException this node lacks a part of the table
     */
    void showEarlier(RepeatSearch search, MessageRuns.Run run, Position ledger, KeyTableReader table,
            AtomicLong budget) {
        long end = ledger.nextOffset();
        if (!position.equals(ledger)) { // step 1
            close();
            table.catchUp();
        }
        boolean isFirstBlock = isNew; // a new owner commits sooner if it only scans
        isNew = false;
        if (!isFirstBlock && (slots == null || firstOffset > 0) && budget.get() > 0) {
            try (PartSnapshot parts = table.completeSnapshot(KeyTableRows.KEYS, run.range(), end)) {
                if (slots == null) {
                    startAt(ledger, table.spans(parts, stream, end).mapToLong(StreamSpan::rowCount).sum(), budget);
                }
                reachBack(table, parts, budget);
            }
        }
        OffsetRanges found = find(search.hashes(), run.timesMs()); // step 2
        if (!found.isEmpty()) {
            try (PartSnapshot parts = table.completeSnapshot(KeyTableRows.KEYS, run.range(), end)) {
                table.read(parts, stream, end, span -> found.overlaps(span.firstOffset(), span.lastOffset()),
                        search::show);
            }
        }
    }

    private void startAt(Position ledger, long keyCount, AtomicLong budget) {
        budget.addAndGet(-keyCount / 2); // to get the memory takes about half as long as to fill it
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

    /** The least offset such that the spans which reach it have at most so many rows. */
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
     * Step 4. An index that is full, or does not stand where the block began, starts anew with the next block. So it loses expired keys.
     *
     * @param passed empty if the messages gave no row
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

    /** The window around a row reaches into two periods at most. */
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
                long last = Math.min(lastPeriod, (timeMs + windowMs) >>> periodShift); // the sum may need the sign's bit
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
