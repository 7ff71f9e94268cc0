package io.millrace.sql.function.json;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.sql.json.JsonCursor;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** JSONMergePatch and JSONArrayLength. */
public final class JsonMergeFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("JSONMergePatch", takes(TEXT).orMore(), (a, c) -> merge(), Trait.ANY_CASE, Trait.PLAIN_RESULT);
        r.add("JSONArrayLength", List.of("JSON_ARRAY_LENGTH"), takes(TEXT), (a, c) -> {
            return new Resolved(new NullableType(NumberType.UINT64), (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                JsonCursor cursor = new JsonCursor();
                long[] out = new long[n];
                byte[] nulls = new byte[n];
                for (int row = 0; row < n; row++) {
                    boolean array = cursor.open(in.bytes(), in.start(row), in.end(row)) && cursor.kind() == '[';
                    nulls[row] = (byte) (array ? 0 : 1);
                    out[row] = array ? cursor.count() : 0;
                }
                return ColumnShapes.withMask(ColumnShapes.ofLongs(NumberType.UINT64, out, n), nulls);
            });
        }, Trait.ANY_CASE, Trait.PLAIN_RESULT);
    }

    private static Resolved merge() {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput[] in = Stream.of(columns).map(StringInput::of).toArray(StringInput[]::new);
            return Kernels.strings(n, (row, out) -> {
                Map<String, Object> merged = new LinkedHashMap<>();
                for (StringInput text : in) {
                    merge(merged, object(text, row));
                }
                write(merged, out);
            });
        });
    }

    private static Map<String, Object> object(StringInput in, int row) {
        JsonCursor cursor = new JsonCursor();
        if (!cursor.open(in.bytes(), in.start(row), in.end(row))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Wrong JSON string to merge: Invalid value: " + in.string(row));
        }
        if (cursor.kind() != '{') {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Wrong JSON string to merge. Expected JSON object, got " + in.string(row));
        }
        return members(cursor);
    }

    /** Objects as maps, everything else as its text. */
    private static Map<String, Object> members(JsonCursor cursor) {
        Map<String, Object> members = new LinkedHashMap<>();
        cursor.forEach((nameFrom, nameEnd, start, stop) -> {
            ByteSink name = new ByteSink(64);
            cursor.unescape(nameFrom, nameEnd, name);
            JsonCursor value = new JsonCursor();
            value.open(cursor.bytes(), start, stop);
            members.put(name.copyString(),
                    value.kind() == '{' ? members(value) : text(value));
        });
        return members;
    }

    private static String text(JsonCursor value) {
        ByteSink out = new ByteSink(64);
        switch (value.kind()) {
            case '[' -> {
                out.put('[');
                value.forEach((nameFrom, nameEnd, start, stop) -> {
                    JsonCursor element = new JsonCursor();
                    element.open(value.bytes(), start, stop);
                    if (out.length() > 1) {
                        out.put(',');
                    }
                    if (element.kind() == '{') {
                        write(members(element), out);
                    } else {
                        out.put(text(element));
                    }
                });
                out.put(']');
            }
            case '"' -> {
                ByteSink characters = new ByteSink(64);
                value.string(characters);
                return quoted(characters.copyString());
            }
            default -> {
                value.minified(out);
                String written = out.copyString();
                return written.matches("-?\\d+") || !written.matches("[-\\d].*") ? written : number(written);
            }
        }
        return out.copyString();
    }

    private static String quoted(String text) {
        byte[] bytes = ByteText.encode(text);
        ByteSink out = new ByteSink(bytes.length + 2);
        TextEscapes.json(bytes, 0, bytes.length, false, false, out);
        return out.copyString();
    }

    /** A number with a point or an exponent stays one that shows it is a float. */
    private static String number(String written) {
        Column value = ColumnShapes.ofDoubles(NumberType.FLOAT64, new double[] {Double.parseDouble(written)}, 1);
        ByteSink out = new ByteSink(32);
        new ValueText(NumberType.FLOAT64, FormatSettings.defaults(ZoneOffset.UTC)).writeJson(value, 0, out);
        String text = out.copyString();
        return text.matches("-?\\d+") ? text + ".0" : text;
    }

    @SuppressWarnings("unchecked") // a Map here is always one that members() made
    private static void merge(Map<String, Object> into, Map<String, Object> patch) {
        patch.forEach((name, value) -> {
            if (value instanceof Map<?, ?> members && into.get(name) instanceof Map<?, ?> before) {
                merge((Map<String, Object>) before, (Map<String, Object>) members);
            } else {
                into.put(name, value);
            }
        });
    }

    private static void write(Map<?, ?> members, ByteSink out) {
        out.put('{');
        boolean first = true;
        for (Map.Entry<?, ?> member : members.entrySet()) {
            out.put((first ? "" : ",") + quoted(String.valueOf(member.getKey())) + ":");
            first = false;
            if (member.getValue() instanceof Map<?, ?> inner) {
                write(inner, out);
            } else {
                out.put(String.valueOf(member.getValue()));
            }
        }
        out.put('}');
    }
}
