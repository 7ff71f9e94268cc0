package io.millrace.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.SqlParser;
import io.millrace.values.error.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretTextTest {
    @Test
    void hidesThePasswordAloneWithItsQuotesAndEscapes() {
        assertThat(SecretText.hide("SETTINGS kafka_sasl_username = 'u', `KAFKA_sasl_password`='a\\'b''c', x = 'y'"))
                .isEqualTo("SETTINGS kafka_sasl_username = 'u', `KAFKA_sasl_password`='[HIDDEN]', x = 'y'");
        assertThat(SecretText.hide("Redis('h:1', 0, 'a''b', 4)")).isEqualTo("Redis('h:1', 0, '[HIDDEN]', 4)");
        assertThat(SecretText.hide("kafka_sasl_password = 'with no end")).isEqualTo("kafka_sasl_password = '[HIDDEN]");
        assertThat(SecretText.hide("kafka_sasl_password = '" + "\\\\a''".repeat(1_000_000) + "'"))
                .isEqualTo("kafka_sasl_password = '[HIDDEN]'");
    }

    /** A client shows and logs what it is answered. */
    @ParameterizedTest
    @ValueSource(strings = {"kafka_sasl_password 's3cret'", "kafka_sasl_password = 's3cret",
        "a = 1 kafka_sasl_password = 's3cret'",
        "kafka_sasl_password = 's3cret' b", "kafka_sasl_password = 's3cret'; SELECT 1"})
    void aSyntaxErrorDoesNotRepeatIt(String settings) {
        assertThatThrownBy(() -> SqlParser.parse("CREATE TABLE q (a UInt8) ENGINE = Kafka SETTINGS " + settings))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("yntax error")
                .hasMessageNotContaining("cret");
    }
}
