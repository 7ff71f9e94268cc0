package io.millrace.formats.debezium;

import io.millrace.formats.avro.ConnectAvro;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.SchemaId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses either the keys or the values of messages, in any form that Kafka Connect writes: plain JSON, JSON with a schema beside its
 * payload, or Avro (step 1 in {@code package-info}). Malformed input causes a {@link ParseFailure}. It belongs to one thread.
 */
final class ConnectReader {
    private static final int KEPT_SCHEMAS = 64;
    private static final Set<String> WRAPPER = Set.of("schema", "payload");

    private record Registered(ConnectAvro avro, ConnectSchema schema) {}

    private final JsonMembers members;
    private final FormatSettings settings;
    private final Map<String, ConnectSchema> byText = new HashMap<>();
    private final Map<SchemaId, Registered> byId = new HashMap<>();
    private final ByteSink json = new ByteSink(256);
    /**
     * The bytes of the last message with a schema, from its start up to its payload. A message that begins with the same bytes has the
     * schema {@link #schemaInHead}, so that schema need not be parsed again.
     */
    private byte[] head = new byte[0];
    private @Nullable ConnectSchema schemaInHead;
    private @Nullable ConnectSchema schema;

    ConnectReader(JsonMembers members, FormatSettings settings) {
        this.members = members;
        this.settings = settings;
    }

    JsonMembers members() {
        return members;
    }

    /** Returns the schema of the key or value that was read last, or null if it came without one. */
    @Nullable
    ConnectSchema schema() {
        return schema;
    }

    /**
     * Parses a JSON key or value, with or without a schema beside its payload. Afterwards {@link #members} has the payload's fields.
     *
     * @return false if there are no bytes or the payload is null, so that there are no fields
     */
    boolean readJson(byte[] b, int from, int end) {
        schema = null;
        if (head.length > 0 && JsonMembers.startsWith(b, from, end, head)) {
            schema = schemaInHead;
            int after = readPayload(b, from + head.length, end);
            requireEnd(b, JsonScan.expect('}', b, JsonScan.skipSpace(b, after, end), end), end);
            return b[from + head.length] == '{';
        }
        int start = JsonScan.skipSpace(b, from, end);
        if (start == end) {
            return false;
        }
        requireEnd(b, readPayload(b, start, end), end);
        return b[start] == '{' && (!isWrapper() || unwrap(b, from, end));
    }

    private int readPayload(byte[] b, int p, int end) {
        return p < end && b[p] == 'n' ? JsonScan.expectWord("null", b, p, end) : members.read(b, p, end);
    }

    private static void requireEnd(byte[] b, int p, int end) {
        if (JsonScan.skipSpace(b, p, end) < end) {
            throw ParseFailure.expected("the end of the message", b, p, end);
        }
    }

    private boolean isWrapper() {
        List<String> names = members.names();
        return names.size() == 2 && WRAPPER.containsAll(names) && !names.getFirst().equals(names.getLast())
                && (members.kind(0) == JsonKind.OBJECT || members.kind(0) == JsonKind.NULL)
                && (members.kind(1) == JsonKind.OBJECT || members.kind(1) == JsonKind.NULL);
    }

    private boolean unwrap(byte[] b, int from, int end) {
        int payload = members.names().indexOf("payload");
        if (members.kind(1 - payload) == JsonKind.OBJECT) {
            ConnectSchema declared = bounded(byText).computeIfAbsent(members.json(1 - payload), ConnectSchema::parse);
            schema = declared.members().isEmpty() ? null : declared;
        }
        int start = members.start(payload);
        if (payload == 1) {
            head = Arrays.copyOfRange(b, from, start);
            schemaInHead = schema;
        }
        var _ = readPayload(b, start, end);
        return b[start] == '{';
    }

    private static <K, V> Map<K, V> bounded(Map<K, V> schemas) {
        if (schemas.size() > KEPT_SCHEMAS) {
            schemas.clear();
        }
        return schemas;
    }

    static boolean startsWithSchemaId(byte[] b, int from, int end) {
        return from < end && SchemaId.sizeBytes(b[from]) > 0;
    }

    /**
     * Decodes an Avro key or value with its schema from the registry. Afterwards {@link #members} has its fields, as JSON.
     *
     * @param idInHeader the schema's id from a header of the message; null if the bytes begin with the id
     * @return false if the payload is null, so that there are no fields
     */
    boolean readAvro(String topic, byte @Nullable [] idInHeader, byte[] b, int from, int end) {
        byte[] withId = idInHeader == null ? b : idInHeader;
        int idAt = idInHeader == null ? from : 0;
        int idBytes = SchemaId.sizeBytes(withId[idAt]);
        if (idBytes == 0 || idBytes > (idInHeader == null ? end - from : idInHeader.length)) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "The id of the Avro schema is incomplete", from);
        }
        Registered registered = registered(SchemaId.read(withId, idAt, topic));
        schema = registered.schema();
        json.clear();
        registered.avro().writeJson(b, idInHeader == null ? from + idBytes : from, end, json);
        var _ = readPayload(json.array(), 0, json.length());
        return json.array()[0] == '{';
    }

    ConnectSchema schemaOf(SchemaId id) {
        return registered(id).schema();
    }

    private Registered registered(SchemaId id) {
        return bounded(byId).computeIfAbsent(id, _ -> {
            ConnectAvro avro = new ConnectAvro(registry().fetch(id));
            return new Registered(avro, new ConnectSchema(avro.connectSchema()));
        });
    }

    /**
     * Returns the schema registry that the table's settings name. A missing or wrong setting is reported as an unavailable decoder, so that
     * the table waits for the fix instead of turning every message into a dead letter.
     */
    private ExternalSchemas.Registry registry() {
        try {
            return settings.schemas().registry(settings);
        } catch (UserException e) {
            throw DecoderUnavailableException.misconfigured(e);
        }
    }
}
