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
 * The fields that a run of like messages has, and where they stand. It stays valid while {@link #isOf} holds.
 *
 * @param fields empty for a delete that tells only its key
 */
record MessageFields(List<MessageField> fields, List<MessageField> key, boolean isDeclared, boolean isFlat,
        Origin origin) {
    /** ExtractNewRecordState adds its own fields with this prefix. */
    private static final String ADDED = "__";

    /**
     * @param declared null without a schema
     * @param member   its index in the row, or in the key if {@code isInKey}
     */
    record MessageField(String name, ConnectSchema.@Nullable Member declared, int member, boolean isInKey) {
        /** Where the value of the present message is. */
        @Nullable
        JsonMembers holder(ChangeReader message) {
            return member == JsonMembers.ABSENT ? null : isInKey ? message.key() : message.row();
        }
    }

    /** What they were made of. Compared by identity, which is fast, and changes with the content. */
    record Origin(@Nullable ConnectSchema rowSchema, @Nullable ConnectSchema keySchema, List<String> rowNames,
            List<String> keyNames) {}

    static MessageFields of(ChangeReader message) {
        boolean hasColumns = message.rowSchema() != null || message.operation() != ChangeReader.Operation.DELETE;
        return of(new Origin(message.rowSchema(), message.keySchema(), namesOf(message.row()), namesOf(message.key())),
                message.isFlat(), hasColumns);
    }

    /** @param hasColumns false if the row's names may be incomplete */
    static MessageFields of(Origin origin, boolean isFlat, boolean hasColumns) {
        List<MessageField> row = listed(origin.rowSchema(), origin.rowNames(), false).stream()
                .filter(field -> !isFlat || !field.name().startsWith(ADDED))
                .toList();
        List<MessageField> key = listed(origin.keySchema(), origin.keyNames(), true).stream()
                .filter(field -> field.member() != JsonMembers.ABSENT)
                .toList();
        // A transform may have taken the key out of the row.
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

    @SuppressWarnings("ReferenceEquality") // see Origin
    boolean isOf(ChangeReader message) {
        return origin.rowSchema() == message.rowSchema() && origin.keySchema() == message.keySchema()
                && origin.rowNames() == namesOf(message.row()) && origin.keyNames() == namesOf(message.key())
                && isFlat == message.isFlat();
    }

    /** Also those of a delete's row that may be incomplete. */
    List<MessageField> present() {
        return fields.isEmpty() ? of(origin, isFlat, true).fields() : fields;
    }

    List<String> keyNames() {
        return key.stream().map(MessageField::name).toList();
    }

    /** @param guess the type of a field without a declaration */
    SourceLayout layout(Function<MessageField, DataType> guess) {
        return new SourceLayout(fields.stream().map(field -> {
            ConnectSchema.Member declared = field.declared();
            DataType type = declared == null ? guess.apply(field) : declared.type().columnType();
            return new SourceLayout.SourceColumn(field.name(),
                    (declared == null || declared.isOptional() ? TypeTraits.asNullable(type) : type).text());
        }).toList(), keyNames(), isDeclared, isFlat);
    }
}
