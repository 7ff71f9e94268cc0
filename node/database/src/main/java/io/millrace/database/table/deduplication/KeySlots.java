package io.millrace.database.table.deduplication;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.BitSet;

/**
 * An off-heap hash table of a fixed size that tells at which Kafka offsets a key may be stored. It may report false matches, but never
 * misses a key that was added.
 *
 * <p>Keys are added in <i>stretches</i>, each of which covers a range of offsets. A slot has 32 bits: a part of the key's hash, and the
 * number of the key's stretch. A bucket is one cache line, whose first slot counts the used slots. A full bucket overflows into the next
 * bucket. Not thread-safe; owned by one thread at a time.
 */
final class KeySlots implements AutoCloseable {
    private static final int BUCKET_BYTES = 64;
    private static final int BUCKET_SLOTS = BUCKET_BYTES / Integer.BYTES - 1;
    /** The average number of keys in a bucket when the hash table is filled to its capacity. */
    private static final int BUCKET_KEYS = 11;
    /**
     * The usual number of keys in a stretch, which is a range of Kafka offsets that a lookup reports as a whole. A stretch ends after the
     * call of {@code add} that brings it to at least this many.
     */
    private static final int STRETCH_KEYS = 4096;
    private static final int MOST_SHORT_STRETCHES = 32;
    /**
     * How many hashes are processed together. The buckets of a whole batch are read before any is used, so that the cache misses overlap.
     */
    private static final int BATCH = 64;
    private static final long LOW_BITS = 0x0000_0001_0000_0001L;
    private static final long HIGH_BITS = 0x8000_0000_8000_0000L;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment buckets;
    private final long bucketCount;
    private final long capacity;
    /**
     * Selects the low bits of a slot, which hold the number of the range of Kafka offsets that the key lies in. The other bits hold a part
     * of the hash.
     */
    private final int stretchMask;
    /**
     * The lowest Kafka offset of each stretch, by the stretch's number. {@code lastOffsets} has the highest; both bounds are inclusive. A
     * stretch is a range of offsets that a lookup reports as a whole.
     */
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

    /** Returns how many more keys can be added. */
    long room() {
        return capacity - keyCount;
    }

    /**
     * Adds the hashes of keys whose offsets lie between {@code firstOffset} and {@code lastOffset}, inclusive. The caller checks
     * {@link #room} first.
     */
    void add(long[] hashes, long firstOffset, long lastOffset) {
        if (hashes.length > room()) {
            throw new IllegalStateException("count=" + hashes.length + " room=" + room());
        }
        firstOffsets[stretch] = stretchKeyCount == 0 ? firstOffset : Math.min(firstOffset, firstOffsets[stretch]);
        lastOffsets[stretch] = stretchKeyCount == 0 ? lastOffset : Math.max(lastOffset, lastOffsets[stretch]);
        for (int from = 0; from < hashes.length; from += BATCH) {
            int end = Math.min(hashes.length, from + BATCH);
            // Prefetch the buckets into the CPU cache. The counts are not used, since they go stale if two hashes share a bucket.
            readCounts(hashes, from, end);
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

    /**
     * Starts a new stretch, which is a range of Kafka offsets that a lookup reports as a whole. Call this method if the next keys are far
     * from the last ones: if both shared a stretch, a match would make the caller read all offsets in between. The number of early ends is
     * limited, and further calls do nothing.
     */
    void endStretch() {
        if (stretchKeyCount > 0 && shortStretchCount < MOST_SHORT_STRETCHES) {
            shortStretchCount++;
            stretch++;
            stretchKeyCount = 0;
        }
    }

    /** Looks up the first {@code count} hashes, and adds to {@code out} every range of offsets that may hold a key with one of them. */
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

    /**
     * Returns whether the bucket at this byte position may hold the hash. The test compares two slots at a time without a branch. It can
     * give false matches, because the bucket's count and its unused slots are compared too.
     */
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
