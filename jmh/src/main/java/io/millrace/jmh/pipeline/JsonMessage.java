package io.millrace.jmh.pipeline;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** A JSON object that is written as different producers would write it. Owned by one thread. */
final class JsonMessage {
    /** The value that is written as {@code null}. */
    static final Object NULL = new Object();

    private final List<Map.Entry<String, Object>> members = new ArrayList<>();

    /** @param value a string, a number, a boolean, {@link #NULL}, another object, or a list of objects */
    JsonMessage with(String name, Object value) {
        members.add(Map.entry(name, value));
        return this;
    }

    /** Three messages in ten have their outermost members in the reverse order, and half escape what is not ASCII. */
    byte[] encode(RandomGenerator random) {
        StringBuilder out = new StringBuilder(512);
        write(random.nextInt(10) < 3 ? members.reversed() : members, random.nextBoolean(), out);
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void write(List<Map.Entry<String, Object>> members, boolean isAscii, StringBuilder out) {
        out.append('{');
        for (int i = 0; i < members.size(); i++) {
            out.append(i == 0 ? "\"" : ",\"").append(members.get(i).getKey()).append("\":");
            writeValue(members.get(i).getValue(), isAscii, out);
        }
        out.append('}');
    }

    private static void writeValue(Object value, boolean isAscii, StringBuilder out) {
        switch (value) {
            case String text -> quote(text, isAscii, out);
            case JsonMessage object -> write(object.members, isAscii, out);
            case List<?> list -> {
                out.append('[');
                for (int i = 0; i < list.size(); i++) {
                    writeValue(list.get(i), isAscii, out.append(i == 0 ? "" : ","));
                }
                out.append(']');
            }
            default -> out.append(value.equals(NULL) ? "null" : value);
        }
    }

    private static void quote(String text, boolean isAscii, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '"' || each == '\\') {
                out.append('\\').append(each);
            } else if (isAscii && each > '~') {
                out.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else {
                out.append(each);
            }
        }
        out.append('"');
    }
}
