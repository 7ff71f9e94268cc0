package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** extractKeyValuePairs on texts that are drawn from a seed. */
class KeyValueTextTest {
    private static String randomText(String alphabet, int seed) {
        return "arrayStringConcat(arrayMap(i -> substring('" + alphabet + "', 1 + cityHash64(number, i, " + seed
                + ") % length('" + alphabet + "'), 1), range(1 + number % 24)))";
    }

    private static void assertAlways(String condition) {
        assertThat(Blocks.text(Blocks.of("SELECT countIf(" + condition + ") FROM numbers(3000)")))
                .containsExactly("3000");
    }

    @Test
    void quotedPairsComeBackAsTheyWereWritten() {
        assertAlways("extractKeyValuePairs(concat('\"', " + randomText("ab:, ;", 1) + " AS k, '\":\"', "
                + randomText("ab:, ;", 2) + " AS v, '\",z:1')) = map(k, v, 'z', '1')");
    }

    @Test
    void anyTextGivesOnlyPiecesOfItself() {
        String text = randomText("ax4::, \"\\\\", 3);
        assertAlways("mapAll((k, v) -> k != '' AND position(s, k) > 0 AND position(s, v) > 0, extractKeyValuePairs("
                + text + " AS s))");
        assertAlways("length(extractKeyValuePairsWithEscaping(" + text + " AS s)) < length(splitByChar(':', s))");
    }
}
