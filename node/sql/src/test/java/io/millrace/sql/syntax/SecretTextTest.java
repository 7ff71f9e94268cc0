package io.millrace.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.parser.SqlWords;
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

    @ParameterizedTest
    @ValueSource(strings = {"CREATE USER u IDENTIFIED BY 's3cret'", "alter user u identified by $$s3cret$$",
        "CREATE USER u IDENTIFIED WITH sha256_hash BY 'a' SALT 's3cret', bcrypt_password BY \"s3cret\"",
        "CREATE OR REPLACE USER u IDENTIFED BY 's3cret", "/* a */ CREATE USER u IDENTIFIED 's3cret'",
        "CRATE USER u IDENTIFIED WITH sha256_password BY 's3cret'"})
    void hidesThePasswordsOfAUser(String statement) {
        assertThat(SecretText.hide(statement)).endsWith("[HIDDEN]")
                .containsIgnoringCase("USER u")
                .doesNotContain("cret");
        assertThatThrownBy(() -> SqlParser.parse("SELECT 1; " + statement)).hasMessageContaining("Multi-statements")
                .hasMessageNotContaining("cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT user, identified FROM t GROUP BY user, identified WITH TOTALS ORDER BY user",
        "CREATE VIEW v AS SELECT 'create user' AS a FROM t ORDER BY identified", "CREATE USER u HOST LOCAL"})
    void leavesOtherUsesOfThoseWords(String statement) {
        assertThat(SecretText.hide(statement)).isEqualTo(statement);
    }

    @ParameterizedTest
    @ValueSource(strings = {"IcebergS3('http://h/b/t', 'key', 's3cret')",
        "Iceberg('http://h/b/t', 'key', 's3cret', 'tokencret', 'Parquet')",
        "IcebergS3(lake, secret_access_key = 's3cret')",
        "IcebergLocal('t') SETTINGS storage_auth_header = 'Bearer s3cret'",
        "IcebergLocal('t') SETTINGS storage_catalog_credential = 'id:s3cret', storage_aws_session_token = 's3cret'"})
    void hidesTheSecretsOfALake(String engine) {
        String statement = "CREATE TABLE iceberg (a Int32) ENGINE = " + engine;
        assertThat(SecretText.hide(statement)).contains("(a Int32) ENGINE = Iceberg").doesNotContain("3cret", "ncret");
        assertThat(SqlWords.beforeSecret(statement).orElseThrow()).doesNotContain("3cret");
        assertThatThrownBy(() -> SqlParser.parse(statement + " ?")).hasMessageNotContaining("3cret");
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
