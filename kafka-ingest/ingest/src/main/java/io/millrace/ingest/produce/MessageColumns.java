package io.millrace.ingest.produce;

import io.millrace.ingest.block.MappedColumns;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Which columns of a table give the key, timestamp, headers and value of a message. Immutable. */
final class MessageColumns {
    private static final int NONE = MappedColumns.NONE;

    private final MappedColumns mapped;
    private final Schema payloadSchema;

    /** @param isMapped {@code kafka_map_virtual_columns_on_write} */
    MessageColumns(Schema schema, boolean isMapped) {
        mapped = MappedColumns.of(schema, isMapped);
        if (mapped.payload().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "With kafka_map_virtual_columns_on_write = 1, the table has no column left for the message value");
        }
        payloadSchema = new Schema(mapped.payload().stream().map(i -> schema.fields().get(i)).toList());
    }

    Schema payloadSchema() {
        return payloadSchema;
    }

    Block payload(Block block) {
        return new Block(payloadSchema, mapped.payload().stream().map(i -> block.columns().get(i)).toList(),
                block.rowCount());
    }

    boolean isTombstone(Block block, int row) {
        return mapped.tombstone() != NONE && number(block.column(mapped.tombstone()), row) != 0;
    }

    boolean hasTimestamps() {
        return mapped.timestamp() != NONE;
    }

    /** Null for the time of sending. */
    @Nullable
    Long timestampMs(Block block, int row) {
        long seconds = mapped.timestamp() == NONE ? 0 : number(block.column(mapped.timestamp()), row);
        // 0 is "now", as in librdkafka. Retention would delete a message of 1970 at once.
        return seconds == 0 ? null : (Long) (seconds * 1000);
    }

    /** A message with this value, and all else from the row. */
    OutgoingMessage message(Block block, int row, byte @Nullable [] value) {
        return new OutgoingMessage(mapped.key() == NONE ? null : bytes(block.column(mapped.key()), row), value,
                timestampMs(block, row), mapped.headerNames() == NONE ? List.of() : headers(block, row));
    }

    private List<Header> headers(Block block, int row) {
        Column names = elements(block.column(mapped.headerNames()), row);
        Column values = elements(block.column(mapped.headerValues()), row);
        if (names.rowCount() != values.rowCount()) {
            throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                    "Row " + (row + 1) + " has " + names.rowCount()
                            + " elements in _headers.name and " + values.rowCount() + " in _headers.value");
        }
        List<Header> headers = new ArrayList<>(names.rowCount());
        for (int i = 0; i < names.rowCount(); i++) {
            headers.add(new RecordHeader(new String(bytes(names, i), StandardCharsets.UTF_8), bytes(values, i)));
        }
        return headers;
    }

    private static Column elements(Column column, int row) {
        if (column instanceof ConstColumn constant) {
            return elements(constant.single(), 0);
        }
        ArrayColumn arrays = (ArrayColumn) column;
        return arrays.elements().slice(arrays.startAt(row), arrays.endAt(row));
    }

    private static byte[] bytes(Column column, int row) {
        return column instanceof ConstColumn constant ? bytes(constant.single(), 0)
                : ((StringColumn) column).copyBytesAt(row);
    }

    private static long number(Column column, int row) {
        return column instanceof ConstColumn constant ? number(constant.single(), 0)
                : Cells.integer(column, row, false);
    }
}
