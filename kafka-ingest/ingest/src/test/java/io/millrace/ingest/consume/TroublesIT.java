package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.OutsideView;
import io.millrace.values.text.FormatSettings;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.producer.ProducerRecord;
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
                "PLAINTEXT", "connections.max.reauth.ms", "1500", "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.guarded.plain.sasl.jaas.config",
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

    /** Stalls after 2.5 s. */
    private KafkaTableConsumer impatientTable(String name, Map<String, String> settings) {
        Tuning usual = TestNode.TUNING;
        node.tuning = new Tuning(usual.maxBlockBytes(), usual.revokeDeadline(), usual.brokerTimeout(),
                usual.longestPause(),
                usual.fencedPause(), usual.hangTimeout(), Duration.ofSeconds(1));
        KafkaTableConsumer table = node.table(name, broker.bootstrap(), topic, group, settings,
                Map.of("metadata_max_age_ms", "500"));
        table.start();
        return table;
    }

    @Test
    void aConsumerWhoseThreadHangsIsShownStalledWithItsLagUnlessItIsPaused() throws Exception {
        broker.createTopic(topic, 1);
        AtomicBoolean isArmed = new AtomicBoolean();
        CompletableFuture<Void> hung = new CompletableFuture<>();
        CompletableFuture<Void> freed = new CompletableFuture<>();
        node.failpoints = name -> {
            if (name.equals(ConsumerFailpoints.AFTER_POLL) && isArmed.get()) {
                hung.complete(null);
                freed.join();
            }
        };
        KafkaTableConsumer table = impatientTable("queue", FAST);
        try {
            produce(1, 0, 2);
            await(() -> table.status()
                    .getFirst()
                    .assignments()
                    .stream()
                    .anyMatch(each -> each.committedOffset().orElse(0) == 2));
            isArmed.set(true);
            await(hung::isDone);
            produce(1, 2, 3);
            await(() -> table.status().getFirst().stateReason().contains("with a lag of 3"));
            ConsumerStatus stalled = table.status().getFirst();
            assertThat(stalled.state()).isEqualTo(ConsumerState.STALLED);
            assertThat(stalled.assignments().getFirst().lag()).hasValue(3);
            assertThat(stalled.assignments().getFirst().standing().lagMessages()).hasValue(3L);
            table.pause(topic, 0);
            await(() -> table.status().getFirst().stalled().isEmpty());
            table.resume(topic, 0);
            await(() -> table.status().getFirst().stalled().isPresent());
        } finally {
            freed.complete(null);
        }
        await(() -> store.rowCount() >= 5 && table.status().getFirst().state() == ConsumerState.CONSUMING);
        assertExactlyOnce();
    }

    /** A stall ends only when the ledger reaches the end that the survey sees. */
    @Test
    void markersAndAbortedMessagesLeaveNothingWaiting() throws Exception {
        broker.createTopic(topic, 1);
        impatientTable("queue", FAST);
        try (var producer = broker.producer(Map.of("transactional.id", group));
                KafkaConnection connection = node.connection(broker.bootstrap(), topic, group);
                OutsideView view = connection.newView(List.of("^" + topic + "$")).orElseThrow()) {
            producer.initTransactions();
            for (int i = 0; i < 2; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "{}".getBytes(StandardCharsets.UTF_8))).get();
                if (i == 0) {
                    producer.abortTransaction();
                }
            }
            await(() -> view.partitions().values().stream().anyMatch(seen -> seen.endOffsetExclusive() == 2));
            await(() -> node.ledger(group, topic, 0) != null && node.ledger(group, topic, 0).nextOffset() == 2);
        }
    }

    @Test
    void anotherAssignorIsNamedAndWhatNobodyReadsIsShownWithItsLag() throws Exception {
        String otherTopic = topic + "-other";
        broker.createTopic(topic, 1);
        broker.createTopic(otherTopic, 1);
        produce(1, 0, 4);
        KafkaTableConsumer other = node.table("old", broker.bootstrap(), otherTopic, group, FAST,
                Map.of("partition_assignment_strategy", "range", "group_member", "kafka_consumer"));
        other.start();
        await(() -> assigned(other) == 1);
        KafkaTableConsumer table = impatientTable("queue",
                Map.of("kafka_flush_interval_ms", "200", "kafka_consumer_reschedule_ms", "50"));
        await(() -> table.status()
                .getFirst()
                .stateReason()
                .matches(".*the assignor range \\(client ids: millrace-node1-db-old\\).*lag of 4: no consumer.*"));
        assertThat(table.status().getFirst().assignedAndUnowned()).singleElement().satisfies(shown -> {
            assertThat(shown.phase()).isEqualTo(PartitionPhase.UNOWNED);
            assertThat(shown.standing().lagMessages()).hasValue(4L);
        });
        await(() -> exceptions(table).matches("(?s).*is replaced, retrying in \\d{4} ms.*"));
        other.close();
        await(() -> store.rowCount() >= 4 && table.status().getFirst().stateReason().isEmpty());
        assertExactlyOnce();
    }

    @Test
    void anUnknownHostIsNamed() throws Exception {
        awaitReason(node.table("queue", "no-such-host.invalid:9092", topic, group, FAST, Map.of()),
                "no-such-host.invalid");
    }

    @Test
    void aRefusedPasswordIsToldWhileTheRightOneReadsAndLogsInAgain() throws Exception {
        guarded.createTopic(topic, 1);
        KafkaTableConsumer right = tableWithPassword("right");
        right.start();
        produceGuarded();
        await(() -> store.rowCount() == 1);
        assertThat(Thread.getAllStackTraces().keySet()).as("threads of Kafka's own group member")
                .noneMatch(thread -> thread.getName().endsWith("| " + group + "right"));
        KafkaTableConsumer wrong = tableWithPassword("wrong");
        awaitReason(wrong, "Authentication failed");
        await(() -> renewedLogins() >= 2); // heartbeats and fetches
        produceGuarded();
        await(() -> store.rowCount() == 2);
        assertThat(assigned(wrong)).isZero();
        assertThat(exceptions(right)).doesNotContain("Authentication");
    }

    private KafkaTableConsumer tableWithPassword(String password) {
        return node.table(password, "localhost:" + guardedPort, topic, group + password,
                Map.of("kafka_security_protocol", "sasl_plaintext", "kafka_sasl_mechanism", "PLAIN",
                        "kafka_sasl_username", "ann", "kafka_sasl_password", password, "kafka_flush_interval_ms",
                        "200"),
                Map.of("heartbeat_interval_ms", "300"));
    }

    private void produceGuarded() throws Exception {
        try (var producer = guarded.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, "k", "{\"id\":1}".getBytes(StandardCharsets.UTF_8))).get();
        }
    }

    private static double renewedLogins() {
        var beans = ManagementFactory.getPlatformMBeanServer();
        try {
            double count = 0;
            for (var name : beans.queryNames(
                    new ObjectName("kafka.server:type=socket-server-metrics,listener=GUARDED,networkProcessor=*"),
                    null)) {
                count += (double) beans.getAttribute(name, "successful-reauthentication-total");
            }
            return count;
        } catch (JMException e) {
            throw new AssertionError(e);
        }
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
