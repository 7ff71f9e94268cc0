package io.millrace.formats.debezium;

import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recognizes the placeholder that Debezium sends instead of a large value which an update has not changed. The placeholder has another JSON
 * form for strings, bytes, maps and each kind of array. Immutable.
 */
final class Placeholders {
    private final byte[][] forms;
    private final int leastBytes;

    /**
     * Computes all JSON forms of one placeholder.
     *
     * @param text the value of the connector's setting {@code unavailable.value.placeholder}
     */
    Placeholders(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String string = quoted(text);
        String base64 = quoted(Base64.getEncoder().encodeToString(bytes));
        String map = "{" + string + ":" + string + "}";
        String numbers = IntStream.range(0, bytes.length)
                .mapToObj(i -> Byte.toString(bytes[i]))
                .collect(Collectors.joining(","));
        forms = Stream
                .concat(Stream.of(string, base64, map, quoted(map)),
                        Stream.of(string, base64, numbers, quoted(UUID.nameUUIDFromBytes(bytes).toString()))
                                .map(element -> "[" + element + "]"))
                .map(form -> form.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
        leastBytes = Stream.of(forms).mapToInt(form -> form.length).min().orElseThrow();
    }

    private static String quoted(String text) {
        return new TextNode(text).toString();
    }

    boolean isAt(JsonMembers members, int member) {
        if (members.end(member) - members.start(member) >= leastBytes) {
            for (byte[] form : forms) {
                if (members.is(member, form)) {
                    return true;
                }
            }
        }
        return false;
    }
}
