package io.millrace.ingest.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.ingest.group.Roster;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaSection.Level;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.KafkaTableSettings.SessionDefaults;
import io.millrace.ingest.settings.SettingValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KafkaConnectionTest {
    /** Clients that nobody answers. */
    private static KafkaConnection connection(String protocol) {
        return connection(Map.of("group_protocol", protocol), "node");
    }

    private static KafkaConnection connection(Map<String, String> values, String instanceId) {
        return connection(values, "client", instanceId);
    }

    private static KafkaConnection connection(Map<String, String> values, String clientId, String instanceId) {
        KafkaTableSettings table = KafkaTableSettings.parse(
                List.of(SettingValue.string("127.0.0.1:1"), SettingValue.string("t"), SettingValue.string("g"),
                        SettingValue.string("CSV")),
                Map.of(), SessionDefaults.CLICKHOUSE);
        KafkaSection section = new KafkaSection(new Level(values, List.of()), Level.EMPTY,
                Level.EMPTY);
        return new KafkaConnection(new KafkaClientConfig(section, table), "g", clientId, instanceId, 2, 500,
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

    @Test
    void aSettingSelectsKafkasConsumerWithTheClassicProtocol() {
        try (KafkaConnection connection = connection(Map.of("group_member", "kafka_consumer"), "node")) {
            RecordSource opened = connection.open(0);
            opened.close(Duration.ZERO, Departure.RETURN);
            assertThat(opened).isInstanceOf(KafkaRecordSource.class);
        }
        assertThatThrownBy(() -> connection(Map.of("group_member", "java"), "node"))
                .hasMessageContaining("group_member")
                .hasMessageContaining("kafka_consumer");
    }

    @Test
    void aConfiguredInstanceIdOnlyBeginsTheNameOfEachTablesMember() {
        try (KafkaConnection connection = connection(Map.of("group_instance_id", "east"), "node-db-one");
                OutsideView view = connection.newView(List.of("t")).orElseThrow()) {
            assertThat(view.isOurs(new Roster.Member("east-node-db-one-1", "", Set.of()))).isTrue();
            assertThat(view.isOurs(new Roster.Member("east-1", "", Set.of()))).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app                           | app-1
            app,team=data                 | app,team=data-1
            app,ws_az=a,ws_dfat=true      | app-1,ws_az=a,ws_dfat=true
            warpstream_az=a,ws_dfat=true  | -1,warpstream_az=a,ws_dfat=true
            """)
    void theNumberOfAConsumerLeavesTheFlagsOfItsClientIdAlone(String given, String expected) {
        try (KafkaConnection connection = connection(Map.of(), given, "node")) {
            assertThat(connection.clientId(1)).isEqualTo(expected);
        }
    }
}
