package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes take INSERTs and read a topic while ZooKeeper loses its data. It is recovered each time, and they go on.
 */
final class LostZooKeeperUnderLoadIT {
    private static final String ROOT = "/cluster";
    private static final String TOPIC = "lost-zookeeper";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(10);

    private static EmbeddedBroker broker;
    @TempDir
    private Path dir;
    private final AtomicLong keys = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private volatile boolean isPaused;
    private volatile boolean isOver;

    enum Loss {
        EMPTIED, ROLLED_BACK, DELETED_BY_HAND
    }

    @BeforeAll
    static void startBroker() throws Exception {
        broker = new EmbeddedBroker(Map.of());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Test
    void everyAcknowledgedRowAndEveryMessageIsThereOnceAfterEachLoss() throws Exception {
        broker.createTopic(TOPIC, 1);
        try (FragileZooKeeper zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
                TestNode a = TestNode.named(dir.resolve("a"), "a", zooKeeper.keys(ROOT));
                TestNode b = TestNode.named(dir.resolve("b"), "b", zooKeeper.keys(ROOT));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<TestNode> nodes = List.of(a, b);
            a.run("CREATE TABLE inserted (k UInt64) ORDER BY k", "CREATE TABLE consumed (k UInt64) ORDER BY k",
                    "CREATE TABLE queue (k UInt64) ENGINE = Kafka('%s', '%s', '%2$s', 'CSV')"
                            .formatted(broker.bootstrap(), TOPIC) + " SETTINGS kafka_flush_interval_ms = 50",
                    "CREATE MATERIALIZED VIEW mv TO consumed AS SELECT k FROM queue");
            Future<Long> produced = threads.submit(this::produce);
            List<Future<Void>> inserts = nodes.stream().map(node -> threads.submit(() -> insert(node))).toList();
            try {
                awaitProgress(nodes);
                for (Loss loss : Loss.values()) {
                    inflict(loss, zooKeeper, nodes);
                    for (TestNode node : nodes) {
                        LostZooKeeperIT.awaitReadiness(node, "rescue mode");
                        node.await("SELECT count() FROM system.kafka_consumers", "0");
                        assertThat(node.ask("INSERT INTO inserted VALUES (0)")).startsWith("Code: 242.");
                        node.run("ALTER TABLE consumed FREEZE");
                    }
                    assertThat(rows(nodes, "consumed"))
                            .containsAll(LongStream.range(0, groupOffset()).boxed().toList());

                    AdminRun.of(a, "recover", "--apply").expect(0, "All 2 nodes are ready");
                    awaitProgress(nodes);
                }
            } finally {
                isOver = true;
            }
            for (Future<Void> each : inserts) {
                each.get();
            }
            for (TestNode node : nodes) {
                node.await("SELECT count(), uniqExact(k) FROM consumed", produced.get() + "\t" + produced.get());
                node.run("SYSTEM SYNC REPLICA inserted");
                assertThat(rows(List.of(node), "inserted")).containsAll(acknowledged);
            }
        }
    }

    private void inflict(Loss loss, FragileZooKeeper zooKeeper, List<TestNode> nodes) throws Exception {
        switch (loss) {
            case EMPTIED -> zooKeeper.empty();
            case ROLLED_BACK -> {
                SavedDirectory older = zooKeeper.save();
                awaitProgress(nodes); // a restart with the same data is no reason for anything
                zooKeeper.restore(older);
            }
            case DELETED_BY_HAND -> {
                isPaused = true; // or the tree changes faster than it is listed
                zooKeeper.deleteAll(ROOT, "/");
                isPaused = false;
            }
        }
    }

    /** Each message holds its offset. Returns their number. */
    private long produce() throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            long offset = 0;
            while (!isOver) {
                if (!isPaused) {
                    producer.send(new ProducerRecord<>(TOPIC, Long.toString(offset++).getBytes(StandardCharsets.UTF_8)))
                            .get();
                }
                Ticker.SYSTEM.sleep(PAUSE);
            }
            return offset;
        }
    }

    private Void insert(TestNode node) throws Exception {
        while (!isOver) {
            long key = keys.incrementAndGet();
            if (!isPaused && node.send("", "INSERT INTO inserted VALUES (" + key + ")").statusCode() == 200) {
                acknowledged.add(key);
            }
            Ticker.SYSTEM.sleep(PAUSE);
        }
        return null;
    }

    /** Until each node shows rows of both kinds that no node had before. */
    private static void awaitProgress(List<TestNode> nodes) throws Exception {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        for (String table : List.of("inserted", "consumed", "inserted", "consumed")) {
            int before = rows(nodes, table).size();
            for (TestNode node : nodes) {
                while (rows(List.of(node), table).size() < before + 5) {
                    assertThat(!deadline.isPassed() && deadline.sleep(PAUSE)).as("new rows in " + table).isTrue();
                }
            }
        }
    }

    private static Set<Long> rows(List<TestNode> nodes, String table) throws Exception {
        Set<Long> rows = new HashSet<>();
        for (TestNode node : nodes) {
            List<Long> own = node.ask("SELECT k FROM " + table).lines().map(Long::valueOf).toList();
            assertThat(own).doesNotHaveDuplicates();
            rows.addAll(own);
        }
        return rows;
    }

    private static long groupOffset() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            return admin.listConsumerGroupOffsets(TOPIC)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(TOPIC, 0))
                    .offset();
        }
    }
}
