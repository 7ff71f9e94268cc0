package io.millrace.sql.function.string;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LikePatternTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROWS = 40;
    /** With the neighbours of the ASCII letters, and the Kelvin sign, whose lower case is k. */
    private static final List<String> LETTERS = List.of("a", "a", "a", "k", "k", "A", "K", "z", "Z", "@", "`", "[", "{",
            "%", "_", "\n", "ä", "Ä", "\u212A");
    private static final List<String> PIECES = List.of("%", "%", "%", "%", "_", "a", "a", "aa", "k", "k", "K", "z", "Z",
            "@", "[", "\\%", "\\_", "ä");

    private final Random random = new Random(SEED);

    private List<String> some(List<String> choices, int most) {
        return Stream.generate(() -> choices.get(random.nextInt(choices.size()))).limit(random.nextInt(most)).toList();
    }

    private static Pattern plainly(List<String> pieces, boolean ignoresCase) {
        return Pattern.compile(pieces.stream().map(piece -> switch (piece) {
            case "%" -> ".*";
            case "_" -> ".";
            default -> Pattern.quote(piece.replace("\\", ""));
        }).collect(Collectors.joining()),
                Pattern.DOTALL | (ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0));
    }

    @Test
    void matchesWhatARegularExpressionMatches() {
        int matchCount = 0;
        for (int round = 0; round < 3000; round++) {
            List<String> pieces = some(PIECES, 6);
            boolean ignoresCase = random.nextBoolean();
            StringColumnBuilder builder = new StringColumnBuilder(ROWS);
            for (int row = 0; row <= ROWS; row++) {
                builder.append(String.join("", some(LETTERS, random.nextBoolean() ? 4 : 24)));
            }
            StringColumn texts = builder.build().slice(1, ROWS + 1);
            LikePattern like = new LikePattern(String.join("", pieces), ignoresCase);
            Pattern plain = plainly(pieces, ignoresCase);
            byte[] expected = new byte[ROWS];
            for (int row = 0; row < ROWS; row++) {
                expected[row] = (byte) (plain.matcher(texts.stringAt(row)).matches() ? 1 : 0);
                matchCount += expected[row];
            }

            assertThat(like.matches(StringInput.of(texts), ROWS)).as("seed %d: %s", SEED, pieces).isEqualTo(expected);
            assertThat(like.matches(StringInput.of(new ConstColumn(texts.slice(3, 4), 2)), 2))
                    .as("seed %d: %s", SEED, pieces)
                    .containsOnly(expected[3]);
        }
        assertThat(matchCount).isGreaterThan(5000);
    }
}
