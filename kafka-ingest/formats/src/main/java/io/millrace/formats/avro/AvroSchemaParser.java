package io.millrace.formats.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.formats.avro.AvroType.Kind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads the JSON of a writer schema. Ignores what does not change the meaning of the bytes. One use, one thread. */
final class AvroSchemaParser {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_TEXT_CHARS = 2 << 20;
    /** Kafka Connect need not state the digits of a decimal. */
    private static final int DEFAULT_PRECISION = 38;
    private static final int MAX_NAME_CHARS = 1024;
    private static final Map<String, Kind> PRIMITIVES = EnumSet.range(Kind.NULL, Kind.STRING)
            .stream()
            .collect(Collectors.toUnmodifiableMap(Kind::text, kind -> kind));

    private final Map<String, AvroType> named = new HashMap<>();

    private AvroSchemaParser() {}

    /** @param references schemas that define names for those after them, and for {@code text} */
    static AvroType parse(String text, Collection<String> references) {
        AvroSchemaParser parser = new AvroSchemaParser();
        references.forEach(parser::read);
        return parser.read(text);
    }

    private AvroType read(String text) {
        if (text.length() > MAX_TEXT_CHARS) {
            throw invalid("it has more than " + MAX_TEXT_CHARS + " characters");
        }
        try {
            return type(JSON.readTree(text), "");
        } catch (JsonProcessingException e) {
            throw invalid(e.getLocation() == null ? "it is nested too deeply, or has too long a name or number"
                    : "it is not JSON at character " + e.getLocation().getCharOffset());
        }
    }

    private AvroType type(JsonNode json, String namespace) {
        if (json.isTextual()) {
            return byName(name(json, "a type"), namespace);
        }
        if (json.isArray()) {
            AvroType union = new AvroType(Kind.UNION);
            json.forEach(branch -> union.inner.add(type(branch, namespace)));
            if (union.inner.stream().anyMatch(branch -> branch.kind == Kind.UNION)) {
                throw invalid("a union is a branch of a union");
            }
            return union;
        }
        String kind = name(json.path("type"), "a type");
        AvroType type = switch (kind) {
            case "record", "error" -> define(Kind.RECORD, json, namespace);
            case "enum" -> define(Kind.ENUM, json, namespace);
            case "fixed" -> define(Kind.FIXED, json, namespace);
            case "array" -> around(Kind.ARRAY, type(json.path("items"), namespace));
            case "map" -> around(Kind.MAP, type(json.path("values"), namespace));
            default -> byName(kind, namespace);
        };
        if (kind.equals(type.kind.text())) {
            type.logicalType = json.path("logicalType").asText();
            type.connectName = json.path("connect.name").asText();
            type.precision = json.path("precision")
                    .asInt(json.path("connect.parameters").path("connect.decimal.precision").asInt(DEFAULT_PRECISION));
            type.statesPrecision = json.path("connect.parameters").has("connect.decimal.precision")
                    || (json.has("precision") && !json.has("connect.parameters"));
            type.connectType = json.path("connect.type").asText();
            type.scale = json.path("scale").asInt(json.path("connect.parameters").path("scale").asInt());
        }
        return type;
    }

    private static AvroType around(Kind kind, AvroType element) {
        AvroType type = new AvroType(kind);
        type.inner.add(element);
        return type;
    }

    private AvroType byName(String name, String namespace) {
        Kind primitive = PRIMITIVES.get(name);
        if (primitive != null) {
            return new AvroType(primitive);
        }
        AvroType type = named.getOrDefault(fullName(name, namespace), named.get(name));
        if (type == null) {
            throw invalid("the type " + name + " is not defined");
        }
        return type;
    }

    private static String fullName(String name, String namespace) {
        return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    }

    private AvroType define(Kind kind, JsonNode json, String outer) {
        String full = fullName(name(json.path("name"), "a type"),
                json.hasNonNull("namespace") ? name(json.path("namespace"), "a namespace") : outer);
        int dot = full.lastIndexOf('.');
        AvroType type = new AvroType(kind);
        type.name = full.substring(dot + 1);
        named.put(full, type);
        if (kind == Kind.RECORD) {
            for (JsonNode field : list(json, "fields", full)) {
                type.names.add(name(field.path("name"), "a field of " + full));
                type.defaults.add(field.path("default"));
                type.inner.add(type(field.path("type"), full.substring(0, Math.max(0, dot))));
            }
            type.isEmpty = type.inner.stream().allMatch(field -> field.isEmpty);
        } else if (kind == Kind.ENUM) {
            list(json, "symbols", full).forEach(symbol -> type.names.add(name(symbol, "a symbol of " + full)));
        } else {
            JsonNode size = json.path("size");
            if (!size.isInt() || size.intValue() < 0) {
                throw invalid(full + " has no valid size");
            }
            type.sizeBytes = size.intValue();
            type.isEmpty = type.sizeBytes == 0;
        }
        if (new HashSet<>(type.names).size() < type.names.size()) {
            throw invalid(full + " has the same name twice");
        }
        return type;
    }

    private static JsonNode list(JsonNode json, String key, String owner) {
        if (!json.path(key).isArray()) {
            throw invalid(owner + " has no list of " + key);
        }
        return json.path(key);
    }

    private static String name(JsonNode json, String owner) {
        if (!json.isTextual() || json.asText().length() > MAX_NAME_CHARS) {
            throw invalid("the name of " + owner + " is missing or too long");
        }
        return json.asText();
    }

    static UserException invalid(String why) {
        return new UserException(ErrorCode.AVRO_EXCEPTION, "Cannot use the Avro schema: " + why);
    }
}
