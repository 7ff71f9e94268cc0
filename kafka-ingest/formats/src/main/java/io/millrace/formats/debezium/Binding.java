package io.millrace.formats.debezium;

import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says for each column of a table which field of a Debezium message gives its value (step 3 in {@code package-info}). One binding serves
 * all messages with the same fields that go into one block builder. It belongs to the decoder's thread.
 */
final class Binding {
    /**
     * Where one column gets its values from. That is a field of the message or, for a message from before the column was added, the default
     * that older rows got.
     */
    static final class Source {
        final Field column;
        final ColumnBuilder builder;
        /**
         * Whether the column belongs to the key that identifies a row. That is the recorded key if the table feeds a mirror, which is a
         * copy of a source table. Otherwise it is the key of the Kafka message.
         */
        final boolean isKey;
        final MessageFields.@Nullable MessageField field;
        /** The column's field in the key of the Kafka message; null if the key has no such field. */
        final MessageFields.@Nullable MessageField keyField;
        private final ValueInput input;
        private final byte @Nullable [] defaultJson;

        private Source(Field column, ColumnBuilder builder, boolean isKey, Found found, FormatSettings settings) {
            this.column = column;
            this.builder = builder;
            this.isKey = isKey;
            this.field = found.field();
            this.keyField = found.keyField();
            this.defaultJson = found.defaultText() == null ? null
                    : new TextNode(found.defaultText()).toString().getBytes(StandardCharsets.UTF_8);
            ConnectType type = defaultJson != null ? ConnectType.of(ConnectType.Kind.TEXT)
                    : Stream.of(field, keyField)
                            .filter(Objects::nonNull)
                            .map(MessageFields.MessageField::declared)
                            .filter(Objects::nonNull)
                            .map(ConnectSchema.Member::type)
                            .findFirst()
                            .orElseGet(() -> ConnectType.impliedBy(column.type()));
            // A time outside the column's range is normally clamped to that range. In a key that is an error, since two keys could become
            // equal.
            this.input = new ValueInput(type, column,
                    settings.with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, isKey ? "throw" : "saturate"), builder);
        }

        void put(JsonMembers members, int member) {
            input.put(members.bytes(), members.start(member), members.end(member));
        }

        /**
         * Appends the column's value for a message that does not have one. That is the default of older rows if the column was added later,
         * the type's default if the source has no such column, and otherwise NULL.
         */
        void putAbsent() {
            if (defaultJson != null) {
                input.put(defaultJson, 0, defaultJson.length);
            } else if (field == null) {
                builder.appendDefault(); // the table declares a column that the source does not have
            } else {
                input.putNull();
            }
        }
    }

    private record Found(MessageFields.@Nullable MessageField field, MessageFields.@Nullable MessageField keyField,
            @Nullable String defaultText) {
        static final Found NOTHING = new Found(null, null, null);
    }

    final BlockBuilder target;
    /**
     * How many of the source table's recorded schema changes came before the messages that this object maps to columns. The renames, drops
     * and defaults of the later schema changes are applied to the messages' fields.
     */
    final int changesBefore;
    final Source[] sources;

    Binding(MessageFields message, @Nullable SourceHistory history, int changesBefore, BlockBuilder target,
            FormatSettings settings) {
        this.target = target;
        this.changesBefore = changesBefore;
        Map<String, Found> found = new HashMap<>();
        message.present().forEach(field -> found.put(field.name(), new Found(field, null, null)));
        message.key()
                .forEach(field -> found.put(field.name(),
                        new Found(found.getOrDefault(field.name(), Found.NOTHING).field(), field, null)));
        if (history != null) {
            history.changes().stream().skip(changesBefore).forEach(change -> follow(change, found));
        }
        List<String> key = history == null ? message.keyNames() : history.key();
        this.sources = target.schema()
                .fields()
                .stream()
                .filter(column -> !ChangeColumns.includes(column.name()))
                .map(column -> new Source(column, target.column(target.schema().indexOf(column.name())),
                        key.contains(column.name()), found.getOrDefault(column.name(), Found.NOTHING), settings))
                .toArray(Source[]::new);
    }

    private static void follow(SourceHistory.SchemaChange change, Map<String, Found> found) {
        Map<String, Found> before = Map.copyOf(found);
        found.keySet().removeAll(change.renamed().keySet());
        change.renamed().forEach((old, name) -> found.put(name, before.getOrDefault(old, Found.NOTHING)));
        change.defaults().forEach((name, text) -> found.put(name, new Found(null, null, text)));
    }
}
