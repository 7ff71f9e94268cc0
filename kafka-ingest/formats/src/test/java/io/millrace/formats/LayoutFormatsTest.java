package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON documents, CustomSeparated, Template and Regexp. The file has ClickHouse 26.7's rows, or the code of its error. */
final class LayoutFormatsTest {
    private static final List<Golden> CASES = Golden.load("layout-inputs.txt");
    private static final Schema SCHEMA = Golden.schema("a UInt32, s String");

    @ParameterizedTest
    @FieldSource("CASES")
    void readsAsClickHouseDoes(Golden golden) {
        String actual = golden.actual();
        assertThat(actual.replaceFirst("(?s)^(! \\d+).*", "$1")).as("%s: %s", Golden.text(golden.input()), actual)
                .isEqualTo(golden.expected());
    }

    @Test
    @Timeout(60)
    void damagedInputGivesWholeRowsOrAnError() {
        Random random = new Random(15);
        for (Golden golden : CASES) {
            FormatSettings forgiving = golden.settings().with("input_format_allow_errors_ratio", "1");
            for (int i = 0; i < 40; i++) {
                byte[] b = Arrays.copyOf(golden.input(),
                        i % 3 == 0 ? 1 + random.nextInt(golden.input().length) : golden.input().length);
                b[random.nextInt(b.length)] = i % 5 == 0 ? (byte) random.nextInt() : b[random.nextInt(b.length)];
                BlockBuilder to = new BlockBuilder(golden.schema(), 4);
                try {
                    int rows = InputFormats
                            .decoder(golden.format(), golden.schema(), i % 2 == 0 ? forgiving : golden.settings())
                            .decode(b, 0, b.length, to);
                    assertThat(to.build().columns()).allMatch(column -> column.rowCount() == rows);
                } catch (UserException e) {
                    assertThat(e.code()).isNotEqualTo(ErrorCode.LOGICAL_ERROR);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Template", "CustomSeparated", "Regexp"})
    void aBodyMayBeCutAnywhere(String format) {
        FormatSettings settings = Golden.DEFAULTS.with(Map.of("format_template_row_format", "${a:CSV}::${s:CSV}",
                "format_template_resultset_format", "${data}\n1",
                "format_custom_escaping_rule", "CSV", "format_custom_field_delimiter", "::",
                "format_custom_result_after_delimiter", "1", "format_regexp", "(\\d+)::(.*)",
                "format_regexp_skip_unmatched", "1"));
        Random random = new Random(3);
        String rows = IntStream.range(0, 15_000)
                .mapToObj(i -> i + "\t" + "é".repeat(random.nextInt(5)) + "\n")
                .collect(Collectors.joining());
        byte[] body = (rows.replace("\t", "::") + "1").getBytes(StandardCharsets.UTF_8);
        StreamDecoder decoder = new StreamDecoder(format, SCHEMA, settings, StreamDecoder.Limits.DEFAULT,
                () -> new BlockBuilder(SCHEMA, 16), null);
        for (int at = 0; at < body.length; at++) {
            decoder.feed(body, at, 1);
            assertThat(decoder.next()).isNull();
        }
        decoder.finish();
        assertThat(Golden.tsv(decoder.next().build())).isEqualTo(rows);
    }

    private static String read(String format, String input, String regexp) {
        return new Golden(format, SCHEMA, Golden.DEFAULTS.with("format_regexp", regexp),
                input.getBytes(StandardCharsets.UTF_8), "", "").actual();
    }

    /** ClickHouse makes one row of defaults of the first two. */
    @Test
    void findsTheDataOfADocumentWhoseKeysAreInAnotherOrder() {
        assertThat(read("JSON", "{\"rows\":2,\"data\":[{\"a\":1},{\"a\":2}],\"meta\":[]}", "")).isEqualTo("1\t\n2\t\n");
        assertThat(read("JSON", "{\"data\":[{\"a\":1}]}", "")).isEqualTo("1\t\n");
        assertThat(read("JSON", "{\"data\":[{\"a\":1}],\"a\":5}", "")).isEqualTo("5\t\n");
    }

    @Test
    void errorsNameThePlace() {
        assertThat(read("JSONColumns", "{\"a\":[1,2,\"x\"]}", "")).contains("column a", "at row 3");
        assertThat(read("JSONStringsEachRow", "{\"a\":\"1x\"}", "")).contains("'1x'", "key a", "at row 1");
        assertThat(read("Regexp", "1 a\n2x b", "(.*) (.*)")).contains("'2x'", "column a", "at row 2");
    }

    @Test
    void readsSomeInputThatClickHouseRejects() {
        assertThat(read("CustomSeparated", "1\tx", "")).isEqualTo("1\tx\n");
        assertThat(read("JSON", "{\"meta\":[],\"other\":1,\"data\":[{\"a\":1}]}", "")).isEqualTo("1\t\n");
        assertThat(read("JSONStrings", "{\"meta\":[],\"data\":[{\"a\":\"1\",\"s\":\"x\"}]}", "")).isEqualTo("1\tx\n");
        assertThat(read("JSONCompactStrings", "{\"meta\":[],\"data\":[[\"NULL\",\"x\"]]}", "")).isEqualTo("0\tx\n");
    }

    @Test
    void regexpKeepsTabsAndFillsMissingGroups() {
        assertThat(read("Regexp", ":a\tb", "(\\d+)?:(.*)")).isEqualTo("0\ta\\tb\n");
    }

    @Test
    @Timeout(20)
    void regexpIsBounded() {
        assertThat(read("Regexp", "1".repeat(20_000), "(1+)+(b)")).contains("does not match");
        assertThat(read("Regexp", "1", "((1{1000}){1000}){1000}")).contains("too large");
    }
}
