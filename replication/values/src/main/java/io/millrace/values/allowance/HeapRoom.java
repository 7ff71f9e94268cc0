package io.millrace.values.allowance;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/**
 * Whether the heap can take one large array now. An array that it cannot take would end the process, even when the statement's budget is
 * right and other work has exceeded its own. Thread-safe.
 */
final class HeapRoom {
    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans()
            .stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private HeapRoom() {}

    /** May collect garbage, as the JVM would do next. */
    static boolean isThereFor(long bytes) {
        if (largestFree() >= bytes) {
            return true;
        }
        System.gc();
        return largestFree() >= bytes;
    }

    /** An array lies in one pool. */
    private static long largestFree() {
        long largest = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage usage = pool.getUsage();
            if (usage.getMax() > 0) {
                largest = Math.max(largest, usage.getMax() - usage.getUsed());
            }
        }
        return largest;
    }
}
