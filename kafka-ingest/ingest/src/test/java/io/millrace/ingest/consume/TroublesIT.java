package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.values.text.FormatSettings;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a user is told when nothing can come. */
final class TroublesIT extends BrokerFixture {
    private static EmbeddedBroker guarded;
    private static int guardedPort;

    @BeforeAll
    static void startGuarded() throws Exception {
        guardedPort = EmbeddedBroker.freePort();
        guarded = new EmbeddedBroker(Map.of("listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GUARDED:SASL_PLAINTEXT", "inter.broker.listener.name",
                "PLAINTEXT", "sasl.enabled.mechanisms", "PLAIN", "listener.name.guarded.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"right\";"), "GUARDED",
                guardedPort);
    }

    @AfterAll
    static void stopGuarded() {
        guarded.close();
    }

    private void awaitReason(KafkaTableConsumer table, String reason) throws InterruptedException {
        table.start();
        await(() -> table.status().getFirst().stateReason().contains(reason));
        await(() -> exceptions(table).contains(reason));
    }

    @Test
    void aTopicThatDoesNotExistIsNamedAndReadOnceItDoes() throws Exception {
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of());
        awaitReason(table, "topic " + topic + " does not exist");
        broker.createTopic(topic, 1);
        produce(1, 0, 5);
        await(() -> store.rowCount() >= 5);
        await(() -> table.status().getFirst().stateReason().isEmpty());
        assertExactlyOnce();
    }

    @Test
    void anUnknownHostIsNamed() throws Exception {
        awaitReason(node.table("queue", "no-such-host.invalid:9092", topic, group, FAST, Map.of()),
                "no-such-host.invalid");
    }

    @Test
    void aRefusedPasswordIsTold() throws Exception {
        KafkaTableConsumer table = node.table("queue", "localhost:" + guardedPort, topic, group,
                Map.of("kafka_security_protocol", "sasl_plaintext", "kafka_sasl_mechanism", "PLAIN",
                        "kafka_sasl_username", "ann", "kafka_sasl_password", "wrong", "kafka_flush_interval_ms", "200"),
                Map.of());
        awaitReason(table, "Authentication failed");
    }

    @Test
    void topicsThatAPatternFindsComeAndGo() throws Exception {
        broker.createTopic("logs" + topic + "a", 1);
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), "^logs" + topic, group, FAST,
                Map.of("topic_metadata_refresh_interval_ms", "500"));
        table.start();
        String first = topic;
        topic = "logs" + first + "a";
        produce(1, 0, 5);
        await(() -> store.rowCount() >= 5);
        topic = "logs" + first + "b";
        broker.createTopic(topic, 1);
        produce(1, 0, 5);
        await(() -> store.rowCount() >= 10);
        assertExactlyOnce();
    }

    @Test
    void anInsertIntoATopicThatDoesNotExistFailsAtOnce() {
        KafkaTableSettings settings = KafkaTableSettings.parse(
                List.of(SettingValue.string(broker.bootstrap()), SettingValue.string(topic),
                        SettingValue.string(group), SettingValue.string("JSONEachRow")),
                Map.of(), KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        long startNs = System.nanoTime();
        try (KafkaTableProducer producer = new KafkaTableProducer(settings,
                new KafkaClientConfig(KafkaSection.EMPTY, settings), TestNode.SCHEMA,
                FormatSettings.defaults(ZoneOffset.UTC), "test")) {
            assertThatThrownBy(producer::begin).hasMessageContaining("Topic " + topic + " does not exist");
        }
        // Less than the minute that the client itself would take.
        assertThat(System.nanoTime() - startNs).isLessThan(30_000_000_000L);
    }
}
