package io.millrace.sql.json;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Awkward JSON texts with few different names, so that random paths find something. Some are damaged. */
public final class RandomJson {
    /** Names of more than sixteen bytes differ only in their middle. */
    public static final List<String> NAMES = List.of("a", "b", "", "a.b", "é", "eight678", "nine56789",
            "the same start x the same end", "the same start y the same end");
    private static final List<String> PIECES = List.of("x", "some plain words", " ", "12", "é", "\u2028", "€", "\\n",
            "\\\"", "\\\\", "\\/", "\\u0041", "\\u00e9", "\\u2029", "\\u001f", "\\u0022", "\\ud83d\\ude00", "\\ud83d",
            "\\x", "\t", "{", ",");
    private static final List<String> BROKEN_ESCAPES = List.of("\\u", "\\u1", "\\u00", "\\users");
    private static final List<String> SCALARS = List.of("true", "false", "null", "0", "-7", "2.50", "1e3", "007", "1-2",
            "9223372036854775807", "9223372036854775808", "-9223372036854775809", "\"12\"", "\"{\\\"a\\\":5}\"");
    private static final String DAMAGE = "{}[]\",:\\ t-\f";

    private final Random random;
    private final boolean hasBrokenEscapes;

    public RandomJson(Random random, boolean hasBrokenEscapes) {
        this.random = random;
        this.hasBrokenEscapes = hasBrokenEscapes;
    }

    public byte[] next() {
        StringBuilder text = new StringBuilder(space() + (random.nextInt(8) == 0 ? value(1) : object(0)) + space());
        if (random.nextInt(6) == 0) {
            int at = random.nextInt(text.length());
            switch (random.nextInt(3)) {
                case 0 -> text.setLength(at);
                case 1 -> text.deleteCharAt(at);
                default -> text.insert(at, DAMAGE.charAt(random.nextInt(DAMAGE.length())));
            }
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Mostly one of the first two. */
    public String name() {
        return NAMES.get(random.nextInt(random.nextInt(3) == 0 ? NAMES.size() : 2));
    }

    public List<String> path() {
        return Stream.generate(this::name).limit(random.nextInt(3)).toList();
    }

    private String value(int depth) {
        return switch (random.nextInt(depth < 3 ? 6 : 3)) {
            case 0 -> oneOf(SCALARS);
            case 1, 2 ->
                Stream.generate(this::piece).limit(random.nextInt(4)).collect(Collectors.joining("", "\"", "\""));
            case 3 -> Stream.generate(() -> space() + value(depth + 1) + space())
                    .limit(random.nextInt(4))
                    .collect(Collectors.joining(",", "[", space() + "]"));
            default -> object(depth);
        };
    }

    private String object(int depth) {
        return Stream.generate(() -> space() + quotedName() + space() + ":" + space() + value(depth + 1) + space())
                .limit(random.nextInt(5))
                .collect(Collectors.joining(",", "{", space() + "}"));
    }

    private String quotedName() {
        String name = name();
        return "\"" + (random.nextInt(6) == 0 ? name.replace("a", "\\u0061").replace("é", "\\u00E9") : name) + "\"";
    }

    private String piece() {
        return oneOf(hasBrokenEscapes && random.nextInt(10) == 0 ? BROKEN_ESCAPES : PIECES);
    }

    private String space() {
        return random.nextInt(12) == 0 ? oneOf(List.of(" ", "\n  ", "\t", "\r")) : "";
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
