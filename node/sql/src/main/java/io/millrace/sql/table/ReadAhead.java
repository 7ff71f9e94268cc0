package io.millrace.sql.table;

import io.millrace.values.column.Column;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Does the work on some granules, perhaps ahead of time on other threads. Results and errors come in the given order. */
public record ReadAhead(Workers workers) {
    /** What a granule gave; it may have no rows. */
    public record Piece(int granule, List<Column> columns, int rowCount, long readBytes) {
        public long sizeBytes() {
            long bytes = 0;
            for (Column column : columns) {
                bytes += column.sizeBytes();
            }
            return bytes;
        }
    }

    /** Owned by the thread that runs the query. */
    public interface Pieces extends AutoCloseable {
        /** Null at the end. */
        @Nullable
        Piece next();

        /** When this returns, no other thread reads the granules. */
        @Override
        void close();
    }

    /** @param work of a granule; pure, since it may be repeated or discarded */
    public Pieces open(Granules granules, int[] order, IntFunction<Piece> work, QueryContext context) {
        PrimitiveIterator.OfInt left = IntStream.of(order).iterator();
        Workers.Results<Piece> results = workers
                .inOrder(() -> left.hasNext() ? new Reading(granules, left.nextInt(), work) : null, Piece::sizeBytes);
        return new Pieces() {
            @Override
            public @Nullable Piece next() {
                return results.next();
            }

            @Override
            public void close() {
                results.close();
            }
        };
    }

    private record Reading(Granules granules, int granule, IntFunction<Piece> work) implements Workers.PureTask<Piece> {
        @Override
        public long inputBytes() {
            return granules.estimatedBytes(granule);
        }

        @Override
        public Piece get() {
            return work.apply(granule);
        }
    }
}
