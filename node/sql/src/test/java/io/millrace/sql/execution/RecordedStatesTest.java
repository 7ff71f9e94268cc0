package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The bytes of states are durable, and ClickHouse's. The first line of {@code states.tsv} names values. Each other line has a call over
 * two rows, and what ClickHouse 26.7 gave: type, result, bytes. Where we write other bytes, such as a set in another order, those follow;
 * ClickHouse read them with the same result.
 */
class RecordedStatesTest {
    static List<String> cases() throws IOException {
        try (InputStream in = RecordedStatesTest.class.getResourceAsStream("states.tsv")) {
            List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            return lines.stream().skip(1).map(line -> line + "\t" + lines.getFirst()).toList();
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("cases")
    void writesAndReadsTheStatesOfClickHouse(String line) {
        List<String> fields = List.of(line.split("\t", -1));
        String type = fields.get(1);
        String read = "finalizeAggregation(CAST(unhex('" + fields.get(3) + "') AS " + type + "))";
        String result = fields.getFirst().startsWith("groupUniq") ? "arraySort(" + read + ")" : read;
        assertThat(Blocks.text(Blocks.of(fields.getLast() + " SELECT toTypeName(" + fields.getFirst() + " AS x), ["
                + result + "], hex(x) FROM numbers(2)"))).as(fields.getFirst())
                .containsExactly(type + "|" + fields.get(2) + "|" + fields.get(fields.size() - 2));
    }

    @Test
    void refusesNumbersThatAreNotInTheEnum() {
        for (String function : List.of("min", "groupArray")) {
            assertThatThrownBy(() -> Blocks
                    .of("SELECT CAST(unhex('0105') AS AggregateFunction(" + function + ", Enum8('a' = 1)))"))
                    .isInstanceOf(UserException.class)
                    .hasMessageContaining("Cannot read a state");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        uniqCombinedState(1) | 00012CCBC234 | 01012CCBC234
        uniqHLL12State(toUInt64(1)) | 00012CCBC234 | 00010100000000000000
        topKState(1)(1) | 010101 | 01010100200000000000000000000000000000000000000000000000000000000000000000
        topKWeightedState(1)(1, 2) | 010102 | 01010200200000000000000000000000000000000000000000000000000000000000000000
            anyHeavyState(1) | 010101 | 01010100000000000000
            entropyState(1) | 010101 | 01010100000000000000
            uniqUpToState(1) | 010101 | 0101
            singleValueOrNullState(1) | 010101 | 0101
            groupArraySortedState(2)(1) | 0101 | 0101
            groupConcatState(1) | 0101 | 0131
            intervalLengthSumState(2, 1) | 010102 | 0001000000000000000102
            maxIntersectionsState(1, 2) | 010102 | 02010000000000000001000000000000000200000000000000FFFFFFFFFFFFFFFF
            avgWeightedState(1, 1) | 000000000000F03F000000000000F03F | 010000000000000001
        quantileDeterministicState(1, 1) | 01C7E6CD61000000000000F03F | 01000000000000000100000000000000010000002CCBC234
        """)
    void ownLayoutsAreMarkedAndRefuseTheBytesOfClickHouse(String call, String own, String foreign) {
        assertThat(Blocks.text(Blocks.of("SELECT hex(" + call + ")"))).containsExactly("FFFFFFFF4D01FFFF" + own);
        String type = Blocks.of("SELECT " + call).schema().field(0).type().text();
        assertThatThrownBy(() -> Blocks.of("SELECT CAST(unhex('" + foreign + "') AS " + type + ")"))
                .isInstanceOf(UserException.class)
                .hasMessageContaining(type + ": it was not written by Millrace");
    }
}
