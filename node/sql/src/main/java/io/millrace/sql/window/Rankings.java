package io.millrace.sql.window;

import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Signatures;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;

/** Functions of a row's place in its partition. */
final class Rankings {
    private Rankings() {}

    /** Arguments are ignored, as in ClickHouse. */
    static WindowFunction rowNumber() {
        return integers(rows -> row -> row - rows.partitions().start(row) + 1L);
    }

    static WindowFunction rank(WindowUse use) {
        Signatures.count(use.name(), use.arguments(), 0, 0);
        return integers(rows -> row -> rowsBefore(rows, row) + 1L);
    }

    static WindowFunction denseRank(WindowUse use) {
        Signatures.count(use.name(), use.arguments(), 0, 0);
        return new WindowFunction(NumberType.UINT64, WindowFrame.WHOLE, rows -> {
            long[] ranks = new long[rows.rowCount()];
            for (int row = 0; row < ranks.length; row++) {
                ranks[row] = rowsBefore(rows, row) == 0 ? 1 : ranks[rows.peers().start(row) - 1] + 1;
            }
            return ColumnShapes.ofLongs(NumberType.UINT64, ranks, ranks.length);
        });
    }

    static WindowFunction percentRank(WindowUse use) {
        return fractions(use, rows -> row -> rowsBefore(rows, row) / Math.max(1.0, rows.partitions().length(row) - 1));
    }

    static WindowFunction cumulativeDistribution(WindowUse use) {
        return fractions(use, rows -> row -> (rowsBefore(rows, row) + rows.peers().length(row))
                / (double) rows.partitions().length(row));
    }

    static WindowFunction ntile(WindowUse use) {
        Signatures.count(use.name(), use.arguments(), 1, 1);
        use.requireInteger(0);
        use.requireWholePartition();
        use.require(use.isOrdered(), "needs ORDER BY");
        use.require(use.arguments().getFirst().isConstant(), "needs a constant number of buckets");
        long buckets = use.arguments().getFirst().integer();
        use.require(buckets > 0, "needs a positive number of buckets, not " + buckets);
        return integers(rows -> row -> {
            int place = row - rows.partitions().start(row);
            long size = rows.partitions().length(row) / buckets;
            long larger = rows.partitions().length(row) % buckets; // the first buckets have one row more
            return 1 + (place < larger * (size + 1) ? place / (size + 1) : (place - larger) / size);
        });
    }

    private static int rowsBefore(WindowRows rows, int row) {
        return rows.peers().start(row) - rows.partitions().start(row);
    }

    private static WindowFunction integers(Function<WindowRows, Kernels.RowToLong> value) {
        return new WindowFunction(NumberType.UINT64, WindowFrame.WHOLE,
                rows -> Kernels.longs(NumberType.UINT64, rows.rowCount(), value.apply(rows)));
    }

    private static WindowFunction fractions(WindowUse use, Function<WindowRows, IntToDoubleFunction> value) {
        Signatures.count(use.name(), use.arguments(), 0, 0);
        use.requireWholePartition();
        return new WindowFunction(NumberType.FLOAT64, WindowFrame.WHOLE,
                rows -> Kernels.doubles(NumberType.FLOAT64, rows.rowCount(), value.apply(rows)));
    }
}
