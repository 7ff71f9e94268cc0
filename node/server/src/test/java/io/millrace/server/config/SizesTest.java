package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingType;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a size such as {@code 10G} means in a query setting, in a quota and in the section {@code logger}. */
final class SizesTest {
    private static final long SEED = 20_261_229;

    private static String valueOrCode(Supplier<String> read) {
        try {
            return read.get();
        } catch (UserException e) {
            return e.code().name();
        }
    }

    private static String setting(String text) {
        return valueOrCode(() -> SettingType.UINT64.canonical("s", text))
                .replace("CANNOT_PARSE_INPUT_ASSERTION_FAILED", "CANNOT_PARSE");
    }

    private static String quota(String text) {
        return valueOrCode(() -> {
            var quota = (AccessStatement.DefineQuota) SqlParser
                    .parse("CREATE QUOTA q FOR INTERVAL 1 hour MAX read_bytes = '" + text + "'")
                    .statement();
            return SqlText.format(quota.intervals().getFirst().limits().getFirst().max());
        });
    }

    private static String logger(String text) {
        try {
            return "" + LoggerSection.parse(ConfigFiles.ofYaml("logger: {size: '" + text + "'}")).rotation().maxBytes();
        } catch (ConfigException e) {
            assertThat(e).hasMessageContaining("must be a size such as 100M");
            return "refused";
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0             | 0                   | 0             | 1
            007           | 7                   | 7             | 7
            10K           | 10000               | 10000         | 10240
            10k           | 10000               | 10000         | 10240
            10Ki          | 10240               | 10240         | refused
            10ki          | 10240               | 10240         | refused
            10KI          | 10240               | BAD_ARGUMENTS | refused
            10M           | 10000000            | 10000000      | 10485760
            10m           | 10000000            | BAD_ARGUMENTS | 10485760
            1G            | 1000000000          | 1000000000    | 1073741824
            1Gi           | 1073741824          | 1073741824    | refused
            1T            | 1000000000000       | 1000000000000 | refused
            1Ti           | 1099511627776       | 1099511627776 | refused
            1P            | 1000000000000000    | BAD_ARGUMENTS | refused
            1Pi           | 1125899906842624    | BAD_ARGUMENTS | refused
            1E            | CANNOT_PARSE        | BAD_ARGUMENTS | refused
            1e3           | 1000                | BAD_ARGUMENTS | refused
            1.5           | 1                   | BAD_ARGUMENTS | refused
            1.5K          | CANNOT_PARSE        | 1500          | refused
            1.5Ki         | CANNOT_PARSE        | 1536          | refused
            1 K           | CANNOT_PARSE        | BAD_ARGUMENTS | 1024
            ' 1K '        | 1000                | BAD_ARGUMENTS | 1024
            1KB           | CANNOT_PARSE        | BAD_ARGUMENTS | refused
            1i            | CANNOT_PARSE        | BAD_ARGUMENTS | refused
            K             | CANNOT_PARSE        | BAD_ARGUMENTS | refused
            -1K           | CANNOT_PARSE        | BAD_ARGUMENTS | refused
            999999999999  | 999999999999        | 999999999999  | 999999999999
            1000000000000 | 1000000000000       | 1000000000000 | refused
            16777216Ti    | CANNOT_CONVERT_TYPE | BAD_ARGUMENTS | refused
            """)
    void eachPlaceHasItsOwnSpellings(String text, String inSetting, String inQuota, String inLogger) {
        assertThat(List.of(setting(text), quota(text), logger(text))).containsExactly(inSetting, inQuota, inLogger);
    }

    @Test
    void aSizeIsItsNumberTimesThePowerOfItsUnit() {
        Random random = new Random(SEED);
        for (int i = 0; i < 1000; i++) {
            long number = 1L + random.nextInt(8000);
            int power = 1 + random.nextInt(5);
            char letter = "KMGTP".charAt(power - 1);
            char unit = random.nextBoolean() ? letter : Character.toLowerCase(letter);
            boolean isBinary = random.nextBoolean();
            String text = "" + number + unit + (isBinary ? "i" : "");
            String binary = "" + (number << (10 * power));
            String value = isBinary ? binary : number + "000".repeat(power);

            assertThat(List.of(setting(text), quota(text), logger(text))).as("%s, seed %d", text, SEED)
                    .containsExactly(value, "kKMGT".indexOf(unit) >= 0 ? value : "BAD_ARGUMENTS",
                            power <= 3 && !isBinary ? binary : "refused");
        }
    }
}
