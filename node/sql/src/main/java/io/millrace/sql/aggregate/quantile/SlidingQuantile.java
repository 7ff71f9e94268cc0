package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.SlidingState;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import java.util.Arrays;
import java.util.function.IntPredicate;

/** Exact quantiles of numbers of one word. All values are sorted once, and a Fenwick tree counts those that are in the frame. */
final class SlidingQuantile implements SlidingState {
    private final Quantile function;
    private final QuantileLevels levels;
    private final ColumnBuilder results;
    private final long[] number = new long[1];
    private final IntPredicate load;
    private final long[] sorted;
    private final int[] tree;
    private int count;
    private int frameCount;

    SlidingQuantile(Quantile function, QuantileNumbers numbers, QuantileLevels levels, Column values,
            ColumnBuilder results) {
        this.function = function;
        this.levels = levels;
        this.results = results;
        this.load = numbers.loader(values, number);
        this.sorted = new long[Allowance.arrayLength(values.rowCount(), Long.BYTES + Integer.BYTES)];
        this.tree = new int[sorted.length + 1];
        Arrays.setAll(sorted, row -> load.test(row) ? number[0] : 0);
        Arrays.sort(sorted);
    }

    @Override
    public void count(int row, int change) {
        if (load.test(row)) {
            count += change;
            for (int node = Arrays.binarySearch(sorted, number[0]) + 1; node < tree.length; node += Integer
                    .lowestOneBit(node)) {
                tree[node] += change;
            }
        }
    }

    /** Where in {@code sorted} the frame's value of this rank is; the least has rank 0. */
    private int placeOf(int rank) {
        int place = 0;
        int left = rank;
        for (int step = Integer.highestOneBit(tree.length); step > 0; step >>= 1) {
            if (place + step < tree.length && tree[place + step] <= left) {
                place += step;
                left -= tree[place];
            }
        }
        return place;
    }

    @Override
    public void emit() {
        function.append(sorted, this::placeOf, count, results);
        frameCount++;
    }

    @Override
    public Column results() {
        return levels.result(results, frameCount);
    }
}
