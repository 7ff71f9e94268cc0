package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.source.Departure;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.LeaderLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Brokers that fail, are cut off or restart while a table reads. Two cases run in every build, and the others with
 * the profile {@code slow}.
 */
final class TwoBrokersIT extends BrokerFixture {
    private static final Map<String, String> QUICK = Map.of("metadata_max_age_ms", "500", "heartbeat_interval_ms",
            "500");
    private static final AtomicInteger BROKER_IDS = new AtomicInteger(1);
    /** Clients reach the first broker through it. */
    private static OldBroker front;

    @BeforeAll
    static void startBroker() throws Exception {
        front = new OldBroker();
        broker = new EmbeddedBroker(Map.of("advertised.listeners", "PLAINTEXT://localhost:" + front.port(),
                "broker.heartbeat.interval.ms", "250", "broker.session.timeout.ms", "3000"));
        front.startBefore(broker);
    }

    @AfterAll
    static void stopRelay() throws Exception {
        front.close();
    }

    /** For a test that places the topic of the groups itself. */
    private static void startAnew() throws Exception {
        broker.close();
        front.close();
        startBroker();
    }

    @Test
    void tablesLeaveALeaderThatWasReplacedAndDoesNotKnowIt() throws Exception {
        readFromAReplacedLeader(false);
    }

    @Test
    @Tag("slow")
    void tablesLeaveAReplacedLeaderThatWasTheirCoordinatorToo() throws Exception {
        startAnew();
        readFromAReplacedLeader(true);
    }

    /** The topic has one partition, so the tables have no reason to ask the first broker anything about it. */
    private void readFromAReplacedLeader(boolean isCoordinator) throws Exception {
        int id = BROKER_IDS.incrementAndGet();
        StoreSink.Store otherStore = new StoreSink.Store();
        OldBroker relay = new OldBroker();
        relay.startBefore(broker.controllerPort());
        try (Admin admin = broker.admin();
                EmbeddedBroker second = new EmbeddedBroker(broker, id, relay.port(), false);
                TestNode other = new TestNode("node2", zooKeeper, otherStore)) {
            try (relay) { // without it, the controller misses the second broker
                create(admin, "__consumer_offsets", Map.of(0, isCoordinator ? List.of(id, 1) : List.of(1)));
                create(admin, topic, Map.of(0, List.of(id, 1)));
                produce(1, 0, 2);
                other.table("busy", second.bootstrap(), topic, group + "-busy", FAST, quick("kafka_consumer")).start();
                restingTable(second);
                await(() -> otherStore.rowCount() == 2);
                second.freezeMetadata();
            }
            await(() -> hasInSync(topic, 1));
            produceRaw(0, "{\"id\":2}");
            await(() -> store.rowCount() >= 3 && otherStore.rowCount() >= 3);
            assertExactlyOnce();
            otherStore.assertOnce(3);
            try (KafkaConnection misled = node.connection(second.bootstrap(), topic, group)) {
                LeaderLog log = misled.lookupLog(new TopicPartition(topic, 0)).orElseThrow();
                assertThat(log.bounds().endOffsetExclusive()).as("the end at the new leader").isEqualTo(3);
            }
        }
    }

    /** Before Kafka 3.2 a leader that returns under its name is told that it follows, so nobody watches the topic. */
    @Test
    void partitionsAreReadThatWereAddedAfterTheGroupsLeaderReturned() throws Exception {
        front.become(Map.of(ApiKeys.JOIN_GROUP, 7));
        broker.createTopic(topic, 1);
        StoreSink.Store otherStore = new StoreSink.Store();
        try (Admin admin = broker.admin(); TestNode other = new TestNode("node2", zooKeeper, otherStore)) {
            for (int life = 1; life <= 2; life++) {
                List<KafkaTableConsumer> tables = List.of(
                        node.table("queue", broker.bootstrap(), topic, group, FAST, QUICK),
                        other.table("busy", broker.bootstrap(), topic, group + "-busy", FAST, quick("kafka_consumer")));
                tables.forEach(KafkaTableConsumer::start);
                produce(1, life, 1);
                await(() -> store.rowCount() == produced.size() && otherStore.rowCount() == produced.size());
                if (life == 1) {
                    tables.forEach(table -> table.stop(WAIT, Departure.RETURN));
                }
            }
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
            produceRaw(1, "{\"id\":3}");
            await(() -> store.rowCount() >= 3 && otherStore.rowCount() >= 3);
            assertExactlyOnce();
            otherStore.assertOnce(3);
        } finally {
            front.become(Map.of());
        }
    }

    @Test
    @Tag("slow")
    void aTableSurvivesTheLossOfItsCoordinatorAndLeader() throws Exception {
        startAnew();
        int id = BROKER_IDS.incrementAndGet();
        try (Admin admin = broker.admin()) {
            KafkaTableConsumer table;
            try (EmbeddedBroker second = new EmbeddedBroker(broker, id, broker.controllerPort(), false)) {
                create(admin, "__consumer_offsets", Map.of(0, List.of(id, 1)));
                create(admin, topic, Map.of(0, List.of(1, id), 1, List.of(id, 1)));
                produce(2, 0, 2);
                table = restingTable(second);
                assertThat(admin.describeConsumerGroups(List.of(group)).all().get().get(group).coordinator().id())
                        .isEqualTo(id);
            }
            var rebalanced = table.status().getFirst().lastRebalanceTime();
            await(() -> hasInSync(topic, 1));
            produceRaw(1, "{\"id\":2}");
            await(() -> store.rowCount() >= 3);
            assertExactlyOnce();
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
    @Tag("slow")
    void aRollingRestartOfThreeBrokersStoresEveryMessageOnce() throws Exception {
        startAnew();
        int b = BROKER_IDS.incrementAndGet();
        int c = BROKER_IDS.incrementAndGet();
        AtomicBoolean isOver = new AtomicBoolean();
        try (Admin admin = broker.admin();
                EmbeddedBroker second = new EmbeddedBroker(broker, b, broker.controllerPort(), true);
                EmbeddedBroker third = new EmbeddedBroker(broker, c, broker.controllerPort(), true);
                TestNode other = new TestNode("node2", zooKeeper, store)) {
            create(admin, "__consumer_offsets", Map.of(0, List.of(b, c, 1)));
            create(admin, topic, Map.of(0, List.of(1, b, c), 1, List.of(b, c, 1), 2, List.of(c, 1, b)));
            node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of()).start();
            other.table("queue", broker.bootstrap(), topic, group, FAST, Map.of()).start();
            FutureTask<Integer> flow = new FutureTask<>(() -> produceUntil(isOver));
            Thread.ofPlatform().start(flow);
            try {
                for (EmbeddedBroker each : List.of(second, third, broker)) {
                    awaitRowsOfAllPartitions();
                    each.stop();
                    if (each != broker) { // which is the only controller
                        awaitRowsOfAllPartitions();
                    }
                    each.start();
                    await(() -> hasInSync(topic, 3) && hasInSync("__consumer_offsets", 3));
                }
                awaitRowsOfAllPartitions();
            } finally {
                isOver.set(true);
            }
            int count = flow.get();
            await(() -> store.rowCount() >= count);
            assertExactlyOnce();
        }
    }

    /** Returns how many messages were sent. All of them were acknowledged. */
    private int produceUntil(AtomicBoolean isOver) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = broker.producer(Map.of("delivery.timeout.ms", 600_000))) {
            while (!isOver.get()) {
                byte[] value = ("{\"id\":" + sent.size() + "}").getBytes(StandardCharsets.UTF_8);
                sent.add(producer.send(new ProducerRecord<>(topic, sent.size() % 3, "k", value)));
                Thread.sleep(10);
            }
        }
        for (Future<RecordMetadata> each : sent) {
            produced.add(topic + "-" + each.get().partition() + "@" + each.get().offset());
        }
        return sent.size();
    }

    private void awaitRowsOfAllPartitions() throws InterruptedException {
        for (int partition = 0; partition < 3; partition++) {
            int index = partition;
            long before = position(index);
            await(() -> position(index) > before + 10);
        }
    }

    private long position(int partition) {
        LedgerState ledger = node.ledger(group, topic, partition);
        return ledger == null ? 0 : ledger.nextOffset();
    }

    private static Map<String, String> quick(String member) {
        Map<String, String> section = new HashMap<>(QUICK);
        section.put("group_member", member);
        return section;
    }

    /** Leaves a topic alone that an earlier test has made. */
    private static void create(Admin admin, String name, Map<Integer, List<Integer>> replicas) throws Exception {
        if (!admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get().contains(name)) {
            admin.createTopics(List.of(new NewTopic(name, replicas))).all().get();
        }
    }

    private KafkaTableConsumer restingTable(EmbeddedBroker bootstrap) throws Exception {
        KafkaTableConsumer table = node.table("queue", bootstrap.bootstrap(), topic, group, FAST, QUICK);
        table.start();
        await(() -> store.rowCount() == 2);
        await(() -> Thread.getAllStackTraces()
                .keySet()
                .stream()
                .noneMatch(each -> each.getName().endsWith(".queue-0")));
        return table;
    }

    private static boolean hasInSync(String name, int replicaCount) {
        try (var producer = broker.producer(Map.of())) { // a new client asks the first broker
            return producer.partitionsFor(name).stream().allMatch(each -> each.inSyncReplicas().length == replicaCount);
        }
    }
}
