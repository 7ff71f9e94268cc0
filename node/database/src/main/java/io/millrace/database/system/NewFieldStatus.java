package io.millrace.database.system;

import io.millrace.formats.unknown.UnknownField;
import io.millrace.sql.syntax.QualifiedName;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;

/**
 * A row of {@code system.kafka_new_fields}.
 *
 * @param type of the field's column if it has one, and else as inferred
 */
public record NewFieldStatus(QualifiedName table, UnknownField field, String type, State state, String reason) {
    /** Field names come from the producers' messages, so they are guarded like values. */
    private static final Disclosure DISCLOSURE = Disclosure.GRANTED.rowsOfUnfilteredTables()
            .quoting("field inferred_type")
            .withholding("example reason", Disclosure::seesErrors);

    public enum State {
        COUNTED, KEPT, NO_TYPE, ADDING, ADDED, OVER_LIMIT, REFUSED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static RowTable table(NodeFacts node) {
        return new RowTable("kafka_new_fields", DISCLOSURE, """
                database String
                table String
                field String
                messages UInt64
                first_topic String
                first_partition Int32
                first_offset Int64
                first_time DateTime
                example String
                inferred_type String
                state String
                reason String
                """, (sink, _) -> node.newFields().forEach(status -> status.write(sink)));
    }

    private void write(RowSink sink) {
        UnknownField.Origin first = field.first();
        sink.row(Objects.requireNonNull(table.database()), table.name(), field.name(), field.messages(), first.topic(),
                first.partition(), first.offset(), Instant.ofEpochMilli(Math.max(0, first.timestampMs())),
                field.example(), type,
                state.text(), reason);
    }
}
