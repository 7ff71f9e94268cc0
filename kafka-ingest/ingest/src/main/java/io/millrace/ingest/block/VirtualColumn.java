package io.millrace.ingest.block;

import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Kafka table's virtual columns, with ClickHouse's names and types. */
public enum VirtualColumn {
    TOPIC("_topic", new LowCardinalityType(StringType.STRING)),
    KEY("_key", StringType.STRING),
    OFFSET("_offset", NumberType.UINT64),
    PARTITION("_partition", NumberType.UINT64),
    /** Seconds; NULL when the message has none. */
    TIMESTAMP("_timestamp", new NullableType(new DateTimeType(null))),
    TIMESTAMP_MS("_timestamp_ms", new NullableType(new DateTime64Type(3, null))),
    HEADER_NAMES("_headers.name", new ArrayType(StringType.STRING)),
    HEADER_VALUES("_headers.value", new ArrayType(StringType.STRING)),
    TABLE("_table", new LowCardinalityType(StringType.STRING)),
    /** Only with {@code kafka_handle_error_mode = 'stream'}: the broken message, else empty. */
    RAW_MESSAGE("_raw_message", StringType.STRING),
    /** Only with {@code kafka_handle_error_mode = 'stream'}: why it is broken, else empty. */
    ERROR("_error", StringType.STRING),
    /** Only with {@code kafka_read_tombstones = 1}: 1 if the message has no value. */
    TOMBSTONE("_tombstone", NumberType.UINT8);

    private static final Map<String, VirtualColumn> BY_NAME = Stream.of(values())
            .collect(Collectors.toMap(VirtualColumn::columnName, Function.identity()));

    private final String columnName;
    @SuppressWarnings("ImmutableEnumChecker") // a DataType is immutable, without the checker's annotation
    private final DataType type;

    VirtualColumn(String columnName, DataType type) {
        this.columnName = columnName;
        this.type = type;
    }

    public String columnName() {
        return columnName;
    }

    public DataType type() {
        return type;
    }

    /** Whether the column exists only in stream mode. */
    public boolean isErrorColumn() {
        return this == RAW_MESSAGE || this == ERROR;
    }

    public static Optional<VirtualColumn> byName(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Those of the names that exist in this mode, and that no column of the table hides. */
    public static Set<VirtualColumn> among(Set<String> names, Schema columns, boolean hasErrorRows) {
        Set<VirtualColumn> found = EnumSet.noneOf(VirtualColumn.class);
        for (String name : names) {
            if (columns.indexOf(name) < 0) {
                byName(name).filter(each -> hasErrorRows || !each.isErrorColumn()).ifPresent(found::add);
            }
        }
        return found;
    }
}
