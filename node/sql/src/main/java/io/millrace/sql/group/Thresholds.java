package io.millrace.sql.group;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;

/**
 * The sizes at which an aggregation changes its strategy. They never depend on threads, because the order of a result depends on them.
 *
 * @param partitionBits of a hash, which choose a partition
 * @param smallRows a piece of at most this many rows goes to the front table
 * @param frontGroups a front table with more is handed to the partitions
 * @param frontBytes the same for its size
 * @param absorbBytes waiting pieces of this size are worth an attempt to shrink them
 * @param leastTableBytes the table of a partition may be this large, however short memory is
 * @param taskRanges the most ranges that one task takes
 */
record Thresholds(int partitionBits, int smallRows, int frontGroups, long frontBytes, long absorbBytes,
        long leastTableBytes, int taskRanges) {
    /** A query that may use less than this has tasks of one range. */
    private static final long AMPLE_BYTES = 128 << 20;

    static Thresholds of(QueryContext context) {
        long set = context.settings().get(QuerySettings.GROUP_BY_TWO_LEVEL_THRESHOLD);
        int groups = set <= 0 ? Integer.MAX_VALUE : (int) Math.min(set, Integer.MAX_VALUE);
        long frontBytes = set == 0 ? Long.MAX_VALUE : 4 << 20;
        int taskRanges = context.allowance().limitBytes() < AMPLE_BYTES ? 1 : 4;
        return new Thresholds(7, Math.min(4096, groups), groups, frontBytes, 32 << 20, 2 << 20, taskRanges);
    }

    int partitionCount() {
        return 1 << partitionBits;
    }
}
