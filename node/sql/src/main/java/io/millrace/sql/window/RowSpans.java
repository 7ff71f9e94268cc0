package io.millrace.sql.window;

import io.millrace.values.type.RowComparator;

/** For each row, a run of rows: its partition, its peers or its frame. Immutable. */
public final class RowSpans {
    public static final int BYTES_PER_ROW = 2 * Integer.BYTES;

    private final int[] starts;
    private final int[] ends;

    /** Takes ownership of the arrays. */
    RowSpans(int[] starts, int[] ends) {
        this.starts = starts;
        this.ends = ends;
    }

    /** Runs of neighbours that compare as equal. */
    public static RowSpans ofEqual(int rowCount, RowComparator order) {
        int[] starts = new int[rowCount];
        int[] ends = new int[rowCount];
        for (int row = 1; row < rowCount; row++) {
            starts[row] = order.compare(row - 1, row) == 0 ? starts[row - 1] : row;
        }
        int end = rowCount;
        for (int row = rowCount - 1; row >= 0; row--) {
            ends[row] = end;
            end = starts[row] == row ? row : end;
        }
        return new RowSpans(starts, ends);
    }

    int rowCount() {
        return starts.length;
    }

    int start(int row) {
        return starts[row];
    }

    /** Exclusive. */
    int end(int row) {
        return ends[row];
    }

    int length(int row) {
        return ends[row] - starts[row];
    }
}
