package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** A message is sent, and read back at once with {@code wait_for_kafka}. Each read has it, or is an error. */
final class FreshReadCells {
    private static final int PARTITIONS = 6;
    private static final int LEAST_ANSWERS = 2000;
    private static final int FAULTS = 6;
    private static final String COUNT = "SELECT count(), uniqExact(n) FROM fresh SETTINGS wait_for_kafka = 1, wait_for_kafka_timeout_ms = 5000";

    private FreshReadCells() {}

    static List<Cell> all() {
        return List.of(new Cell("F11",
                "thousands of messages are read back at once with wait_for_kafka, through kills and rebalances",
                false, FreshReadCells::readBack));
    }

    private static void readBack(Rig rig, RandomGenerator random) throws Exception {
        String topic = "fresh_" + random.nextInt(1_000_000);
        Topics.create(rig.cluster().bootstrap(), topic, PARTITIONS);
        rig.settle();
        SqlClient sql = rig.nodes().getFirst().sql();
        sql.run("CREATE TABLE fresh (n UInt32) ENGINE = ReplicatedMergeTree ORDER BY n");
        sql.run("CREATE TABLE fresh_queue (n UInt32) ENGINE = Kafka('{broker}', '%s', '%s', 'TSV')".formatted(topic,
                topic)
                + " SETTINGS kafka_auto_offset_reset = 'earliest'");
        sql.run("CREATE MATERIALIZED VIEW fresh_mv TO fresh AS SELECT n FROM fresh_queue");

        Reader reader = new Reader(rig, topic, new Random(random.nextLong()));
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> reading = thread.submit(reader);
            try {
                for (int fault = 0; fault <= FAULTS; fault++) {
                    long wanted = reader.answerCount.get() + LEAST_ANSWERS / FAULTS;
                    Await.until(wanted + " answers", Duration.ofMinutes(5),
                            () -> reading.isDone() || reader.answerCount.get() >= wanted);
                    if (fault < FAULTS && !reading.isDone()) {
                        disturb(rig, rig.nodes().get(fault % rig.nodes().size()), fault / rig.nodes().size() % 2 == 0);
                    }
                }
            } finally {
                reader.isStopped = true;
            }
            reading.get();
        }
        rig.say("  " + reader.answerCount + " answers had their message; errors: " + reader.errors);
        rig.nodes().getFirst().sql().run("DROP TABLE fresh_mv, fresh_queue, fresh SYNC");
    }

    /** A node that comes back at once keeps its topic partitions. One that stays away makes the group move them, and back. */
    private static void disturb(Rig rig, Node victim, boolean staysAway) throws Exception {
        rig.kill(victim);
        if (staysAway) {
            rig.awaitOwners(rig.others(victim));
        }
        rig.comeBack(victim);
    }

    /** Sends and reads, through any node. Two of three reads go to a node that does not own the message's topic partition. */
    private static final class Reader implements Callable<Long> {
        final AtomicLong answerCount = new AtomicLong();
        final Map<String, Integer> errors = new TreeMap<>();
        volatile boolean isStopped;
        private final List<Node> nodes;
        private final String bootstrap;
        private final String topic;
        private final Random random;

        Reader(Rig rig, String topic, Random random) {
            this.nodes = List.copyOf(rig.nodes());
            this.bootstrap = rig.cluster().bootstrap();
            this.topic = topic;
            this.random = random;
        }

        @Override
        public Long call() throws InterruptedException, ExecutionException {
            long sentCount = 0;
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrap, "linger.ms", "0"), new StringSerializer(),
                    new StringSerializer())) {
                while (!isStopped) {
                    producer.send(new ProducerRecord<>(topic, random.nextInt(PARTITIONS), null, ++sentCount + "\n"))
                            .get();
                    read(nodes.get(random.nextInt(nodes.size())), sentCount);
                }
            }
            return sentCount;
        }

        private void read(Node node, long sentCount) throws InterruptedException {
            try {
                assertThat(node.sql().value("SELECT toString(tuple(*)) FROM (" + COUNT + ")"))
                        .as("the answer of %s", node)
                        .isEqualTo("(" + sentCount + "," + sentCount + ")");
                answerCount.incrementAndGet();
            } catch (SqlException e) {
                errors.merge("code " + e.code(), 1, Integer::sum);
            } catch (IOException e) {
                errors.merge("no connection", 1, Integer::sum);
            }
        }
    }
}
