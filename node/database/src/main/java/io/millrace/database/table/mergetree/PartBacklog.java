package io.millrace.database.table.mergetree;

/**
 * Tells how many of a table's parts count against its limits. Parts that piled up under a release without merges do not: after an
 * upgrade the table takes inserts while merges work them off. Any thread.
 */
final class PartBacklog {
    /** Concurrent inserts may pass a limit by so many parts. More than that are from a time without limits. */
    private static final int OVERSHOOT = 100;

    private volatile boolean isEnforced;
    private int inheritedCount;

    /**
     * Takes note of the size of the fullest partition, and returns how many of its parts count.
     *
     * @param insertLimit of this insert; what is inherited goes by the table's limit
     */
    int observe(int partCount, int limit, int insertLimit) {
        if (!isEnforced && partCount < insertLimit) {
            return 0;
        }
        synchronized (this) {
            if (!isEnforced) {
                inheritedCount = partCount - limit > OVERSHOOT ? partCount : 0;
                isEnforced = true;
            }
            inheritedCount = partCount < limit ? 0 : Math.min(inheritedCount, partCount);
            return partCount - inheritedCount;
        }
    }
}
