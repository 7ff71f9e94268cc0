package io.millrace.jmh.measure;

/**
 * How soon a table's rows are counted again: every question costs the node some milliseconds of CPU time, which count as its own, so few
 * are put while the end is far, and more when it is near.
 *
 * @param shortestMs between two questions; how late the end may be noticed
 * @param longestMs likewise, also while there is no row yet
 * @param share a pause is this part of the time that is left at the pace so far: the more, the less an end is missed that comes sooner
 */
public record Pace(int shortestMs, int longestMs, int share) {
    public Pace {
        if (shortestMs < 1 || longestMs < shortestMs || share < 1) {
            throw new IllegalArgumentException(
                    "shortestMs=" + shortestMs + " longestMs=" + longestMs + " share=" + share);
        }
    }

    /** Until the next question. */
    public long pauseMs(long seenRows, long allRows, long elapsedMs) {
        double leftMs = seenRows == 0 ? Double.MAX_VALUE : (double) elapsedMs * (allRows - seenRows) / seenRows;
        return Math.clamp((long) (leftMs / share), shortestMs, longestMs);
    }
}
