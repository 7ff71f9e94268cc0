package io.millrace.database.table.newfield;

import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The unknown fields that the consumers of this node have met since it started, for each Kafka table. Bounded; any thread. */
final class NewFieldRegistry {
    private final Map<UUID, Map<String, UnknownField>> tables = new HashMap<>();

    /** Counts the unknown fields of a committed block. */
    synchronized void count(UUID table, List<UnknownField> fields) {
        fields.forEach(field -> add(table, field, UnknownFields.MAX_NAMES));
    }

    /** Records the fields that a block waits for. They are listed even if the registry is full. */
    synchronized void announce(UUID table, List<UnknownField> fields) {
        fields.forEach(field -> add(table, field.uncounted(), 2 * UnknownFields.MAX_NAMES));
    }

    private void add(UUID table, UnknownField field, int maxNames) {
        Map<String, UnknownField> known = tables.computeIfAbsent(table, _ -> new LinkedHashMap<>());
        UnknownField listed = known.size() < maxNames || known.containsKey(field.name()) ? field
                : new UnknownField(UnknownField.OTHERS, field.messages(), field.first(), "", "");
        known.merge(listed.name(), listed, UnknownField::plus);
    }

    /** In the order in which they came. */
    synchronized List<UnknownField> of(UUID table) {
        return List.copyOf(tables.getOrDefault(table, Map.of()).values());
    }

    synchronized void retain(Set<UUID> existing) {
        tables.keySet().retainAll(existing);
    }
}
