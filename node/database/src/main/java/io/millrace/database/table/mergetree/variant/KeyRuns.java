package io.millrace.database.table.mergetree.variant;

import io.millrace.storage.part.SortKey;
import io.millrace.values.type.RowComparator;
import java.util.Arrays;

/** The runs of equal keys in sorted rows. Immutable. */
final class KeyRuns {
    private final int[] starts;
    private final int count;

    KeyRuns(SortKey key, int rowCount) {
        boolean[] isStart = new boolean[rowCount];
        // The last column differs most often, which saves comparisons in the others.
        for (int i = key.size() - 1; i >= 0; i--) {
            markChanges(RowComparator.of(key.types().get(i), key.columns().get(i), key.columns().get(i)), isStart);
        }
        this.starts = new int[rowCount + 1];
        int found = 0;
        for (int row = 0; row < rowCount; row++) {
            if (row == 0 || isStart[row]) {
                starts[found++] = row;
            }
        }
        starts[found] = rowCount;
        this.count = found;
    }

    private static void markChanges(RowComparator column, boolean[] isStart) {
        for (int row = 1; row < isStart.length; row++) {
            isStart[row] = isStart[row] || column.compare(row - 1, row) != 0;
        }
    }

    int count() {
        return count;
    }

    int start(int run) {
        return starts[run];
    }

    int endExclusive(int run) {
        return starts[run + 1];
    }

    int[] firstRows() {
        return Arrays.copyOf(starts, count);
    }

    int[] runOfEachRow() {
        int[] runs = new int[starts[count]];
        for (int run = 0; run < count; run++) {
            Arrays.fill(runs, starts[run], starts[run + 1], run);
        }
        return runs;
    }
}
