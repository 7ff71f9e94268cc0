package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.table.Workers;

/** Makes a bounded number of a join's rows, perhaps none. Any thread may do so, and do so again. */
interface Piece extends Workers.PureTask<Batch> {
    /** Long rows come in smaller batches. */
    static int mostRows(long bytesPerRow) {
        return Math.clamp((4 << 20) / Math.max(1, bytesPerRow), 1, 65_536);
    }

    /** Its input is in memory already. */
    @Override
    default long inputBytes() {
        return 0;
    }
}
