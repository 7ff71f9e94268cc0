package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.TopicIds;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Brokers of before Kafka 2.8 and 2.3, as far as what they know of requests makes them so. */
final class OldBrokersIT extends BrokerFixture {
    /** Topics have no ids. */
    private static final Map<ApiKeys, Integer> BEFORE_2_8 = Map.of(ApiKeys.METADATA, 9, ApiKeys.FETCH, 11,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS, -1, ApiKeys.PRODUCE, 8);
    /** And members of groups no names. */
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
        broker.createTopic(topic, 2);
    }

    private KafkaTableConsumer start() {
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of());
        table.start();
        return table;
    }

    @Test
    void anUpgradeThatGivesTopicsIdsRepeatsNothing() throws Exception {
        old.become(BEFORE_2_8);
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
        old.become(BEFORE_2_8);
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
