package io.millrace.sql.window;

import org.jspecify.annotations.Nullable;

/**
 * Both ends are included. They are offsets from the current row, negative before it.
 *
 * @param isRange whether offsets count in values of the ORDER BY key, not in rows
 */
public record WindowFrame(boolean isRange, long start, long end) {
    /** More than any offset that can be written. */
    public static final long UNBOUNDED = 1L << 32;
    static final WindowFrame DEFAULT = new WindowFrame(true, -UNBOUNDED, 0);
    static final WindowFrame WHOLE = new WindowFrame(false, -UNBOUNDED, UNBOUNDED);

    boolean isGrowing() {
        return start == -UNBOUNDED;
    }

    boolean isWhole() {
        return isGrowing() && end == UNBOUNDED;
    }

    /** Whether finding the frames takes a {@link RangeKey}. */
    public boolean needsKey() {
        return isRange && (start % UNBOUNDED != 0 || end % UNBOUNDED != 0);
    }

    /** The frame of each row. */
    public RowSpans locate(RowSpans partitions, RowSpans peers, @Nullable RangeKey key) {
        return isWhole() ? partitions
                : new RowSpans(edges(start, 0, partitions, peers, key), edges(end, 1, partitions, peers, key));
    }

    /** @param past 0 to find the first row at the offset, 1 to find the first row after it */
    private int[] edges(long offset, int past, RowSpans partitions, RowSpans peers, @Nullable RangeKey key) {
        int[] edges = new int[partitions.rowCount()];
        int edge = 0;
        for (int row = 0; row < edges.length; row++) {
            if (!isRange || Math.abs(offset) == UNBOUNDED) {
                edge = Math.clamp(row + offset + past, partitions.start(row), partitions.end(row));
            } else if (key == null || key.isMissing(row)) {
                edge = past == 0 ? peers.start(row) : peers.end(row);
            } else {
                edge = Math.max(edge, partitions.start(row));
                while (edge < partitions.end(row) && key.compare(edge, row, offset) < past) {
                    edge++;
                }
            }
            edges[row] = edge;
        }
        return edges;
    }
}
