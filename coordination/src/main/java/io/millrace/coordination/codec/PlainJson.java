package io.millrace.coordination.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.millrace.coordination.failure.CorruptionException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * JSON limited to what values need: no null, no fractions. Objects are maps, arrays lists, numbers longs. It uses Jackson's streams only,
 * because an ObjectMapper would slow down the start of a node.
 */
final class PlainJson {
    private static final JsonFactory JSON = new JsonFactoryBuilder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();
    /**
     * The stored text has backspace, form feed and DEL as numbers, unlike Jackson's. So it has a lone surrogate, which would not survive
     * UTF-8. An escaped backslash is matched so that a letter after it is not taken for an escape.
     */
    private static final Pattern RESPELLED = Pattern.compile("\\\\[\\\\bf]|[\\x7f\\p{Cs}]");

    private PlainJson() {}

    static String write(Map<String, Object> object) {
        StringWriter text = new StringWriter(256);
        try (JsonGenerator out = JSON.createGenerator(text)) {
            write(out, object);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String json = text.toString();
        return isSpelledAlike(json) ? json : RESPELLED.matcher(json).replaceAll(found -> switch (found.group()) {
            case "\\\\" -> "$0";
            case "\\b" -> "\\\\u0008";
            case "\\f" -> "\\\\u000c";
            default -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0));
        });
    }

    /** Much faster than the pattern, which then changes nothing. */
    private static boolean isSpelledAlike(String json) {
        for (int i = 0; i < json.length(); i++) {
            if (json.charAt(i) >= 0x7f) {
                return false;
            }
        }
        return !json.contains("\\b") && !json.contains("\\f");
    }

    private static void write(JsonGenerator out, @Nullable Object value) throws IOException {
        switch (value) {
            case String s -> out.writeString(s);
            case Long n -> out.writeNumber(n);
            case Boolean b -> out.writeBoolean(b);
            case List<?> list -> {
                out.writeStartArray();
                for (Object each : list) {
                    write(out, each);
                }
                out.writeEndArray();
            }
            case Map<?, ?> map -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> each : map.entrySet()) {
                    out.writeFieldName((String) each.getKey());
                    write(out, each.getValue());
                }
                out.writeEndObject();
            }
            case null, default -> throw new IllegalArgumentException("no JSON form for " + value);
        }
    }

    static Object readValue(String text) {
        return Objects.requireNonNull(readObject("{\"value\":" + text + "}").get("value"));
    }

    static Map<String, Object> readObject(String text) {
        try (JsonParser in = JSON.createParser(text)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw bad(in, "an object");
            }
            Map<String, Object> object = object(in);
            if (in.nextToken() != null) {
                throw bad(in, "nothing more");
            }
            return object;
        } catch (JsonProcessingException e) {
            throw new CorruptionException("expected JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Object> object(JsonParser in) throws IOException {
        Map<String, Object> object = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            if (object.put(name, value(in)) != null) {
                throw bad(in, "each name once, not '" + name + "' again");
            }
        }
        return object;
    }

    private static Object value(JsonParser in) throws IOException {
        return switch (in.currentToken()) {
            case VALUE_STRING -> in.getText();
            case VALUE_NUMBER_INT -> in.getLongValue();
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case START_OBJECT -> object(in);
            case START_ARRAY -> {
                List<Object> list = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(in));
                }
                yield list;
            }
            default -> throw bad(in, "no null and no fraction");
        };
    }

    private static CorruptionException bad(JsonParser in, String expected) {
        return new CorruptionException(
                "expected " + expected + " at character " + in.currentLocation().getCharOffset());
    }
}
