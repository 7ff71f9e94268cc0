package io.millrace.sql.table;

import io.millrace.values.column.Column;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Does the work on some granules, perhaps ahead of time on other threads. Results and errors come in the given order. */
public interface ReadAhead {
    /** Works on the caller's thread, when a piece is asked for. */
    ReadAhead NONE = (_, order, work, _) -> new Pieces() {
        private int next;

        @Override
        public @Nullable Piece next() {
            return next == order.length ? null : work.apply(order[next++]);
        }

        @Override
        public void close() {
            next = order.length;
        }
    };

    /** What a granule gave; it may have no rows. */
    record Piece(int granule, List<Column> columns, int rowCount, long readBytes) {
        public long sizeBytes() {
            long bytes = 0;
            for (Column column : columns) {
                bytes += column.sizeBytes();
            }
            return bytes;
        }
    }

    /** Owned by the thread that runs the query. */
    interface Pieces extends AutoCloseable {
        /** Null at the end. */
        @Nullable
        Piece next();

        /** When this returns, no other thread reads the granules. */
        @Override
        void close();
    }

    /** @param work of a granule; pure, since it may be repeated or discarded */
    Pieces open(Granules granules, int[] order, IntFunction<Piece> work, QueryContext context);
}
