package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Queries that ClickHouse 26.7 refuses, with the code it gives: a line each. */
class RefusedQueriesTest {

    @TestFactory
    Stream<DynamicTest> refusesWithTheSameCode() throws IOException {
        try (InputStream in = RefusedQueriesTest.class.getResourceAsStream("refused.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList().stream().map(line -> {
                int code = Integer.parseInt(line.substring(0, line.indexOf(' ')));
                String query = line.substring(line.indexOf(' ') + 1);
                return DynamicTest.dynamicTest(query, () -> {
                    UserException refusal = catchThrowableOfType(UserException.class, () -> Blocks.of(query));
                    assertThat(refusal).as("refused at all").isNotNull();
                    assertThat(refusal.code().number()).as(refusal.getMessage()).isEqualTo(code);
                });
            });
        }
    }
}
