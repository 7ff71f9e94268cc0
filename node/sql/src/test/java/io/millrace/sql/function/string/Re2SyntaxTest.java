package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.millrace.values.column.ByteText;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class Re2SyntaxTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void withoutANamedClassItOnlyAddsEscapes() {
        Random random = new Random(SEED);
        String alphabet = "[]^{}\\&,8aQEx.*";
        for (int round = 0; round < 20_000; round++) {
            String regexp = random.ints(random.nextInt(10), 0, alphabet.length())
                    .mapToObj(i -> alphabet.substring(i, i + 1))
                    .collect(Collectors.joining());
            String java = Re2Syntax.toJava(regexp);
            assertThat(java.replace("\\", "")).as("seed %d: %s", SEED, regexp).isEqualTo(regexp.replace("\\", ""));
            assertThat(Re2Syntax.toJava(java)).as("seed %d: %s", SEED, regexp).isEqualTo(java);
        }
    }

    @Test
    void findsWhatRe2FindsInUnicodeText() {
        Random random = new Random(SEED);
        List<String> letters = List.of("a", "B", "é", "É", "ж", "Ж", "字", "🦔", " ", "7", "\u0085");
        List<String> atoms = List.of(".", "é", "Ж", "🦔", "[^a]", "[é🦔]", "[а-я]", "\\S", "\\w", "\\W", "\\pL",
                "\\p{Han}",
                "\\p{^Latin}", "[\\p{Cyrillic}7]", "\\p{Any}", "\\x{1F994}");
        List<String> repeats = List.of("", "", "+", "*", "?", "{2}", "+?");
        int matchCount = 0;
        for (int round = 0; round < 1000; round++) {
            String regexp = (round % 3 == 0 ? "(?i)" : "") + IntStream.rangeClosed(0, random.nextInt(3))
                    .mapToObj(
                            _ -> atoms.get(random.nextInt(atoms.size())) + repeats.get(random.nextInt(repeats.size())))
                    .collect(Collectors.joining());
            String text = random.ints(random.nextInt(8), 0, letters.size())
                    .mapToObj(letters::get)
                    .collect(Collectors.joining());
            Matcher expected = Pattern.compile(regexp, Pattern.DOTALL).matcher(text);
            byte[] bytes = ByteText.encode(text);
            RegularExpression.Search search = new RegularExpression(regexp).in(bytes, 0, bytes.length);
            String found = search.find() ? ByteText.decode(bytes, search.start(0), search.end(0)) : null;

            assertThat(found).as("seed %d: %s in %s", SEED, regexp, text)
                    .isEqualTo(expected.find() ? expected.group() : null);
            matchCount += found == null ? 0 : 1;
        }
        assertThat(matchCount).isGreaterThan(300);
    }
}
