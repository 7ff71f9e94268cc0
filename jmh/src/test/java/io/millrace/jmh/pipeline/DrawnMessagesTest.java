package io.millrace.jmh.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DrawnMessagesTest {
    private static List<String> messages(DrawnMessages source) {
        return IntStream.range(0, 2000).mapToObj(i -> new String(source.event(i), StandardCharsets.UTF_8)).toList();
    }

    @ParameterizedTest
    @CsvSource({"EVENTS, properties, true", "LOGS, LogAttributes, true", "METRICS, tags, true", "ORDERS, items, false"})
    void areTheSameEachTimeAndPartlyReversedAndEscaped(DrawnMessages source, String lastMember, boolean hasEscapes) {
        List<String> messages = messages(source);
        assertThat(messages).isEqualTo(messages(source));
        assertThat(messages.stream().filter(text -> text.startsWith("{\"" + lastMember)).count()).isBetween(500L, 700L);
        assertThat(messages.stream().anyMatch(text -> text.contains("\\u00"))).isEqualTo(hasEscapes);
    }
}
