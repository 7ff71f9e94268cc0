package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TextSearchTest {
    @Test
    void findsWhatTheJdkFinds() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            // Few letters in long runs: almost everything nearly matches.
            StringBuilder letters = new StringBuilder();
            while (letters.length() < 3000) {
                letters.append("ab".repeat(random.nextInt(300))).append(random.nextBoolean() ? "a" : "b");
            }
            String text = letters.toString();
            int start = random.nextInt(1500);
            String part = text.substring(start, start + 200 + random.nextInt(900)) + (round % 3 == 0 ? "b" : "");
            int from = random.nextInt(1000);

            int expected = text.indexOf(part, from);
            assertThat(TextSearch.indexOf(text, part, from)).isEqualTo(expected);
            assertThat(TextSearch.indexOf(bytes(text), from, text.length(), bytes(part), 0, part.length()))
                    .isEqualTo(expected);
        }
    }

    /** Some 10^12 comparisons, if each place were tried. */
    @Test
    void takesNoLongerForWhatNearlyMatchesEverywhere() {
        String text = "a".repeat(4_000_000);
        String part = "a".repeat(2_000_000) + "b";

        assertThat(TextSearch.indexOf(text, part, 0)).isEqualTo(-1);
        assertThat(TextSearch.indexOf(bytes(text), 0, text.length(), bytes(part), 0, part.length())).isEqualTo(-1);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
