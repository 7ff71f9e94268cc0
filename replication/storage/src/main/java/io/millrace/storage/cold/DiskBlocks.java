package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gets the blocks of one disk's parts from the nearest place that has them: see the package's steps of reading. For any thread. */
final class DiskBlocks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskBlocks.class);
    /** A larger block is a request by itself. */
    private static final int MOST_REQUEST_BYTES = 4 << 20;
    private static final int STREAK_GROWTH = 4;
    private static final int STREAK_HEAP_BYTES = 128;

    /** A block or a column of a part. */
    private record Numbered(PartId part, int number) {}

    /** The last request for a column that is read without read-ahead. */
    private record Streak(int endBlockExclusive, int sizeBytes) {}

    private final Optional<FileCache> cache;
    private final Downloads downloads;
    private final SizedCache<PartId, SstIndex> indexes;
    private final SizedCache<Numbered, SstPairs> decoded;
    private final SizedCache<Numbered, Streak> streaks = new SizedCache<>(1 << 20, _ -> STREAK_HEAP_BYTES);

    DiskBlocks(Optional<FileCache> cache, Downloads downloads, ColdMemory memory) {
        this.cache = cache;
        this.downloads = downloads;
        this.indexes = new SizedCache<>(memory.indexBytes(), SstIndex::heapBytes);
        this.decoded = new SizedCache<>(memory.decodedBytes(), SstPairs::heapBytes);
    }

    Downloads downloads() {
        return downloads;
    }

    @Nullable
    SstIndex findIndex(PartId part) {
        return indexes.find(part);
    }

    void keepIndex(PartId part, SstIndex index) {
        indexes.put(part, index);
    }

    private static Span spanOf(ColdFile file, SstIndex index, int first, int endExclusive) {
        return new Span(file.part(), index.offset(first), (int) (index.offset(endExclusive) - index.offset(first)));
    }

    /** @param columnId which of the block's columns is being read */
    SstPairs read(ColdFile file, SstIndex index, int block, int columnId) {
        Numbered name = new Numbered(file.part(), block);
        SstPairs pairs = decoded.find(name); // step 1
        if (pairs == null) {
            pairs = block >= index.firstTailBlock() ? file.fromTail(index, block) : load(file, index, block, columnId);
            decoded.put(name, pairs);
        }
        return pairs;
    }

    private SstPairs load(ColdFile file, SstIndex index, int block, int columnId) {
        Span span = spanOf(file, index, block, block + 1);
        if (isKept(columnId)) {
            cache.ifPresent(files -> files.use(span));
        }
        try {
            Downloads.Arrived arrived = downloads.poll(span, block); // step 2
            if (arrived != null) {
                return decode(index, block, arrived);
            }
            byte[] cached = cache.isEmpty() ? null : cache.get().read(span); // step 3
            return cached != null ? index.decode(block, cached, 0)
                    : decode(index, block, fetch(file, index, block, columnId));
        } catch (CorruptionException e) {
            LOG.warn("A block of {} is read again: {}", file.key(), e.getMessage());
            dropDamaged(span);
        }
        try {
            return decode(index, block, fetch(file, index, block, columnId));
        } catch (CorruptionException e) {
            dropDamaged(span);
            throw file.damaged(e);
        }
    }

    private static SstPairs decode(SstIndex index, int block, Downloads.Arrived arrived) {
        return index.decode(block, arrived.bytes(), arrived.from());
    }

    private void dropDamaged(Span span) {
        downloads.dropDamaged(span);
        cache.ifPresent(files -> files.dropDamaged(span));
    }

    /** Without read-ahead, only queries read indexes and projections; merges and mutations read the rest. */
    private static boolean isKept(int columnId) {
        return columnId >= IndexDirectory.FIRST_INDEX_ID;
    }

    /** Step 4. A reader without read-ahead that continues where its last request ended gets more, while half of the memory is free. */
    private Downloads.Arrived fetch(ColdFile file, SstIndex index, int block, int columnId) {
        Span span = spanOf(file, index, block, block + 1);
        int end = block + 1;
        if (!downloads.has(span)) {
            Numbered column = new Numbered(file.part(), columnId);
            Streak last = streaks.find(column);
            long roomBytes = Math.min(MOST_REQUEST_BYTES, (downloads.budgetBytes() / 2 - downloads.busyBytes()) / 8);
            long wantedBytes = last == null || last.endBlockExclusive() != block ? 0
                    : Math.min(roomBytes, (long) STREAK_GROWTH * last.sizeBytes());
            int limit = Math.min(index.firstTailBlock(), index.blockOf(SstPairs.rank(columnId, -1, 0)));
            while (end < limit && index.offset(end + 1) - span.offset() <= wantedBytes && isMissing(file, index, end)) {
                end++;
            }
            streaks.put(column, new Streak(end, (int) (index.offset(end) - span.offset())));
        }
        try {
            return downloads.await(span, block, order(file, index, block, end, isKept(columnId), null));
        } catch (UserException e) {
            throw file.named(e);
        }
    }

    private static Downloads.Order order(ColdFile file, SstIndex index, int first, int endExclusive, boolean isKept,
            @Nullable Object owner) {
        return new Downloads.Order(file.key(), spanOf(file, index, first, endExclusive), first, endExclusive - first,
                isKept, owner);
    }

    /** Whether reading the block would need a new request. */
    boolean isMissing(ColdFile file, SstIndex index, int block) {
        if (block >= index.firstTailBlock() || decoded.has(new Numbered(file.part(), block))) {
            return false;
        }
        Span span = spanOf(file, index, block, block + 1);
        return !downloads.has(span) && (cache.isEmpty() || !cache.get().has(span));
    }

    /**
     * Says that a query is going to read these blocks. Those in the cache become the last to be evicted. The missing ones are requested,
     * neighbours together.
     *
     * @param isUrgent whether they are requested even without memory to spare
     * @return false if some are not requested
     */
    boolean expect(ColdFile file, SstIndex index, SortedSet<Integer> blocks, boolean isUrgent, Object scan) {
        int first = 0;
        int end = 0;
        for (int block : blocks) {
            if (cache.isPresent()) {
                cache.get().use(spanOf(file, index, block, block + 1));
            }
            if (!isMissing(file, index, block)) {
                continue;
            }
            if (block != end || index.offset(block + 1) - index.offset(first) > MOST_REQUEST_BYTES) {
                if (first < end && !downloads.place(order(file, index, first, end, true, scan), isUrgent)) {
                    return false;
                }
                first = block;
            }
            end = block + 1;
        }
        return first == end || downloads.place(order(file, index, first, end, true, scan), isUrgent);
    }

    /** The part's decoded blocks are left to be evicted. */
    void drop(PartId part) {
        indexes.remove(part);
        downloads.drop(part);
        cache.ifPresent(files -> files.drop(part));
    }

    void dropAll() {
        decoded.clear();
        streaks.clear();
        downloads.dropArrived();
        cache.ifPresent(FileCache::dropAll);
    }
}
