package io.millrace.jmh.measure;

/**
 * The interval at which a table's row count is polled. Each query adds some milliseconds to the node's measured CPU time, so polls are rare
 * while the end is far, and frequent when it is near.
 *
 * @param shortestMs between two polls; how late the end may be noticed
 * @param longestMs likewise, also while there is no row yet
 * @param share a pause is the estimated time left divided by this; a larger value notices an early end sooner
 */
public record Pace(int shortestMs, int longestMs, int share) {
    public Pace {
        if (shortestMs < 1 || longestMs < shortestMs || share < 1) {
            throw new IllegalArgumentException(
                    "shortestMs=" + shortestMs + " longestMs=" + longestMs + " share=" + share);
        }
    }

    /** The pause until the next poll. */
    public long pauseMs(long seenRows, long allRows, long elapsedMs) {
        double leftMs = seenRows == 0 ? Double.MAX_VALUE : (double) elapsedMs * (allRows - seenRows) / seenRows;
        return Math.clamp((long) (leftMs / share), shortestMs, longestMs);
    }
}
