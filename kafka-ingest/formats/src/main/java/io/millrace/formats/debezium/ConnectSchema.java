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

/**
 * Kafka Connect's schema of a message's key or value, which is a struct with named fields. Immutable. Instances are compared by identity.
 */
final class ConnectSchema {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * One field of a struct in Kafka Connect's schema.
     *
     * @param defaultJson the field's default, as JSON in the form in which a message would have the value; empty if the field has no
     *     default
     * @param isMasked whether the connector masks, hashes or cuts the values
     */
    record Member(String name, ConnectType type, boolean isOptional, String defaultJson, boolean isMasked) {}

    private final String name;
    private final List<Member> members = new ArrayList<>();
    private final @Nullable ConnectSchema row;

    ConnectSchema(JsonNode struct) {
        name = struct.path("name").asText();
        JsonNode image = null;
        for (JsonNode field : struct.path("fields")) {
            String fieldName = field.path("field").asText();
            members.add(new Member(fieldName, ConnectType.declaredBy(field), field.path("optional").asBoolean(),
                    field.hasNonNull("default") ? field.get("default").toString() : "",
                    field.path("parameters").has("masked") || field.path("parameters").has("truncateLength")));
            if (fieldName.matches("before|after") && field.has("fields")) {
                image = field;
            }
        }
        row = image == null ? null : new ConnectSchema(image);
    }

    /**
     * Parses the schema that Connect's JSON converter writes beside a payload.
     *
     * @throws UserException INCORRECT_DATA (117) if the text is not JSON
     */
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

    /**
     * Returns the schema of the source's row, which the fields {@code before} and {@code after} of Debezium's change event have. The result
     * is null if this schema has no such field, as that of a key or a plain row.
     */
    @Nullable
    ConnectSchema row() {
        return row;
    }
}
