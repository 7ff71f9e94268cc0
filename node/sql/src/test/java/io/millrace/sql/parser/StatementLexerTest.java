package io.millrace.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.Literal.StringLiteral;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StatementLexerTest {
    @Test
    void aWordAfterADotIsANameUnlessItHasOnlyDigits() {
        List<String> pieces = List.of("0", "1", "e", "E", "x", "b", "p", "_", "$", "m");
        List<String> after = List.of("", "+5", "-5", ".2", ".3d", "[1]", " AS x");
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            String word = random.nextInt(3)
                    + random.ints(round % 5, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
            String rest = after.get(random.nextInt(after.size()));
            String meant = word.matches("\\d+") ? "tupleElement(t, " + Long.parseLong(word) + ")" : "t.`" + word + "`";
            assertThat(SqlParser.parseExpression("t." + word + rest))
                    .isEqualTo(SqlParser.parseExpression(meant + rest));
        }
    }

    @Test
    void aHeredocEndsOnlyAtItsOwnTag() {
        List<String> pieces = List.of("$", "$$", "$T_1$", "$t_", "'", "\\", ";", "\n", "--", "é");
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            String text = random.ints(round % 8, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
            assertThat(SqlParser.parseExpression("$t_1$" + text + "$t_1$")).isEqualTo(new StringLiteral(text));
        }
    }

    @Test
    void aTagWithoutItsSecondDollarSignIsAName() {
        assertThat(SqlParser.parseExpression("$a")).isEqualTo(SqlParser.parseExpression("`$a`"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"$", "$a$", "$$$", "$a$a$", "$a$ b $A$", "$é$$é$"})
    void refusesAHeredocThatIsNotClosed(String text) {
        assertThatThrownBy(() -> SqlParser.parseExpression(text)).isInstanceOf(UserException.class)
                .hasMessageContaining("Syntax error");
    }
}
