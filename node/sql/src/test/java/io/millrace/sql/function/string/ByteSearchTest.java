package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteSearchTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 1500);
    private static final List<String> ATOMS = List.of("a", "a", "b", "ab", "K", "/", "-", "é", "字", ".", ".", "\\.",
            "\\n", "[ab]", "[^/]", "[^a-c]", "[\\w.-]", "[+-/]", "[^\\W7]", "\\d", "\\w", "\\W", "\\s", "\\S",
            "[^\\s/]", "[\\S ]", "[\\s-a]");
    private static final List<String> ANCHORS = List.of("^", "$", "\\A", "\\z", "\\b", "\\B");
    private static final List<String> REPEATS = List.of("", "", "", "", "*", "*", "+", "?", "*?", "+?", "??", "{2}",
            "{0,2}", "{1,}", "{1,3}?");
    private static final List<String> ASCII = List.of("a", "a", "a", "a", "b", "ab", "A", "k", "/", ".", "-", "7", " ");
    private static final List<String> LETTERS = concat(ASCII, "é", "字", "\u212A");
    /** Stray bytes, as {@link ByteText} has them: a start, continuations, a surrogate, an overlong form and a cut character. */
    private static final List<String> BYTES = concat(LETTERS, "\n", "\uDCC3", "\uDCA9", "\uDCED\uDCA0\uDC80",
            "\uDCE0\uDC80\uDC80", "\uDCF0\uDC9F");

    private final Random random = new Random(SEED);

    private static List<String> concat(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Short, because Java may take exponential time. */
    private String text(List<String> letters) {
        List<String> chosen = random.nextBoolean() ? ASCII : letters;
        return Stream.generate(() -> any(chosen)).limit(random.nextInt(9)).collect(Collectors.joining());
    }

    private String regexp() {
        return Stream.generate(() -> (random.nextInt(6) == 0 ? "(?i)" : "") + regexp(2))
                .filter(regexp -> regexp.length() < 50 && RegexpCompiler.compile(Re2Syntax.toJava(regexp)).isPresent())
                .findFirst()
                .orElseThrow();
    }

    private String regexp(int depth) {
        String sequence = Stream.generate(() -> switch (random.nextInt(depth == 0 ? 7 : 10)) {
            case 0 -> any(ANCHORS);
            case 7, 8, 9 -> any(List.of("(", "(", "(?:")) + regexp(depth - 1) + ")" + any(REPEATS);
            default -> any(ATOMS) + any(REPEATS);
        }).limit(random.nextInt(1, 4)).collect(Collectors.joining());
        return random.nextInt(5) == 0 ? sequence + "|" + regexp(depth) : sequence;
    }

    /** Between other bytes, which would complete its stray ones. */
    private static byte[] framed(String text) {
        return ByteText.encode("a\uDCC3" + text + "\uDCA9a");
    }

    private static RegularExpression.Search search(RegularExpression pattern, String text) {
        return pattern.in(framed(text), 2, framed(text).length - 2);
    }

    private static String group(RegularExpression.Search search, int group, byte[] bytes) {
        return ByteText.decode(bytes, search.start(group), search.end(group));
    }

    private static List<String> pieces(RegularExpression pattern, String text) {
        RegularExpression.Search search = search(pattern, text);
        byte[] bytes = framed(text);
        List<String> pieces = new ArrayList<>();
        int taken = 2;
        while (search.find()) {
            pieces.add(ByteText.decode(bytes, taken, search.start(0)));
            pieces.add(group(search, 0, bytes) + search.isEmpty() + search.startsAtEnd());
            taken = search.end(0);
        }
        pieces.add(ByteText.decode(bytes, taken, bytes.length - 2));
        return pieces;
    }

    @Test
    void findsWhatJavaFinds() {
        int matchCount = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String regexp = regexp();
            RegularExpression quick = new RegularExpression(regexp);
            // The compiler gives up at a flag that changes nothing.
            RegularExpression plain = new RegularExpression("(?s)" + regexp);
            StringColumnBuilder texts = new StringColumnBuilder(8);
            byte[] truths = new byte[8];
            for (int row = 0; row < truths.length; row++) {
                String text = text(BYTES);
                List<String> expected = pieces(plain, text);
                assertThat(pieces(quick, text)).as("seed %d: %s in %s", SEED, regexp, text).isEqualTo(expected);
                texts.append(text);
                truths[row] = (byte) (expected.size() > 1 ? 1 : 0);
                matchCount += search(quick, text) instanceof ByteSearch ? truths[row] : 0;
            }
            assertThat(quick.matches(StringInput.of(texts.build()), truths.length)).as("seed %d: %s", SEED, regexp)
                    .isEqualTo(truths);
        }
        assertThat(matchCount).isGreaterThan(ROUNDS);
    }

    @Test
    void greedyMatchesOfAColumnAreThoseOfASearchInEachRow() {
        int matchCount = 0;
        for (int round = 0; round < 4 * ROUNDS; round++) {
            String regexp = any(List.of("^", "^", "a", "é")) + Stream.generate(
                    () -> any(List.of("%s%s", "%s%s", "(%s%s)", "(%s)%s", "(%s%s){0}"))
                            .formatted(any(ATOMS), any(List.of("", "", "*", "+", "?", "{2}"))))
                    .limit(random.nextInt(4))
                    .collect(Collectors.joining()) + any(List.of("", "", "$", "aaaaaaaab"));
            RegularExpression pattern = new RegularExpression(regexp);
            StringColumnBuilder column = new StringColumnBuilder(8);
            IntStream.range(0, 8).forEach(_ -> column.append(text(BYTES) + any(List.of("", "aaaaaaaab"))));
            StringColumn built = column.build();
            StringInput texts = StringInput.of(built.gather(ColumnShapes.sequence(8), 8)); // no bytes follow the last

            GreedyMatches greedy = pattern.greedilyIn(texts, 8);

            for (int row = 0; greedy != null && row < 8; row++) {
                if (greedy.hasMatch(row)) {
                    matchCount++;
                    assertSameMatch(greedy, pattern, texts, row,
                            "seed " + SEED + ": " + regexp + " in " + texts.string(row));
                }
            }
        }
        assertThat(matchCount).isGreaterThan(2 * ROUNDS);
    }

    private static void assertSameMatch(GreedyMatches greedy, RegularExpression pattern, StringInput texts, int row,
            String what) {
        RegularExpression.Search search = pattern.in(texts, row);
        assertThat(search.find()).as(what).isTrue();
        assertThat(greedy.start(0, row)).as(what).isEqualTo(search.start(0));
        for (int group = 0; group <= pattern.groupCount(); group++) {
            assertThat(Arrays.copyOfRange(texts.bytes(), greedy.start(group, row), greedy.end(group, row))).as(what)
                    .isEqualTo(Arrays.copyOfRange(texts.bytes(), search.start(group), search.end(group)));
        }
    }

    /** Java keeps some groups of a repetition that has failed. */
    @Test
    void groupsAreThoseOfRe2() {
        int groupCount = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String regexp = regexp();
            RegularExpression pattern = new RegularExpression(regexp);
            String text = text(LETTERS);
            RegularExpression.Search search = search(pattern, text);
            Matcher expected = Pattern.compile(regexp, Pattern.DOTALL).matcher(text);
            if (!(search instanceof ByteSearch) || !expected.find()) {
                continue;
            }
            assertThat(search.find()).isTrue();
            for (int group = 1; group <= expected.groupCount(); group++, groupCount++) {
                assertThat(group(search, group, framed(text))).as("seed %d: %s in %s", SEED, regexp, text)
                        .isEqualTo(expected.group(group) == null ? "" : expected.group(group));
            }
        }
        assertThat(groupCount).isGreaterThan(ROUNDS / 20);
    }

    @Test
    void aLongCharacterIsOne() {
        assertThat(pieces(new RegularExpression("^.*(.)[^a]$"), "a🦔🦔")).hasSize(3);
        assertThat(pieces(new RegularExpression("^.*.[^a]$"), "🦔")).containsExactly("🦔");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a*a*a*a*a*a*[bc]", "(a|aa)+[bc]", "(a+)+[bc]", ".*.*.*?.*[bc]"})
    void hopelessWaysAreTriedOnce(String regexp) {
        String text = "a".repeat(20_000) + "x";
        RegularExpression.Search search = search(new RegularExpression(regexp + "|(x)"), text);

        assertThat(search.find()).isTrue();
        assertThat(group(search, 0, framed(text))).isEqualTo("x");
    }
}
