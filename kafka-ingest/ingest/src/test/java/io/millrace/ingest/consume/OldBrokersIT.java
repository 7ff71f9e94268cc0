package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.LogProbe;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers of before Kafka 2.8 and 2.3, as far as what they know of requests makes them so. */
final class OldBrokersIT extends BrokerFixture {
    /** Topics have no ids, and members of groups no names. */
    private static final Map<ApiKeys, Integer> BEFORE_2_3 = Map.of(ApiKeys.METADATA, 7, ApiKeys.FETCH, 10,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS, -1, ApiKeys.JOIN_GROUP, 4, ApiKeys.SYNC_GROUP, 2, ApiKeys.HEARTBEAT, 2,
            ApiKeys.LEAVE_GROUP, 2, ApiKeys.OFFSET_COMMIT, 6, ApiKeys.PRODUCE, 7);

    private static OldBroker old;

    @BeforeAll
    static void startBroker() throws Exception {
        old = new OldBroker();
        broker = new EmbeddedBroker(Map.of("advertised.listeners", "PLAINTEXT://localhost:" + old.port()));
        old.startBefore(broker);
    }

    @AfterAll
    static void stopRelay() throws Exception {
        old.close();
    }

    @BeforeEach
    void createTopic() throws Exception {
        old.become(Map.of());
        old.needWait(0);
        broker.createTopic(topic, 2);
    }

    private KafkaTableConsumer start() {
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of());
        table.start();
        return table;
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2000})
    void oldMessagesAreReadFromSlowTieredStorage(int waitMs) throws Exception {
        produce(2, 0, 20);
        old.needWait(waitMs);
        KafkaTableSettings settings = KafkaTableSettings.parse(
                Stream.of(broker.bootstrap(), topic, group, "LineAsString").map(SettingValue::string).toList(),
                Map.of(),
                KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        KafkaClientConfig config = new KafkaClientConfig(KafkaSection.EMPTY, settings);

        assertThat(new TopicPeek(config, () -> {}).sample(topic, 20, Optional.empty()).messages()).hasSize(20);
        List<SourceRange> ranges;
        try (HistoryReader history = new HistoryReader(settings, config, "history")) {
            ranges = history.holdings();
            assertThat(history.earliestTimesMs(ranges)).hasSize(2);
        }
        assertThat(new RangeReader(settings, "queue", new Schema(List.of(new Field("line", StringType.STRING))),
                Set.of("line"), FormatSettings.defaults(ZoneOffset.UTC), WAIT).read(config, "repair", ranges)
                .rowCount())
                .isEqualTo(20);
        try (KafkaConnection connection = new KafkaConnection(config, group, "probe", "probe", 1, 1, WAIT);
                LogProbe probe = connection.newProbe().orElseThrow()) {
            assertThat(probe.firstMessages(probe.bounds(probe.partitions(List.of(topic))))).hasSize(2);
        }
    }

    @Test
    void anUpgradeThatGivesTopicsIdsRepeatsNothing() throws Exception {
        old.become(OldBroker.BEFORE_2_8);
        produce(2, 0, 20);
        KafkaTableConsumer table = start();
        await(() -> store.rowCount() >= 20);
        assertThat(node.ledger(group, topic, 0).topicId()).isEqualTo(TopicIds.UNTOLD);
        old.become(Map.of());
        produce(2, 20, 20);
        await(() -> store.rowCount() >= 40);
        table.stop(WAIT, Departure.LEAVE);
        start();
        produce(2, 40, 20);
        await(() -> store.rowCount() >= 60);
        await(() -> !node.ledger(group, topic, 0).topicId().equals(TopicIds.UNTOLD));
        assertExactlyOnce();
    }

    @Test
    void brokersThatLeaveTheIdOutForAWhileStopNothing() throws Exception {
        produce(2, 0, 20);
        KafkaTableConsumer table = start();
        await(() -> store.rowCount() >= 20);
        String topicId = node.ledger(group, topic, 0).topicId();
        old.become(OldBroker.BEFORE_2_8);
        produce(2, 20, 20);
        await(() -> store.rowCount() >= 40);
        table.stop(WAIT, Departure.LEAVE);
        start();
        produce(2, 40, 20);
        await(() -> store.rowCount() >= 60);
        old.become(Map.of());
        produce(2, 60, 20);
        await(() -> store.rowCount() >= 80);
        assertExactlyOnce();
        assertThat(node.ledger(group, topic, 0).topicId()).isEqualTo(topicId);
    }

    @Test
    void groupsWithoutStaticMembershipAreJoined() throws Exception {
        old.become(BEFORE_2_3);
        produce(2, 0, 20);
        start();
        await(() -> store.rowCount() >= 20);
        assertExactlyOnce();
    }
}
