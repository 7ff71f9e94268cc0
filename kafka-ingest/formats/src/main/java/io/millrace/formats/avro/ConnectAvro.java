package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.RegisteredSchema;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** An Avro schema and its messages, as Kafka Connect's JSON converter would have written them. Owned by one thread. */
public final class ConnectAvro {
    /** A few bytes of Avro can stand for any amount of text. */
    private static final int MAX_JSON_BYTES = 256 << 20;
    /** An envelope, its row, a struct in there, and arrays around. A schema may contain itself. */
    private static final int SCHEMA_DEPTH = 3;

    private final AvroType type;
    private final AvroCursor in = new AvroCursor();

    /** @throws UserException the schema is no valid Avro */
    public ConnectAvro(RegisteredSchema schema) {
        if (!schema.type().equals("AVRO")) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The schema is " + schema.type() + ", not Avro");
        }
        this.type = AvroSchemaParser.parse(schema.text(), schema.references().values());
    }

    /** @throws ParseFailure the bytes are no value of the schema */
    public void writeJson(byte[] b, int from, int end, ByteSink out) {
        in.open(b, from, end);
        if (!new AvroJson(in, out, MAX_JSON_BYTES, true).write(type)) {
            throw in.damaged("the value is larger than " + MAX_JSON_BYTES + " bytes");
        }
        if (in.remaining() > 0) {
            throw in.damaged(in.remaining() + " bytes are left after the value");
        }
    }

    public JsonNode connectSchema() {
        return schemaOf(type, SCHEMA_DEPTH);
    }

    private static AvroType withoutNull(AvroType type) {
        return type.kind != AvroType.Kind.UNION || !type.isOptional() ? type
                : type.inner.stream().filter(branch -> branch.kind != AvroType.Kind.NULL).findFirst().orElse(type);
    }

    private static ObjectNode schemaOf(AvroType written, int recordsLeft) {
        AvroType type = withoutNull(written);
        ObjectNode schema = JsonNodeFactory.instance.objectNode()
                .put("type", typeName(type))
                .put("optional", written.kind == AvroType.Kind.UNION)
                .put("name", nameOf(type));
        schema.putObject("parameters")
                .put("scale", type.scale)
                .put("connect.decimal.precision", type.statesPrecision ? type.precision : 0);
        if (type.kind == AvroType.Kind.ARRAY) {
            schema.set("items", schemaOf(type.element(), Math.min(1, recordsLeft)));
        } else if (type.kind == AvroType.Kind.RECORD && recordsLeft > 1) {
            ArrayNode fields = schema.putArray("fields");
            for (int i = 0; i < type.inner.size(); i++) {
                String name = type.names.get(i);
                AvroType field = type.inner.get(i);
                fields.add(schemaOf(field, name.matches("before|after") ? recordsLeft - 1 : 1).put("field", name)
                        .set("default", defaultOf(withoutNull(field), type.defaults.get(i))));
            }
        }
        return schema;
    }

    private static String typeName(AvroType type) {
        return switch (type.kind) {
            case INT -> type.connectType.isEmpty() ? "int32" : type.connectType;
            case LONG -> "int64";
            case FIXED -> "bytes";
            case RECORD -> "struct";
            case NULL, BOOLEAN, FLOAT, DOUBLE, BYTES, STRING, ENUM, ARRAY, MAP, UNION -> type.kind.text();
        };
    }

    private static String nameOf(AvroType type) {
        if (!type.connectName.isEmpty()) {
            return type.connectName;
        }
        return type.kind == AvroType.Kind.RECORD
                ? (type.name.equals("VariableScaleDecimal") ? "io.debezium.data." : "") + type.name
                : ConnectNames.nameOf(type.logicalType);
    }

    /** Avro writes the bytes of a default as the characters of a text. */
    private static JsonNode defaultOf(AvroType type, JsonNode value) {
        if (type.kind == AvroType.Kind.RECORD && value.isObject()) {
            ObjectNode members = JsonNodeFactory.instance.objectNode();
            for (int i = 0; i < type.inner.size(); i++) {
                members.set(type.names.get(i),
                        defaultOf(withoutNull(type.inner.get(i)), value.path(type.names.get(i))));
            }
            return members;
        }
        return type.kind == AvroType.Kind.BYTES && value.isTextual()
                ? new TextNode(Base64.getEncoder().encodeToString(value.asText().getBytes(StandardCharsets.ISO_8859_1)))
                : value.isMissingNode() ? NullNode.instance : value;
    }
}
