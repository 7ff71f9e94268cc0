package io.millrace.ingest.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PositionSettingsTest {
    private static KafkaTableSettings table(String name, String value) {
        return KafkaTableSettings.parse(Stream.of("b:1", "t", "g", "CSV").map(SettingValue::string).toList(),
                Map.of(name, SettingValue.string(value)), KafkaTableSettings.SessionDefaults.CLICKHOUSE);
    }

    @Test
    void theTableOverridesTheKafkaSection() {
        KafkaSection section = new KafkaSection(
                new KafkaSection.Level(Map.of("auto_offset_reset", "latest"), List.of()), KafkaSection.Level.EMPTY,
                KafkaSection.Level.EMPTY);
        assertThat(new KafkaClientConfig(section, table("kafka_auto_offset_reset", "error")).autoOffsetReset())
                .isEqualTo("none");
        assertThat(new KafkaClientConfig(section, table("kafka_gap_policy", "error")).autoOffsetReset())
                .isEqualTo("latest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-01-31", "2026-01-31 00:00", "2026-01-31T00:00:00.000Z", "2026-01-30 22:00:00-02:00"})
    void readsTimes(String text) {
        assertThat(table("kafka_start_timestamp", text).positions().startTime())
                .hasValue(Instant.parse("2026-01-31T00:00:00Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1769817600", "2026-02-30", "1969-12-31", "2026-01-31 25:00", "2026-01-31 00:00+19:00",
        "soon"})
    void namesABadValue(String text) {
        for (String name : List.of("kafka_start_timestamp", "kafka_gap_policy", "kafka_auto_offset_reset")) {
            assertThatThrownBy(() -> table(name, text)).isInstanceOf(UserException.class)
                    .hasMessageContainingAll(name, text);
        }
    }
}
