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

final class HeredocLexerTest {
    @Test
    void endsOnlyAtItsOwnTag() {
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
    void refusesWhatIsNotClosed(String text) {
        assertThatThrownBy(() -> SqlParser.parseExpression(text)).isInstanceOf(UserException.class)
                .hasMessageContaining("Syntax error");
    }
}
