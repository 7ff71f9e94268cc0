package io.millrace.values.text;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A schema from a schema registry.
 *
 * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
 * @param references the texts of all schemas that it needs, directly or not, by the name that they are imported with. Each comes after
 *        those that it needs itself
 */
public record RegisteredSchema(String type, String text, Map<String, String> references) {
    public RegisteredSchema {
        references = Collections.unmodifiableMap(new LinkedHashMap<>(references));
    }
}
