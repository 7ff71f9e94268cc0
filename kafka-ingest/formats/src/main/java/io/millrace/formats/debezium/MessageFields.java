package io.millrace.formats.debezium;

import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a message's row and key, with the index at which each stands. An instance can be reused for later messages as long as
 * {@link #isOf} is true for them.
 *
 * @param fields the source's columns; empty for a delete without a schema, which reliably tells only its key
 * @param isDeclared whether the row has a schema
 */
record MessageFields(List<MessageField> fields, List<MessageField> key, boolean isDeclared, boolean isFlat,
        Origin origin) {
    /**
     * The prefix of the fields that Debezium's transform ExtractNewRecordState adds to a flat row, such as {@code __deleted}. They are no
     * columns of the source.
     */
    private static final String ADDED = "__";

    /**
     * One field of a message's row or key.
     *
     * @param declared the field's declaration in the schema; null if there is none
     * @param member the field's index among the JSON members of the row, or of the key if {@code isInKey}; {@link JsonMembers#ABSENT} if
     *     only the schema has the field
     */
    record MessageField(String name, ConnectSchema.@Nullable Member declared, int member, boolean isInKey) {
        /**
         * Returns the JSON object that holds this field's value in the reader's current message: the key or the row. The result is null if
         * the message does not have the field.
         */
        @Nullable
        JsonMembers holder(ChangeReader message) {
            return member == JsonMembers.ABSENT ? null : isInKey ? message.key() : message.row();
        }
    }

    /**
     * The schemas and the lists of names from which a {@link MessageFields} was built. The components are compared by identity. That is
     * fast, and it is enough because the readers return other instances whenever the content changes.
     */
    record Origin(@Nullable ConnectSchema rowSchema, @Nullable ConnectSchema keySchema, List<String> rowNames,
            List<String> keyNames) {}

    static MessageFields of(ChangeReader message) {
        boolean hasColumns = message.rowSchema() != null || message.operation() != ChangeReader.Operation.DELETE;
        return of(new Origin(message.rowSchema(), message.keySchema(), namesOf(message.row()), namesOf(message.key())),
                message.isFlat(), hasColumns);
    }

    /**
     * Lists the fields that schemas and names describe. A field of the key that the row lacks becomes a column too.
     *
     * @param hasColumns false if the row's names may be incomplete, as in a delete without a schema; then the result has no {@code fields}
     */
    static MessageFields of(Origin origin, boolean isFlat, boolean hasColumns) {
        List<MessageField> row = listed(origin.rowSchema(), origin.rowNames(), false).stream()
                .filter(field -> !isFlat || !field.name().startsWith(ADDED))
                .toList();
        List<MessageField> key = listed(origin.keySchema(), origin.keyNames(), true).stream()
                .filter(field -> field.member() != JsonMembers.ABSENT)
                .toList();
        // A transform of Kafka Connect may have removed the key's fields from the row, so those are taken from the key.
        List<MessageField> all = Stream.concat(
                key.stream().filter(field -> row.stream().noneMatch(other -> other.name().equals(field.name()))),
                row.stream()).toList();
        return new MessageFields(hasColumns ? all : List.of(), key, origin.rowSchema() != null, isFlat, origin);
    }

    private static List<MessageField> listed(@Nullable ConnectSchema schema, List<String> names, boolean isInKey) {
        Map<String, ConnectSchema.@Nullable Member> declared = new LinkedHashMap<>();
        if (schema != null) {
            schema.members().forEach(member -> declared.put(member.name(), member));
        }
        Map<String, Integer> positions = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            positions.put(names.get(i), i);
            declared.putIfAbsent(names.get(i), null);
        }
        List<MessageField> fields = new ArrayList<>();
        declared.forEach((name, member) -> fields
                .add(new MessageField(name, member, positions.getOrDefault(name, JsonMembers.ABSENT), isInKey)));
        return fields;
    }

    private static List<String> namesOf(@Nullable JsonMembers members) {
        return members == null ? List.of() : members.names();
    }

    @SuppressWarnings("ReferenceEquality") // the components of an Origin are meant to be compared by identity
    boolean isOf(ChangeReader message) {
        return origin.rowSchema() == message.rowSchema() && origin.keySchema() == message.keySchema()
                && origin.rowNames() == namesOf(message.row()) && origin.keyNames() == namesOf(message.key())
                && isFlat == message.isFlat();
    }

    /**
     * Returns all fields that the message has. Unlike {@link #fields}, this includes the fields of a delete without a schema, whose row may
     * be incomplete.
     */
    List<MessageField> present() {
        return fields.isEmpty() ? of(origin, isFlat, true).fields() : fields;
    }

    List<String> keyNames() {
        return key.stream().map(MessageField::name).toList();
    }

    /**
     * Returns the layout of the source table that these fields describe.
     *
     * @param guess gives the type of a field that no schema declares
     */
    SourceLayout layout(Function<MessageField, DataType> guess) {
        return new SourceLayout(fields.stream().map(field -> {
            ConnectSchema.Member declared = field.declared();
            DataType type = declared == null ? guess.apply(field) : declared.type().columnType();
            return new SourceLayout.SourceColumn(field.name(),
                    (declared == null || declared.isOptional() ? TypeTraits.asNullable(type) : type).text());
        }).toList(), keyNames(), isDeclared, isFlat);
    }
}
