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

/** Where each column of a table takes its value from, for like messages and one block builder (step 3). Owned by one thread. */
final class Binding {
    /** A field of the message, or else the value that rows had before their column was added. */
    static final class Source {
        final Field column;
        final ColumnBuilder builder;
        /** Of the mirror's key. In another table: of the message's key. */
        final boolean isKey;
        final MessageFields.@Nullable MessageField field;
        /** The same in the message's key. */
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
            // Two keys must not become one by being moved to the edge of their type.
            this.input = new ValueInput(type, column,
                    settings.with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, isKey ? "throw" : "saturate"), builder);
        }

        void put(JsonMembers members, int member) {
            input.put(members.bytes(), members.start(member), members.end(member));
        }

        /** For a message without the value. */
        void putAbsent() {
            if (defaultJson != null) {
                input.put(defaultJson, 0, defaultJson.length);
            } else if (field == null) {
                builder.appendDefault(); // the source has no such column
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
    /** How many schema changes came before the messages. */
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
