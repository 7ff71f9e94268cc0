package io.millrace.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** FROM INFILE and the values of SET param_x are read outside the grammar. */
final class ClientClausesTest {
    private static final List<String> WORDS = List.of("'ä'", "'", "FORMAT", "CSV", "COMPRESSION", "SETTINGS",
            "param_y =", ",", "[", "]", "{", ")", "-", "1", ";", "/*", "--");

    @Test
    void anyTextIsReadOrRefusedWithACode() {
        Random random = new Random(16);
        for (int i = 0; i < 500; i++) {
            String tail = random.ints(random.nextInt(6), 0, WORDS.size())
                    .mapToObj(WORDS::get)
                    .collect(Collectors.joining(" "));
            assertThat(Stream.of(catchThrowable(() -> InfileClause.find("INSERT INTO t FROM INFILE 'ö' " + tail)),
                    catchThrowable(() -> SqlParser.parse(("SET param_x = " + tail).getBytes(StandardCharsets.UTF_8),
                            Map.of()))))
                    .as(tail)
                    .allMatch(failure -> failure == null || failure instanceof UserException);
        }
    }
}
