package io.millrace.formats.protobuf.schema;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The types of a file and of all its imports, by full name. Owned by one thread. */
final class ProtoNames {
    private final Map<String, ProtoMessage> messages = new LinkedHashMap<>();
    private final Map<String, Map<String, Integer>> enums = new HashMap<>();

    static String join(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }

    ProtoMessage addMessage(String fullName, ProtoToken place) {
        requireNew(fullName, place);
        ProtoMessage message = new ProtoMessage(fullName);
        messages.put(fullName, message);
        return message;
    }

    void addEnum(String fullName, Map<String, Integer> values, ProtoToken place) {
        requireNew(fullName, place);
        enums.put(fullName, Collections.unmodifiableMap(values));
    }

    private void requireNew(String fullName, ProtoToken place) {
        if (has(fullName)) {
            throw place.error(fullName + " is already defined");
        }
    }

    private boolean has(String fullName) {
        return messages.containsKey(fullName) || enums.containsKey(fullName);
    }

    @Nullable
    ProtoMessage message(String fullName) {
        return messages.get(fullName);
    }

    /** Gives each field its type and default. */
    void link() {
        for (ProtoMessage message : messages.values()) {
            Set<Integer> numbers = new HashSet<>();
            Set<String> names = new HashSet<>();
            for (ProtoField field : message.fields) {
                if (!numbers.add(field.number) || !names.add(field.name)) {
                    throw field.place.error(message.fullName() + " already has a field with the name " + field.name
                            + " or the number " + field.number);
                }
                if (field.kind.isMessage() && field.message == null) {
                    String type = resolve(field);
                    field.message = messages.get(type);
                    field.enumValues = enums.getOrDefault(type, Map.of());
                    field.kind = field.message == null ? ProtoKind.ENUM
                            : field.isDelimited ? ProtoKind.GROUP : ProtoKind.MESSAGE;
                }
                field.resolveDefault();
            }
        }
    }

    /** Searches from the innermost scope outwards. */
    private String resolve(ProtoField field) {
        boolean isAbsolute = field.typeName.startsWith(".");
        String name = field.typeName.substring(isAbsolute ? 1 : 0);
        String scope = isAbsolute ? "" : field.owner.fullName();
        while (!has(join(scope, name))) {
            if (scope.isEmpty()) {
                throw field.place.error("The type " + field.typeName + " is not defined");
            }
            scope = scope.substring(0, Math.max(0, scope.lastIndexOf('.')));
        }
        return join(scope, name);
    }
}
