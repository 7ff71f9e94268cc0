package io.millrace.ingest.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaSection.Level;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.KafkaTableSettings.SessionDefaults;
import io.millrace.ingest.settings.SettingValue;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProducerPropertiesTest {
    private static Map<String, Object> properties(Map<String, String> section) {
        return ProducerProperties.of(config(section), "test");
    }

    private static KafkaClientConfig config(Map<String, String> section) {
        KafkaTableSettings table = KafkaTableSettings.parse(
                List.of(SettingValue.string("127.0.0.1:1"), SettingValue.string("t"), SettingValue.string("g"),
                        SettingValue.string("CSV")),
                Map.of(), SessionDefaults.CLICKHOUSE);
        return new KafkaClientConfig(new KafkaSection(new Level(section, List.of()), Level.EMPTY, Level.EMPTY), table);
    }

    @Test
    void messagesMayBeLargerThanRequestsAreUnlessTheUserWantsItOtherwise() {
        assertThat(ProducerProperties.ofLarge(config(Map.of()), "test")).containsEntry("max.request.size", 16 << 20);
        assertThat(ProducerProperties.ofLarge(config(Map.of("message_max_bytes", "2000000")), "test"))
                .containsEntry("max.request.size", "2000000");
    }

    @Test
    void messagesAreAcknowledgedByAllAndWrittenOnceUnlessTheUserWantsItOtherwise() {
        assertThat(properties(Map.of())).containsEntry("acks", "all")
                .containsEntry("enable.idempotence", "true")
                .containsEntry("max.request.size", 1_000_000);
        assertThat(properties(Map.of("acks", "1"))).containsEntry("acks", "1")
                .containsEntry("enable.idempotence", "false");
        assertThat(properties(Map.of("enable_idempotence", "f"))).containsEntry("acks", "all")
                .containsEntry("enable.idempotence", "false");
        assertThatThrownBy(() -> properties(Map.of("enable_idempotence", "1", "retries", "0")))
                .hasMessage(
                        "The settings enable_idempotence = true and retries = 0 of the <kafka> section exclude each other");
    }

    /** What the Java client refused of librdkafka's values. */
    @ParameterizedTest
    @CsvSource({"message_timeout_ms,0", "message_timeout_ms,1", "message_timeout_ms,5000", "retries,0",
        "max_in_flight,1000000", "topic_metadata_refresh_interval_ms,-1", "linger_ms,0.5", "enable_idempotence,t",
        "connections_max_idle_ms,0", "socket_send_buffer_bytes,0", "compression_level,0", "socket_timeout_ms,60000"})
    void theClientTakesIt(String name, String value) {
        Map<String, Object> properties = properties(Map.of(name, value, "compression_codec", "gzip"));
        assertThatCode(() -> new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())
                .close(java.time.Duration.ZERO)).doesNotThrowAnyException();
    }
}
