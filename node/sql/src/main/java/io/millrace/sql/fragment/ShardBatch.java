package io.millrace.sql.fragment;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.column.LongColumn;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A batch of a shard's answer.
 *
 * @param rowsBeforeLimit that have come to the shard's last sort or limit so far
 */
public record ShardBatch(Batch rows, long rowsBeforeLimit) {
    /** A single row may be larger than a message: the state of an exact quantile has all values. */
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    /** The initiator buffers a few messages per shard, so wide batches are cut to about this fraction of the maximum. */
    private static final int SLICES_PER_MAXIMUM = 8;
    private static final int ROW_COUNT = 0;
    private static final int ROWS_BEFORE_LIMIT = 1;
    private static final int ENCODED_BYTES = 2;

    /** To be sent in this order. */
    public List<List<Column>> toMessages() {
        return toMessages(MAX_MESSAGE_BYTES);
    }

    List<List<Column>> toMessages(int maxBytes) {
        int rowCount = rows.rowCount();
        long sliceCount = Math.ceilDiv(rows.sizeBytes(), maxBytes / SLICES_PER_MAXIMUM);
        if (sliceCount <= 1 || rowCount <= 1) {
            return unsliced(maxBytes);
        }
        int step = (int) Math.ceilDiv(rowCount, sliceCount);
        return IntStream.iterate(0, from -> from < rowCount, from -> from + step)
                .mapToObj(from -> new ShardBatch(rows.slice(from, Math.min(rowCount, from + step)), rowsBeforeLimit))
                .flatMap(slice -> slice.unsliced(maxBytes).stream())
                .toList();
    }

    private List<List<Column>> unsliced(int maxBytes) {
        if (rows.sizeBytes() <= maxBytes) {
            return List.of(Stream.concat(Stream.of(header(0)), rows.columns().stream()).toList());
        }
        byte[] bytes = ColumnBytes.encode(rows.columns());
        return IntStream.range(0, Math.ceilDiv(bytes.length, maxBytes))
                .mapToObj(i -> List.of(header(bytes.length),
                        new ByteColumn(bytes, i * maxBytes, Math.min(maxBytes, bytes.length - i * maxBytes))))
                .toList();
    }

    private Column header(int encodedBytes) {
        return new LongColumn(new long[] {rows.rowCount(), rowsBeforeLimit, encodedBytes}, 0, 3);
    }

    /**
     * Null at the end.
     *
     * @param messages of one shard; gives null at the end
     */
    public static @Nullable ShardBatch read(Supplier<@Nullable List<Column>> messages, Layout layout) {
        List<Column> first = messages.get();
        if (first == null) {
            return null;
        }
        LongColumn header = (LongColumn) first.getFirst();
        List<Column> columns = first.subList(1, first.size());
        if (header.valueAt(ENCODED_BYTES) > 0) {
            byte[] bytes = new byte[Allowance.arrayLength(header.valueAt(ENCODED_BYTES), 1)];
            int filled = 0;
            while (filled < bytes.length) {
                ByteColumn piece = (ByteColumn) (filled == 0 ? first : Objects.requireNonNull(messages.get()))
                        .getLast();
                System.arraycopy(piece.values(), piece.offset(), bytes, filled, piece.rowCount());
                filled += piece.rowCount();
            }
            columns = ColumnBytes.decode(bytes);
        }
        return new ShardBatch(new Batch(layout, columns, Math.toIntExact(header.valueAt(ROW_COUNT))),
                header.valueAt(ROWS_BEFORE_LIMIT));
    }
}
