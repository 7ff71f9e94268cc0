package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.VirtualColumn;
import io.millrace.values.registry.DataTypes;
import java.util.List;

/** The columns of a target that are no fields of its messages. */
enum AddedColumn {
    TIME("kafka_time", "DateTime64(3)", "The message's timestamp, since no field has the time of the event"),
    KEY("kafka_key", "String", "The message's key, which is all that a tombstone has"),
    VERSION("row_version", "UInt128", "Of two messages with one key, the later one wins"),
    DELETED("is_deleted", "UInt8", "1 once the row is deleted"),
    OPERATION("operation", "LowCardinality(String)",
            "Debezium's op: c and r for a new row, u for an update, d for a delete"),
    NEW_FIELDS("new_fields", "JSON", "The fields that the source adds later, as they are sent");

    private final String usualName;
    private final String type;
    private final String reason;

    AddedColumn(String usualName, String type, String reason) {
        this.usualName = usualName;
        this.type = type;
        this.reason = reason;
    }

    /** Under a name that no field has. */
    ColumnChoice in(Envelope envelope) {
        String name = FreeNames.first(usualName, each -> FieldSample.find(envelope.fields(), each).isPresent());
        return ColumnChoice.plain(name, this == VERSION ? envelope.version().type() : DataTypes.parse(type), reason);
    }

    /** The virtual columns of the Kafka table that it is made of. */
    List<VirtualColumn> virtuals(Envelope envelope) {
        return switch (this) {
            case TIME -> List.of(VirtualColumn.TIMESTAMP_MS);
            case KEY -> List.of(VirtualColumn.KEY);
            case VERSION -> envelope.version().virtuals();
            case DELETED -> envelope.isChange() ? List.of() : List.of(VirtualColumn.TOMBSTONE);
            case OPERATION, NEW_FIELDS -> List.of();
        };
    }
}
