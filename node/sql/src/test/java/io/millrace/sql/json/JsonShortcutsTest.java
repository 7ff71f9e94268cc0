package io.millrace.sql.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.text.ByteSink;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The code that reads eight bytes at a time, or many paths at once, against plain definitions. */
class JsonShortcutsTest {
    private static final long SEED = 90;
    private static final int TEXT_COUNT = 4_000;
    private static final String STRING = "\"(?:[^\"\\\\]|\\\\u(?=.{4})|\\\\[^u])*+\"";
    private static final Pattern TOKEN = Pattern
            .compile("(" + STRING + ")|(true|false|null|-?[0-9][0-9.eE+-]*+)|([\\[\\]{},:])|[ \t\r\n]+|(.)",
                    Pattern.DOTALL);
    private static final Pattern CONTAINER = Pattern.compile("\\[(?:[sv](?:,[sv])*)?]|\\{(?:s:[sv](?:,s:[sv])*)?}");

    private final Random random = new Random(SEED);

    /** Each token becomes one character, and the innermost containers become values until one is left. */
    private static boolean isValid(byte[] text) {
        String shape = TOKEN.matcher(new String(text, ISO_8859_1))
                .replaceAll(token -> token.group(1) != null ? "s"
                        : token.group(2) != null ? "v"
                                : token.group(3) != null ? token.group(3) : token.group(4) != null ? "?" : "");
        for (Matcher inner = CONTAINER.matcher(shape); inner.find(); inner = CONTAINER.matcher(shape)) {
            shape = inner.replaceAll("v");
        }
        return shape.equals("s") || shape.equals("v");
    }

    @Test
    void oneSearchFindsWhatTheCursorFindsStepByStep() {
        RandomJson json = new RandomJson(random, true);
        JsonCursor cursor = new JsonCursor();
        int foundCount = 0;
        for (int i = 0; i < TEXT_COUNT; i++) {
            byte[] text = json.next();
            // The neighbours of a text in its column must not count.
            int from = random.nextInt(3);
            int end = from + text.length;
            byte[] column = ("{\"".substring(0, from) + new String(text, ISO_8859_1)
                    + "e\"}]1 \"a\":\"b\"}}}}}".substring(0, random.nextInt(18))).getBytes(ISO_8859_1);
            List<List<String>> paths = Stream.generate(json::path).limit(1 + random.nextInt(12)).toList();
            MemberSearch search = new MemberSearch(new MemberTree(paths));
            search.search(column, from, end);
            String shown = new String(text, UTF_8);
            assertThat(cursor.open(column, from, end)).as(shown).isEqualTo(isValid(text));
            for (int p = 0; p < paths.size(); p++) {
                boolean isThere = cursor.open(column, from, end) && paths.get(p)
                        .stream()
                        .map(name -> name.getBytes(UTF_8))
                        .allMatch(name -> cursor.member(name, 0, name.length));
                long expected = isThere ? JsonSpan.of(cursor.valueFrom() - from, cursor.valueEnd() - from)
                        : JsonSpan.MISSING;
                assertThat(search.span(p) & ~JsonSpan.BROKEN_ESCAPE).as("%s in %s", paths.get(p), shown)
                        .isEqualTo(expected);
                foundCount += isThere && paths.get(p).size() == 2 ? 1 : 0;
            }
        }
        assertThat(foundCount).isGreaterThan(100);
    }

    @Test
    void aMinifiedValueIsItsTokensOneByOne() {
        RandomJson json = new RandomJson(random, false);
        JsonCursor cursor = new JsonCursor();
        for (int i = 0; i < TEXT_COUNT; i++) {
            byte[] text = json.next();
            if (cursor.open(text, 0, text.length)) {
                ByteSink whole = new ByteSink(0);
                cursor.raw(whole);
                ByteSink tokens = new ByteSink(0);
                TOKEN.matcher(new String(text, ISO_8859_1))
                        .results()
                        .filter(token -> !token.group().isBlank())
                        .forEach(token -> JsonStrings.minify(text, token.start(), token.end(), true, tokens));
                assertThat(whole.copyString()).as(new String(text, UTF_8))
                        .isEqualTo(tokens.copyString())
                        .doesNotContain("\u2028", "\\u00e9");
            }
        }
    }

    @Test
    void everyEscapedCharacterBecomesItsUtf8() {
        StringBuilder escaped = new StringBuilder();
        String plain = "\0\u007F\u0080\u07FF\u0800\uFFFF" + Character.toString(0x10000) + Character.toString(0x10FFFF);
        plain.chars().forEach(unit -> escaped.append("\\u%04x".formatted(unit)));
        ByteSink out = new ByteSink(0);
        JsonStrings.unescape(escaped.toString().getBytes(UTF_8), 0, escaped.length(), out);
        assertThat(out.copyBytes()).isEqualTo(plain.getBytes(UTF_8));
    }

    @Test
    void aSearchHasTheLimitOfDepthThatTheCursorHas() {
        for (int depth = JsonSkipper.MAX_DEPTH; depth <= JsonSkipper.MAX_DEPTH + 1; depth++) {
            byte[] text = ("{\"a\":".repeat(depth) + "1" + "}".repeat(depth)).getBytes(UTF_8);
            MemberSearch search = new MemberSearch(new MemberTree(List.of(List.of("a", "a"))));
            search.search(text, 0, text.length);
            assertThat(JsonSpan.isFound(search.span(0))).isEqualTo(depth == JsonSkipper.MAX_DEPTH)
                    .isEqualTo(new JsonCursor().open(text, 0, text.length));
        }
    }
}
