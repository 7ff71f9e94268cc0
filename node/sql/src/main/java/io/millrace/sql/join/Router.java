package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.expression.Batch;
import java.util.stream.IntStream;

/** Sends the rows of both sides to partitions that can be joined one by one. For any thread. */
interface Router {
    int partitionCount();

    /** For each partition, its rows of the batch in their order. */
    int[][] ofHeld(Batch batch);

    int[][] ofStream(Batch batch);

    /** Whether all rows of both sides in this partition have one key. */
    boolean isOneKey(int partition);

    /** @param partitionOfRow negative for a row that is dropped */
    default int[][] grouped(int[] partitionOfRow) {
        return IntStream.range(0, partitionCount())
                .mapToObj(new Buckets(partitionOfRow, partitionCount())::copyRows)
                .toArray(int[][]::new);
    }
}
