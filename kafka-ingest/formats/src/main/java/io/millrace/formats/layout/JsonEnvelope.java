package io.millrace.formats.layout;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads what surrounds the data in a JSON document: {@code "meta"} before them, statistics behind. Owned by one thread. */
public final class JsonEnvelope {
    private final JsonText json;
    private final int maxDepth;

    /** A column that the document declares. */
    public record Declared(String name, String type) {
        private DataType parseType(int p) {
            try {
                return DataTypes.parse(type);
            } catch (UserException e) {
                throw new ParseFailure(e.code(), e.getMessage() + ": (in the type of column " + name + ")", p)
                        .inHeader();
            }
        }
    }

    public JsonEnvelope(FormatSettings settings) {
        this.json = new ReadContext(settings).json;
        this.maxDepth = settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH) + 1;
    }

    /** Expects a character, and skips the white space around it. */
    public static int token(char c, byte[] b, int p, int end) {
        return JsonScan.skipSpace(b, JsonScan.expect(c, b, JsonScan.skipSpace(b, p, end), end), end);
    }

    /** Expects the end of the input, with an optional semicolon. */
    public static int expectEnd(byte[] b, int p, int end) {
        int q = JsonScan.skipSpace(b, p, end);
        q = q < end && b[q] == ';' ? JsonScan.skipSpace(b, q + 1, end) : q;
        if (q < end) {
            throw ParseFailure.expected("eof", b, q, end);
        }
        return q;
    }

    /** Reads a key and its colon; the key is then {@link #text}. */
    public int key(byte[] b, int p, int end) {
        return token(':', b, json.read(b, p, end), end);
    }

    public String text() {
        return new String(json.source, json.from, json.length, StandardCharsets.UTF_8);
    }

    public int skipValue(byte[] b, int p, int end) {
        return JsonScan.skipSpace(b, JsonScan.skipValue(b, p, end, "", maxDepth), end);
    }

    /** Reads up to the value of {@code "data"}. */
    public int open(byte[] b, int p, int end, List<Declared> columns) {
        int q = token('[', b, token(':', b, JsonScan.expectWord("\"meta\"", b, token('{', b, p, end), end), end), end);
        while (q < end && b[q] != ']') {
            q = column(b, columns.isEmpty() ? q : token(',', b, q, end), end, columns);
        }
        q = token(']', b, q, end);
        while (q >= end || b[q] != '}') {
            q = key(b, token(',', b, q, end), end);
            if (text().equals("data")) {
                return q;
            }
            q = skipValue(b, q, end);
        }
        throw new ParseFailure(ErrorCode.INCORRECT_DATA, "The document has no field \"data\"", q);
    }

    private int column(byte[] b, int p, int end, List<Declared> columns) {
        Map<String, String> members = new HashMap<>();
        int q = p;
        for (int i = 0; i < 2; i++) {
            q = key(b, token(i == 0 ? '{' : ',', b, q, end), end);
            String key = text();
            q = json.read(b, q, end);
            members.put(key, text());
        }
        String name = members.get("name");
        String type = members.get("type");
        if (name == null || type == null) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "A column in \"meta\" needs a name and a type, but has " + members.keySet(), q);
        }
        columns.add(new Declared(name, type));
        return token('}', b, q, end);
    }

    /** Reads all that follows the data. */
    public int close(byte[] b, int p, int end) {
        int q = JsonScan.skipSpace(b, p, end);
        while (q < end && b[q] != '}') {
            q = skipValue(b, key(b, token(',', b, q, end), end), end);
        }
        return expectEnd(b, token('}', b, q, end), end);
    }

    public static void checkTypes(List<Declared> columns, Schema schema, FormatSettings settings, int p) {
        if (!settings.isOn(FormatSetting.INPUT_FORMAT_JSON_VALIDATE_TYPES_FROM_METADATA)) {
            return;
        }
        for (Declared column : columns) {
            int index = schema.indexOf(column.name());
            if (index < 0) {
                continue;
            }
            String wanted = schema.field(index).declaredType().text();
            if (!wanted.equals(column.type())
                    && !withoutZones(wanted).equals(withoutZones(column.parseType(p).text()))) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                        "Type of '" + column.name() + "' must be " + wanted + ", not " + column.type()
                                + ". input_format_json_validate_types_from_metadata = 0 turns this check off",
                        p).inHeader();
            }
        }
    }

    private static String withoutZones(String type) {
        return type.replaceAll("\\('[^']*'\\)|, '[^']*'(?=\\))", "");
    }

    /** Adds the place to a failure in the document that begins at {@code start}. */
    public static ParseFailure placed(ParseFailure e, int start) {
        return e.with("(at byte " + (e.position() - start) + " of the document)");
    }
}
