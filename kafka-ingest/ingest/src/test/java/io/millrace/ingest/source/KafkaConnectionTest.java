package io.millrace.ingest.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaSection.Level;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.KafkaTableSettings.SessionDefaults;
import io.millrace.ingest.settings.SettingValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class KafkaConnectionTest {
    /** Clients that nobody answers. */
    private static KafkaConnection connection(String protocol) {
        KafkaTableSettings table = KafkaTableSettings.parse(
                List.of(SettingValue.string("127.0.0.1:1"), SettingValue.string("t"), SettingValue.string("g"),
                        SettingValue.string("CSV")),
                Map.of(), SessionDefaults.CLICKHOUSE);
        KafkaSection section = new KafkaSection(new Level(Map.of("group_protocol", protocol), List.of()), Level.EMPTY,
                Level.EMPTY);
        return new KafkaConnection(new KafkaClientConfig(section, table), "g", "client", "node", 2, 500,
                Duration.ofSeconds(1));
    }

    private static boolean hasName(KafkaConnection connection, int consumerIndex) {
        RecordSource opened = connection.open(consumerIndex);
        opened.close(Duration.ZERO, Departure.RETURN);
        return opened instanceof SharingRecordSource || ((KafkaRecordSource) opened).isStatic();
    }

    @Test
    void consumersThatAreRefusedTheNewerProtocolTogetherKeepTheirNames() {
        try (KafkaConnection connection = connection("consumer")) {
            assertThat(hasName(connection, 0) && hasName(connection, 1)).isTrue();
            connection.fallBack(0);
            connection.fallBack(1);
            assertThat(hasName(connection, 0)).isTrue();
        }
    }

    @Test
    void brokersThatDoNotKnowNamesAreAskedForNone() {
        try (KafkaConnection connection = connection("classic")) {
            assertThat(hasName(connection, 0)).isTrue();
            connection.fallBack(0);
            assertThat(hasName(connection, 0)).as("Kafka's own consumer is tried first").isTrue();
            connection.fallBack(0);
            assertThat(hasName(connection, 0)).isFalse();
        }
    }
}
