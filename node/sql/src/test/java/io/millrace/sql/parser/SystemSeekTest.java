package io.millrace.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SystemSeekTest {
    @ParameterizedTest
    @ValueSource(strings = {"SYSTEM SEEK q TO EARLIEST", "SYSTEM SEEK db.q TOPIC 'a.b' TO LATEST",
        "SYSTEM SEEK q PARTITION 3 TO OFFSET 120",
        "SYSTEM SEEK topic TOPIC 't' PARTITION 0 TO TIMESTAMP '2026-01-31 12:00:00'"})
    void isPrintedAsWrittenAndEachDamageIsAUserError(String text) {
        assertThat(SqlText.format(SqlParser.parse(text.toLowerCase(Locale.ROOT)).statement())).isEqualTo(text);
        List<String> words = List.of(text.split(" ", -1));
        for (int i = 2; i < words.size(); i++) {
            String start = String.join(" ", words.subList(0, i));
            for (String end : List.of("", " .", " -1", " 1.5", " 99999999999999999999")) {
                assertThatThrownBy(() -> SqlParser.parse(start + end)).isInstanceOf(UserException.class);
            }
        }
        assertThatThrownBy(() -> SqlParser.parse(text + " x")).hasMessageContaining("unexpected x");
    }
}
