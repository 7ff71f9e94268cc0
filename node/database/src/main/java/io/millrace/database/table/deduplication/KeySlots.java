package io.millrace.database.table.deduplication;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.BitSet;

/**
 * A hash table of a fixed size, outside the heap, that says at which offsets a key may be. It never misses a key that was added. A slot has
 * 32 bits: some of the hash, and the number of a stretch of offsets. A bucket is one cache line, whose first slot counts the others. A full
 * bucket goes on in the next. Owned by one thread at a time.
 */
final class KeySlots implements AutoCloseable {
    private static final int BUCKET_BYTES = 64;
    private static final int BUCKET_SLOTS = BUCKET_BYTES / Integer.BYTES - 1;
    /** On average, in a full table. */
    private static final int BUCKET_KEYS = 11;
    /** A stretch ends with the first addition that brings it to so many keys. */
    private static final int STRETCH_KEYS = 4096;
    private static final int MOST_SHORT_STRETCHES = 32;
    /** The buckets of so many hashes are counted before any is used, so that the cache misses overlap. */
    private static final int BATCH = 64;
    private static final long LOW_BITS = 0x0000_0001_0000_0001L;
    private static final long HIGH_BITS = 0x8000_0000_8000_0000L;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment buckets;
    private final long bucketCount;
    private final long capacity;
    /** The low bits of a slot, which hold the number of its stretch. */
    private final int stretchMask;
    /** Both are included. */
    private final long[] firstOffsets;
    private final long[] lastOffsets;
    private final int[] counts = new int[BATCH];
    private int stretch;
    private int stretchKeyCount;
    private int shortStretchCount;
    private long keyCount;

    KeySlots(long capacity) {
        int stretchCount = Math.toIntExact(capacity / STRETCH_KEYS + MOST_SHORT_STRETCHES + 1);
        this.capacity = capacity;
        this.bucketCount = sizeBytes(capacity) / BUCKET_BYTES;
        this.stretchMask = Integer.highestOneBit(stretchCount) * 2 - 1;
        this.firstOffsets = new long[stretchCount];
        this.lastOffsets = new long[stretchCount];
        this.buckets = arena.allocate(sizeBytes(capacity), BUCKET_BYTES);
    }

    static long sizeBytes(long capacity) {
        return (capacity / BUCKET_KEYS + 1) * BUCKET_BYTES;
    }

    static long capacityOf(long sizeBytes) {
        return sizeBytes / BUCKET_BYTES * BUCKET_KEYS;
    }

    long capacity() {
        return capacity;
    }

    /** How many more keys it takes. */
    long room() {
        return capacity - keyCount;
    }

    /** Adds keys whose offsets are between these two, both included. There must be {@link #room}. */
    void add(long[] hashes, long firstOffset, long lastOffset) {
        if (hashes.length > room()) {
            throw new IllegalStateException("count=" + hashes.length + " room=" + room());
        }
        firstOffsets[stretch] = stretchKeyCount == 0 ? firstOffset : Math.min(firstOffset, firstOffsets[stretch]);
        lastOffsets[stretch] = stretchKeyCount == 0 ? lastOffset : Math.max(lastOffset, lastOffsets[stretch]);
        for (int from = 0; from < hashes.length; from += BATCH) {
            int end = Math.min(hashes.length, from + BATCH);
            readCounts(hashes, from, end); // only to fetch them: two hashes may share a bucket
            for (int i = from; i < end; i++) {
                put(hashes[i]);
            }
        }
        keyCount += hashes.length;
        stretchKeyCount += hashes.length;
        if (stretchKeyCount >= STRETCH_KEYS) {
            stretch++;
            stretchKeyCount = 0;
        }
    }

    private void put(long hash) {
        long at = home(hash);
        while (slot(at, 0) == BUCKET_SLOTS) {
            at = next(at);
        }
        int count = slot(at, 0) + 1;
        buckets.set(ValueLayout.JAVA_INT_UNALIGNED, at, count);
        buckets.set(ValueLayout.JAVA_INT_UNALIGNED, at + (long) count * Integer.BYTES,
                ((int) hash & ~stretchMask) | stretch);
    }

    /** Call it if the next keys are far from the last ones. Otherwise all offsets in between would be read for them. */
    void endStretch() {
        if (stretchKeyCount > 0 && shortStretchCount < MOST_SHORT_STRETCHES) {
            shortStretchCount++;
            stretch++;
            stretchKeyCount = 0;
        }
    }

    /** Adds the stretches in which one of the first hashes may be. */
    void find(long[] hashes, int count, OffsetRanges out) {
        BitSet found = new BitSet();
        for (int from = 0; from < count; from += BATCH) {
            int end = Math.min(count, from + BATCH);
            readCounts(hashes, from, end);
            for (int i = from; i < end; i++) {
                if (counts[i - from] == BUCKET_SLOTS || mayHave(home(hashes[i]), (int) hashes[i])) {
                    collect(hashes[i], found);
                }
            }
        }
        found.stream().forEach(each -> out.add(firstOffsets[each], lastOffsets[each]));
    }

    /** Compares two slots at a time without a branch. The count and unused slots may match too. */
    private boolean mayHave(long at, int hash) {
        long wanted = Integer.toUnsignedLong(hash) * LOW_BITS;
        long compared = Integer.toUnsignedLong(~stretchMask) * LOW_BITS;
        long zeros = 0;
        for (int i = 0; i < BUCKET_BYTES; i += Long.BYTES) {
            long differing = (buckets.get(ValueLayout.JAVA_LONG_UNALIGNED, at + i) ^ wanted) & compared;
            zeros |= (differing - LOW_BITS) & ~differing;
        }
        return (zeros & HIGH_BITS) != 0;
    }

    private void collect(long hash, BitSet found) {
        for (long at = home(hash);; at = next(at)) {
            for (int i = slot(at, 0); i > 0; i--) {
                if (((slot(at, i) ^ (int) hash) & ~stretchMask) == 0) {
                    found.set(slot(at, i) & stretchMask);
                }
            }
            if (slot(at, 0) < BUCKET_SLOTS) {
                return;
            }
        }
    }

    private void readCounts(long[] hashes, int from, int end) {
        for (int i = from; i < end; i++) {
            counts[i - from] = slot(home(hashes[i]), 0);
        }
    }

    private int slot(long bucketAt, int number) {
        return buckets.get(ValueLayout.JAVA_INT_UNALIGNED, bucketAt + (long) number * Integer.BYTES);
    }

    private long home(long hash) {
        return Math.unsignedMultiplyHigh(hash, bucketCount) * BUCKET_BYTES;
    }

    private long next(long at) {
        return at + BUCKET_BYTES == buckets.byteSize() ? 0 : at + BUCKET_BYTES;
    }

    @Override
    public void close() {
        arena.close();
    }
}
