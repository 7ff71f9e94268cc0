package io.millrace.sql.group;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;

/**
 * The sizes at which an aggregation changes its ways. They never depend on threads, because the order of a result depends on them.
 *
 * @param partitionBits of a hash, which choose a partition
 * @param smallRows a piece of at most this many rows goes to the front table
 * @param frontGroups a front table with more is handed to the partitions
 * @param frontBytes the same for its size
 * @param absorbBytes waiting pieces of this size are worth an attempt to shrink them
 * @param leastTableBytes the table of a partition may be this large, however short memory is
 */
record Thresholds(int partitionBits, int smallRows, int frontGroups, long frontBytes, long absorbBytes,
        long leastTableBytes) {
    static Thresholds of(QueryContext context) {
        long set = context.settings().get(QuerySettings.GROUP_BY_TWO_LEVEL_THRESHOLD);
        int groups = set <= 0 ? Integer.MAX_VALUE : (int) Math.min(set, Integer.MAX_VALUE);
        return new Thresholds(7, Math.min(4096, groups), groups, set == 0 ? Long.MAX_VALUE : 4 << 20, 32 << 20,
                2 << 20);
    }

    int partitionCount() {
        return 1 << partitionBits;
    }
}
