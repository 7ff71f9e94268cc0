package io.millrace.database.table.deduplication;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shares {@code kafka_key_index_size} among the indexes of a node. Any thread. */
final class IndexMemory {
    private static final Logger LOG = LoggerFactory.getLogger(IndexMemory.class);
    /** Every index gets this much, whatever the limit. */
    private static final int LEAST_CAPACITY = 16_384;

    private final long limitBytes;
    /** Both are guarded by this. */
    private long usedBytes;
    private boolean hasWarned;

    IndexMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** With room for as many keys again while memory is plentiful, and for fewer than these if there is no more. */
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
