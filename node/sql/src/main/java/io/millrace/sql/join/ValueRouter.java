package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.RowSort;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * For one key of an ASOF JOIN: by the compared value. Odd partitions have the value of a pivot, and even ones what lies between. The match
 * of a row may lie in an earlier partition, so each also gets the last build row of each batch that comes before it.
 */
final class ValueRouter implements Router {
    private final JoinShape shape;
    private final AsofCondition condition;
    private final Column sample;
    /** Rows of the sample, in ascending order. */
    private final int[] pivots;

    ValueRouter(JoinShape shape, AsofCondition condition, Batch heldSample, int rangeCount) {
        this.shape = shape;
        this.condition = condition;
        this.sample = shape.held().asofValues(heldSample);
        int[] sorted = Arrays.stream(RowSort.sort(sample.rowCount(), ClosestRows.order(condition, sample, sample)))
                .filter(row -> !Cells.isNullOrNan(sample, row))
                .toArray();
        this.pivots = IntStream.range(1, sorted.length == 0 ? 0 : rangeCount)
                .map(i -> sorted[(int) ((long) i * sorted.length / rangeCount)])
                .toArray();
    }

    @Override
    public int partitionCount() {
        return 2 * pivots.length + 1;
    }

    @Override
    public int[][] ofHeld(Batch batch) {
        Column values = shape.held().asofValues(batch);
        RowComparator order = ClosestRows.order(condition, values, values);
        int[][] rows = grouped(partitions(values, -1));
        int before = -1;
        for (int partition = 0; partition < rows.length; partition++) {
            int last = -1;
            for (int row : rows[partition]) {
                last = last < 0 || order.compare(row, last) > 0 ? row : last;
            }
            // Of equal rows only the first can match.
            IntStream own = partition % 2 == 1 && last >= 0 ? IntStream.of(last) : Arrays.stream(rows[partition]);
            rows[partition] = IntStream.concat(IntStream.of(before).filter(row -> row >= 0), own).toArray();
            before = last < 0 ? before : last;
        }
        return rows;
    }

    @Override
    public int[][] ofStream(Batch batch) {
        return grouped(partitions(shape.stream().asofValues(batch), 0));
    }

    private int[] partitions(Column values, int ofUnordered) {
        RowComparator order = ClosestRows.order(condition, sample, values);
        int[] partitions = new int[values.rowCount()];
        for (int row = 0; row < partitions.length; row++) {
            if (Cells.isNullOrNan(values, row)) {
                partitions[row] = ofUnordered;
            } else {
                int before = ClosestRows.countBefore(pivots, 0, pivots.length, order, row, true);
                partitions[row] = 2 * before
                        + (before < pivots.length && order.compare(pivots[before], row) == 0 ? 1 : 0);
            }
        }
        return partitions;
    }

    @Override
    public boolean isOneKey(int partition) {
        return true;
    }
}
