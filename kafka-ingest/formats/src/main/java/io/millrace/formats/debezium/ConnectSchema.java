package io.millrace.formats.debezium;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The schema of a key or a value: of a struct, with its fields. Immutable, and compared by identity. */
final class ConnectSchema {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param defaultJson as a message would have the value; empty if there is no default */
    record Member(String name, ConnectType type, boolean isOptional, String defaultJson) {}

    private final String name;
    private final List<Member> members = new ArrayList<>();
    private final @Nullable ConnectSchema row;

    ConnectSchema(JsonNode struct) {
        name = struct.path("name").asText();
        JsonNode image = null;
        for (JsonNode field : struct.path("fields")) {
            String fieldName = field.path("field").asText();
            members.add(new Member(fieldName, ConnectType.declaredBy(field), field.path("optional").asBoolean(),
                    field.hasNonNull("default") ? field.get("default").toString() : ""));
            if (fieldName.matches("before|after") && field.has("fields")) {
                image = field;
            }
        }
        row = image == null ? null : new ConnectSchema(image);
    }

    /** @throws UserException INCORRECT_DATA (117) */
    static ConnectSchema parse(String json) {
        try {
            return new ConnectSchema(JSON.readTree(json));
        } catch (JsonProcessingException e) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "Cannot read the schema of the message: " + e.getOriginalMessage(), e);
        }
    }

    String name() {
        return name;
    }

    List<Member> members() {
        return Collections.unmodifiableList(members);
    }

    /** That of {@code before} and {@code after}, if this is an envelope's. */
    @Nullable
    ConnectSchema row() {
        return row;
    }
}
