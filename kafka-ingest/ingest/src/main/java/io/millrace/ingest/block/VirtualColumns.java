package io.millrace.ingest.block;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The virtual columns of one open block: those that were asked for, and no others. Owned by the consumer's thread. */
public final class VirtualColumns {
    private static final byte[] EMPTY = new byte[0];
    private static final int NO_CODE = -1;

    private final Map<VirtualColumn, ColumnBuilder> builders = new EnumMap<>(VirtualColumn.class);
    private final @Nullable DictionaryColumnBuilder topic;
    private final @Nullable DictionaryColumnBuilder table;
    private final @Nullable LongColumnBuilder partition;
    private final @Nullable LongColumnBuilder offset;
    private final @Nullable StringColumnBuilder key;
    private final @Nullable NullableColumnBuilder timestamp;
    private final @Nullable NullableColumnBuilder timestampMs;
    private final @Nullable ArrayColumnBuilder headerNames;
    private final @Nullable ArrayColumnBuilder headerValues;
    private final @Nullable StringColumnBuilder rawMessage;
    private final @Nullable StringColumnBuilder error;
    private final @Nullable ByteColumnBuilder tombstone;
    private final byte[] tableName;
    private byte[] topicName = EMPTY;
    /** Of that name in its column, once a row has it. */
    private int topicCode = NO_CODE;
    private int partitionNumber;

    public VirtualColumns(Set<VirtualColumn> wanted, String tableName, int expectedRowCount) {
        for (VirtualColumn column : VirtualColumn.values()) {
            if (wanted.contains(column)) {
                builders.put(column, column.type().newBuilder(expectedRowCount));
            }
        }
        this.topic = (DictionaryColumnBuilder) builders.get(VirtualColumn.TOPIC);
        this.table = (DictionaryColumnBuilder) builders.get(VirtualColumn.TABLE);
        this.partition = (LongColumnBuilder) builders.get(VirtualColumn.PARTITION);
        this.offset = (LongColumnBuilder) builders.get(VirtualColumn.OFFSET);
        this.key = (StringColumnBuilder) builders.get(VirtualColumn.KEY);
        this.timestamp = (NullableColumnBuilder) builders.get(VirtualColumn.TIMESTAMP);
        this.timestampMs = (NullableColumnBuilder) builders.get(VirtualColumn.TIMESTAMP_MS);
        this.headerNames = (ArrayColumnBuilder) builders.get(VirtualColumn.HEADER_NAMES);
        this.headerValues = (ArrayColumnBuilder) builders.get(VirtualColumn.HEADER_VALUES);
        this.rawMessage = (StringColumnBuilder) builders.get(VirtualColumn.RAW_MESSAGE);
        this.error = (StringColumnBuilder) builders.get(VirtualColumn.ERROR);
        this.tombstone = (ByteColumnBuilder) builders.get(VirtualColumn.TOMBSTONE);
        this.tableName = tableName.getBytes(StandardCharsets.UTF_8);
    }

    /** Begins anew and keeps the memory; what was built before must not be in use. */
    public void clear() {
        builders.values().forEach(ColumnBuilder::clear);
        topicCode = NO_CODE;
    }

    /** The following messages are of this topic partition. */
    public void enter(String topicText, int topicPartition) {
        this.topicName = topicText.getBytes(StandardCharsets.UTF_8);
        this.topicCode = NO_CODE;
        this.partitionNumber = topicPartition;
    }

    /** Appends the columns of one message that gave {@code rows} rows. */
    public void append(Message message, int rows) {
        if (!builders.isEmpty()) {
            appendAll(message, rows, "");
        }
    }

    /** Appends the one row that stands for a broken message: defaults to {@code rows}, and its virtual columns here. */
    public void appendBroken(Message message, String why, BlockBuilder rows) {
        for (int i = 0; i < rows.schema().size(); i++) {
            rows.column(i).appendDefault();
        }
        if (!builders.isEmpty()) {
            appendAll(message, 1, why);
        }
    }

    private void appendAll(Message message, int rows, String why) {
        boolean hasTime = message.timestampMs() >= 0;
        for (int row = 0; row < rows; row++) {
            if (topic != null) {
                topicCode = topicCode == NO_CODE ? topic.code(topicName, 0, topicName.length) : topicCode;
                topic.appendCode(topicCode);
            }
            if (table != null) {
                table.append(tableName, 0, tableName.length);
            }
            if (partition != null) {
                partition.append(partitionNumber);
            }
            if (offset != null) {
                offset.append(message.offset());
            }
            if (key != null) {
                key.append(message.keyBytes(), message.keyAt(), message.keyLength());
            }
            if (timestamp != null) {
                appendTime(timestamp, hasTime, message.timestampMs() / 1000);
            }
            if (timestampMs != null) {
                appendTime(timestampMs, hasTime, message.timestampMs());
            }
            if (headerNames != null) {
                StringColumnBuilder names = (StringColumnBuilder) headerNames.elements();
                for (Header header : message.headers()) {
                    names.append(header.key());
                }
                headerNames.endRow();
            }
            if (headerValues != null) {
                StringColumnBuilder values = (StringColumnBuilder) headerValues.elements();
                for (Header header : message.headers()) {
                    byte @Nullable [] value = header.value();
                    values.append(value == null ? EMPTY : value);
                }
                headerValues.endRow();
            }
            if (rawMessage != null) {
                rawMessage.append(message.valueBytes(), message.valueAt(), why.isEmpty() ? 0 : message.valueLength());
            }
            if (tombstone != null) {
                tombstone.append((byte) (message.hasValue() ? 0 : 1));
            }
            if (error != null) {
                error.append(why);
            }
        }
    }

    private static void appendTime(NullableColumnBuilder builder, boolean hasTime, long value) {
        if (!hasTime) {
            builder.appendNull();
            return;
        }
        switch (builder.values()) {
            case IntColumnBuilder seconds -> seconds.append((int) value);
            case LongColumnBuilder ticks -> ticks.append(value);
            case ColumnBuilder other -> throw new IllegalStateException("not a time: " + other.getClass());
        }
        builder.endValue();
    }

    public long sizeBytes() {
        long total = 0;
        for (ColumnBuilder builder : builders.values()) {
            total += builder.sizeBytes();
        }
        return total;
    }

    /** The table's columns, then these. */
    public Block buildWith(BlockBuilder rows) {
        Block built = rows.build();
        List<Field> fields = new ArrayList<>(built.schema().fields());
        List<Column> columns = new ArrayList<>(built.columns());
        builders.forEach((column, builder) -> {
            fields.add(new Field(column.columnName(), column.type()));
            columns.add(builder.build());
        });
        return new Block(new Schema(fields), columns, built.rowCount());
    }
}
