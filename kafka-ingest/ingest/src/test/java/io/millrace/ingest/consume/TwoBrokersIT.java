package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A second broker fails while a table rests. */
@EnabledIfSystemProperty(named = "kafka.failover", matches = "true", disabledReason = "waits for the brokers' timeouts")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TwoBrokersIT extends BrokerFixture {
    @Test
    @Order(1) // it creates the topic of the groups
    void aTableSurvivesTheLossOfItsCoordinatorAndLeader() throws Exception {
        try (Admin admin = broker.admin()) {
            KafkaTableConsumer table;
            try (EmbeddedBroker second = new EmbeddedBroker(broker, 2, broker.controllerPort())) {
                create(admin, "__consumer_offsets", Map.of(0, List.of(2, 1)));
                create(admin, topic, Map.of(0, List.of(1, 2), 1, List.of(2, 1)));
                table = restingTable(second);
                assertThat(admin.describeConsumerGroups(List.of(group)).all().get().get(group).coordinator().id())
                        .isEqualTo(2);
            }
            var rebalanced = table.status().getFirst().lastRebalanceTime();
            readsOn();
            assertThat(table.status().getFirst().lastRebalanceTime()).isEqualTo(rebalanced);
            table.close();
            assertThat(admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(topic, 1))
                    .offset()).isEqualTo(2);
            assertThat(admin.describeConsumerGroups(List.of(group)).all().get().get(group).members()).isEmpty();
        }
    }

    @Test
    void aTableLeavesALeaderThatWasReplacedAndDoesNotKnowIt() throws Exception {
        OldBroker relay = new OldBroker();
        relay.startBefore(broker.controllerPort());
        try (Admin admin = broker.admin(); EmbeddedBroker second = new EmbeddedBroker(broker, 3, relay.port())) {
            try (relay) { // without it, the controller misses the second broker
                create(admin, topic, Map.of(0, List.of(1, 3), 1, List.of(3, 1)));
                restingTable(broker);
                second.freezeMetadata();
            }
            readsOn();
        }
    }

    private static void create(Admin admin, String name, Map<Integer, List<Integer>> replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, replicas))).all().get();
    }

    private KafkaTableConsumer restingTable(EmbeddedBroker bootstrap) throws Exception {
        produce(2, 0, 2);
        KafkaTableConsumer table = node.table("queue", bootstrap.bootstrap(), topic, group, FAST,
                Map.of("metadata_max_age_ms", "500", "heartbeat_interval_ms", "500"));
        table.start();
        await(() -> store.rowCount() == 2);
        await(() -> Thread.getAllStackTraces()
                .keySet()
                .stream()
                .noneMatch(each -> each.getName().endsWith(".queue-0")));
        return table;
    }

    private boolean isOneBrokerLeft() {
        try (var producer = broker.producer(Map.of())) { // a new client asks the first broker
            return producer.partitionsFor(topic).stream().allMatch(each -> each.inSyncReplicas().length == 1);
        }
    }

    private void readsOn() throws Exception {
        await(this::isOneBrokerLeft);
        produceRaw(1, "{\"id\":2}");
        await(() -> store.rowCount() == 3);
        assertExactlyOnce();
    }
}
