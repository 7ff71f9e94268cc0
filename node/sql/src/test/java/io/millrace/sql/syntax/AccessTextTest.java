package io.millrace.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.parser.SqlScript;
import io.millrace.sql.parser.SqlWords;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessTextTest {
    /** Names that are also words of these statements, or need quotes. */
    private static final List<String> NAMES = List.of("a", "default", "user", "role", "none", "ALL", "any", "to", "on",
            "from", "if", "or", "cluster", "current", "CURRENT_USER", "currentUser", "except", "format", "settings",
            "profile", "inherit", "add", "drop", "with", "grants", "admin", "grant", "for", "by", "host", "in", "as",
            "using", "select", "rename", "min", "readonly", "a b", "a.b", "a@b", "it's", "`", "\\", "1", "*", "é");
    /** N is a name, S a string, and what is in brackets may be left out. */
    private static final List<String> FORMS = List.of(
            "CREATE USER[ OR REPLACE] N[, N][ ON CLUSTER N][ VALID UNTIL S][ IDENTIFIED BY S][ HOST LOCAL, NAME S, S]"
                    + "[ DEFAULT ROLE N][ DEFAULT DATABASE N][ SETTINGS N = S MIN 1, PROFILE N][ GRANTEES ANY EXCEPT N]",
            "ALTER USER[ IF EXISTS] N[ RENAME TO N][ ADD IDENTIFIED WITH ssl_certificate CN S, S VALID UNTIL S,"
                    + " sha256_hash BY S SALT S, jwt][ ADD HOST IP S][ DROP HOST LIKE S][ DEFAULT ROLE ALL EXCEPT N]"
                    + "[ DROP SETTINGS N, N][ ADD PROFILES N, N][ ADD SETTING N CONST][ MODIFY SETTINGS N MAX 2.5, N = -1]",
            "CREATE ROLE[ IF NOT EXISTS] N[, N][ SETTINGS PROFILE N, N WRITABLE]", "DROP ROLE[ IF EXISTS] N[, N]",
            "ALTER PROFILE N[ RENAME TO N][ DROP ALL PROFILES][ DROP PROFILE N][ TO N, CURRENT_USER]",
            "CREATE POLICY N ON [N.]N[, N ON N.*][ ON CLUSTER N][ AS RESTRICTIVE][ USING N[ IN (SELECT S)]][ TO N]",
            "CREATE POLICY p ON t USING [NOT ]N[.N][ = 1][ OR N LIKE S][ TO N]",
            "CREATE POLICY p ON t USING (N AS N)[ TO N]",
            "ALTER POLICY N[, N] ON *[ USING NONE][ TO ALL EXCEPT N]", "DROP POLICY N ON N[, N][ ON CLUSTER N]",
            "CREATE QUOTA N[ KEYED BY client_key, ip_address][ FOR 90 minute MAX errors 1, execution_time 0.25]"
                    + "[ FOR RANDOMIZED INTERVAL 2 year TRACKING ONLY][ TO N]",
            "GRANT[ ON CLUSTER N] SELECT(N[, N])[, INSERT] ON [N.]N[, SHOW ON N*.*][, ALTER USER ON N[*]] TO N[, N]"
                    + "[ WITH GRANT OPTION][ WITH REPLACE OPTION]",
            "GRANT[ ON CLUSTER N] N[, N] TO N[ WITH ADMIN OPTION]", "REVOKE[ ADMIN OPTION FOR] N[, N] FROM N",
            "REVOKE[ GRANT OPTION FOR] ALL ON N[*][, NAMED COLLECTION ON *][, SELECT ON *] FROM [ALL EXCEPT ]N",
            "GRANT CURRENT GRANTS(SELECT ON N.N[*]) TO N", "CHECK GRANT SELECT ON [N.]N", "SET ROLE N[, N]",
            "SET DEFAULT ROLE N TO N", "SHOW GRANTS[ FOR N[, N]][ WITH IMPLICIT][ FINAL]", "SHOW CREATE USER N[, N]",
            "SHOW CREATE QUOTA N", "SHOW CREATE POLICY N[ ON [N.]N]", "SHOW POLICIES ON N.*",
            "CREATE VIEW v[ DEFINER = N][ SQL SECURITY DEFINER] AS SELECT 1", "ALTER TABLE v MODIFY DEFINER = N",
            "CREATE DICTIONARY d (a UInt64) PRIMARY KEY a SOURCE(NULL()) LAYOUT(DIRECT())[ DEFINER = N][ COMMENT S]");
    private static final Pattern OPTIONAL = Pattern.compile("\\[([^\\[\\]]*)]");

    @ParameterizedTest
    @CsvFileSource(resources = "/io/millrace/sql/execution/access_texts.tsv", delimiter = '\t')
    void printsAndRefusesAsClickHouseDoes(String statement, String recorded) {
        assertThat(answer(statement).replace("\n", "\\n")).isEqualTo(recorded);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE OR REPLACE USER a IDENTIFIED WITH jwt | CREATE USER OR REPLACE a IDENTIFIED WITH jwt
            CREATE USER a@'%.x.com' IN replicated | CREATE USER `a@%.x.com` HOST LIKE '%.x.com'
            GRANT READ ON kafka TO a | GRANT READ ON KAFKA TO a
            GRANT SELECT ON cluster TO a ON CLUSTER c | GRANT ON CLUSTER c SELECT ON cluster TO a
            CREATE USER a IDENTIFIED WITH ldap SERVER 's' | !! 48
            CREATE USER a IN memory | !! 48
            GRANT READ ON S3('s3://b/.*') TO a | !! 48
            CREATE POLICY p ON t USING 1 WITH CHECK 1 | !! 48
            CREATE USER a IDENTIFIED WITH no_password, BY 'x' | !! 36
            CREATE QUOTA q FOR 0 hour NO LIMITS | !! 36
            CREATE QUOTA q FOR 1 hour MAX errors -1 | !! 36
            GRANT ALL TO a | !! 62
            GRANT r TO a; DROP USER a | !! 62
            CREATE VIEW v SQL SECURITY DEFINER AS SELECT 1 | CREATE VIEW v\\nSQL SECURITY DEFINER\\nAS SELECT 1
            SET role = 'x' | SET role = 'x'
            SHOW CREATE users.t | SHOW CREATE users.t
            ALTER TABLE t MODIFY definer String | ALTER TABLE t\\n    (MODIFY COLUMN `definer` String)
            """)
    void readsWhatClickHouseReadsDifferentlyOrNotAtAll(String statement, String expected) {
        assertThat(answer(statement).replace("\n", "\\n")).isEqualTo(expected);
    }

    @Test
    void whatIsPrintedIsReadAsTheSameStatement() {
        Random random = new Random(30);
        for (int round = 0; round < 5000; round++) {
            String written = filled(FORMS.get(round % FORMS.size()), random);
            Statement statement = SqlParser.parse(written).statement();
            String printed = SqlText.format(statement);
            assertThat(answer(printed)).as(written).isEqualTo(printed);
            assertThat(SqlParser.parse(printed).statement()).as("%s%n%s", written, printed).isEqualTo(statement);
        }
    }

    private static String filled(String form, Random random) {
        String text = form;
        while (text.contains("[")) {
            text = OPTIONAL.matcher(text).replaceAll(_ -> random.nextBoolean() ? "$1" : "");
        }
        return Pattern.compile("\\b[NS]\\b").matcher(text).replaceAll(place -> {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            return Matcher
                    .quoteReplacement(
                            place.group().equals("N") ? SqlText.quotedIdentifier(name) : SqlText.string(name));
        });
    }

    @Test
    void takesNamesAndPasswordsFromParameters() {
        byte[] text = "CREATE USER {n:Identifier} IDENTIFIED BY {p:String}".getBytes(StandardCharsets.UTF_8);

        assertThat(SqlText.format(SqlParser.parse(text, Map.of("n", "a b", "p", "it''s\\té")).statement()))
                .isEqualTo("CREATE USER `a b` IDENTIFIED BY 'it\\'\\'s\\té'");
        assertThatThrownBy(() -> SqlParser.parse(text, Map.of("n", "a"))).hasMessageContaining("`p` is not set");
    }

    @Test
    void anAtSignDoesNotEndAScript() {
        assertThat(SqlScript.split("CREATE USER a@'%'; DROP USER a")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE USER u HOST IDENTIFIED BY 's3cret'", "CREATE USER u IDENTIFIED WITH s3cret",
        "CREATE USER u IDENTIFIED BY s3cret", "CREATE USER u IDENTIFED BY 's3cret'", "CREATE USER u BY 's3cret",
        "ALTER USER u IDENTIFIED WITH sha256_hash BY 'a' SALT 's3cret' x", "CREATE USER u IDENTIFIED BY 'a' 's3cret'",
        "EXPLAIN AST CREATE USER u IDENTIFIED WITH bcrypt_hash 's3cret'", "CREATE USER u PASSWORD 's3cret'",
        "DROP USER u; CREATE USER u IDENTIFIED BY 's3cret'", "CREATE USER u IDENTIFIED BY 's3cret' FORMAT a b"})
    void aWrongStatementGivesNoPasswordAway(String statement) {
        assertThatThrownBy(() -> SqlParser.parse(statement)).isInstanceOf(UserException.class)
                .hasMessageNotContaining("s3cret");
        assertThat(SqlWords.beforeSecret(statement).orElse(statement)).doesNotContain("s3cret");
    }

    @Test
    void aStatementThatIsShownOrLoggedAsATreeHasNoPassword() {
        Statement statement = SqlParser
                .parse("CREATE USER u IDENTIFIED WITH sha256_hash BY 's3cret' SALT 's3cret', BY 's3cret'")
                .statement();

        assertThat(SqlText.show(statement, UnaryOperator.identity()))
                .isEqualTo("CREATE USER u IDENTIFIED WITH sha256_password, BY '[HIDDEN]'");
        assertThat(statement.toString()).doesNotContain("s3cret");
    }

    private static String answer(String statement) {
        try {
            return SqlText.format(SqlParser.parse(statement).statement());
        } catch (UserException refused) {
            return "!! " + refused.code().number();
        }
    }
}
