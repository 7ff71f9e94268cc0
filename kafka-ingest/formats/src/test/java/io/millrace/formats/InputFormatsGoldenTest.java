package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every input format against what ClickHouse 26.7 made of the same bytes, and the rules where Millrace reads with more care. */
final class InputFormatsGoldenTest {
    static List<Golden> jsonEachRow() {
        return Golden.load("json-each-row.txt");
    }

    static List<Golden> otherFormats() {
        return Stream.of("other-formats.txt", "wide-and-ip-inputs.txt")
                .flatMap(file -> Golden.load(file).stream())
                .toList();
    }

    static List<Golden> inputRules() {
        return Stream.of("input-rules.txt", "csv-rules.txt", "wide-and-ip-rules.txt", "differences.txt")
                .flatMap(file -> Golden.load(file).stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource
    void inputRules(Golden golden) {
        assertThat(golden.actual()).isEqualTo(golden.expected());
    }

    @ParameterizedTest
    @MethodSource
    void otherFormats(Golden golden) {
        assertThat(golden.actual()).isEqualTo(golden.expected());
    }

    @ParameterizedTest
    @MethodSource
    void jsonEachRow(Golden golden) {
        assertThat(golden.actual()).isEqualTo(golden.expected());
    }
}
