package io.millrace.database.table.deduplication;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Divides the off-heap memory that {@code kafka_key_index_size} allows among a node's indexes of deduplication keys. Thread-safe. */
final class IndexMemory {
    private static final Logger LOG = LoggerFactory.getLogger(IndexMemory.class);
    /** The number of keys for which every index gets room, even if the memory limit is used up. */
    private static final int LEAST_CAPACITY = 16_384;

    private final long limitBytes;
    /** The bytes that all indexes take now. This field and {@code hasWarned} are guarded by this object's monitor. */
    private long usedBytes;
    private boolean hasWarned;

    IndexMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Allocates a hash table for {@code keyCount} keys. While memory is plentiful, the table has room for twice as many. When memory is
     * short, it may have room for fewer than {@code keyCount}.
     */
    KeySlots allocate(long keyCount) {
        return new KeySlots(reserve(keyCount));
    }

    private synchronized long reserve(long keyCount) {
        long free = KeySlots.capacityOf(Math.max(0, limitBytes - usedBytes));
        long capacity = LEAST_CAPACITY + Math.min(free, 4 * keyCount <= free ? 2 * keyCount : keyCount + keyCount / 3);
        if (capacity < keyCount && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The keys of Kafka tables need more than kafka_key_index_size, which is {} bytes. Those that do not fit"
                            + " are read from the disk for every block",
                    limitBytes);
        }
        usedBytes += KeySlots.sizeBytes(capacity);
        return capacity;
    }

    void free(KeySlots slots) {
        slots.close();
        synchronized (this) {
            usedBytes -= KeySlots.sizeBytes(slots.capacity());
        }
    }

    synchronized long usedBytes() {
        return usedBytes;
    }
}
