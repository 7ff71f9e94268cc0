package io.millrace.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class S3CallTest {
    private static String keys(String arguments) {
        return new TreeMap<>(S3Call.of((Expression.FunctionCall) SqlParser.parseExpression("s3(" + arguments + ")"),
                _ -> false, word -> Optional.of(Settings.text(word))).keys()).toString();
    }

    @Test
    void theFormatTellsWhereTheCredentialsEnd() {
        assertThat(keys("'u', CSV, 'a Int8', 'gzip'"))
                .isEqualTo("{compression=gzip, format=CSV, structure=a Int8, url=u}");
        assertThat(keys("'u', nosign, 'CSV'")).isEqualTo("{format=CSV, no_sign_request=1, url=u}");
        assertThat(keys("'u', 'k', 's', 'auto'"))
                .isEqualTo("{access_key_id=k, format=auto, secret_access_key=s, url=u}");
        assertThat(keys("'u', 'k', 's', 't', format = CSV"))
                .isEqualTo("{access_key_id=k, format=CSV, secret_access_key=s, session_token=t, url=u}");
        assertThat(keys("lake, filename = 'a'")).isEqualTo("{filename=a}");
        for (String wrong : List.of("", "lake, 'hush'", "lake, hush = 1", "'u', 'k', 'hush', url = 'v'",
                "'u', CSV, 'a', 'b', 'hush'", "'u', headers('a' = 'hush')")) {
            assertThatThrownBy(() -> keys(wrong)).isInstanceOf(UserException.class).hasMessageNotContaining("hush");
        }
    }

    @Test
    void secretsAreHiddenAndTheRestStaysValid() {
        Random random = new Random(1);
        List<String> calls = List.of("'u', 'k', $", "'u', 'k', $, $, 'CSV', 'a Tuple(b Int8, c Int8)'",
                "concat('u', ')'), 'k', concat($, $), CSV", "lake, secret_access_key = $, format = 'CSV'",
                "'u', 'k', $, session_token = $", "'http://me:hush@h/b/a'", "'http://h/b/a?X-Amz-Signature=hush'");
        for (int round = 0; round < 100; round++) {
            String noise = random.ints(4, 0, 8)
                    .mapToObj(List.of("\\'", "\\\\", ",", ")", "(", "`", " = ", "s3(")::get)
                    .collect(Collectors.joining());
            String query = "SELECT '" + noise + "' FROM t, s3("
                    + calls.get(round % calls.size()).replace("$", "'" + noise + "hush'") + ") WHERE kept";
            String shown = SecretText.hideInUrls(SqlText.format(SqlParser.parse(query).statement()));
            assertThat(SqlText.format(SqlParser.parse(shown).statement())).contains("kept").doesNotContain("hush");
            assertThat(SecretText.hide(query)).doesNotContain("hush");
        }
        for (String plain : List.of("s3('u', 'CSV', 'a Int8')", "s3('u', NOSIGN, CSV)", "'s3(a, b, c)'",
                "QUERY 'SELECT * FROM s3(lake, filename = \\'a\\')'")) {
            assertThat(SecretText.hideInUrls(plain)).isEqualTo(plain);
        }
        assertThat(SecretText.hideInUrls("(QUERY 'SELECT * FROM\\ns3 (\\'u\\', \\'k\\', \\'hush\\')')"))
                .isEqualTo("(QUERY 'SELECT * FROM\\ns3([HIDDEN]')");
    }
}
