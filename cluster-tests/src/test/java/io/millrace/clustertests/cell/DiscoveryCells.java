package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** kill -9 of the node that has found a new topic of a mirrored database. */
final class DiscoveryCells {
    private static final String FAILPOINT = "discover.1.before";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ROWS = 100;

    private DiscoveryCells() {}

    static List<Cell> all() {
        return List
                .of(new Cell("G1", "kill -9 before a topic of a mirrored database gets its tables; another takes over",
                        false, DiscoveryCells::takeOver));
    }

    private static void takeOver(Rig rig, RandomGenerator random) throws Exception {
        String database = "mirrored_" + random.nextInt(1_000_000);
        fill(rig.cluster().bootstrap(), database + ".orders");
        // Any node may be the one that looks for topics.
        rig.nodes().forEach(node -> Rig.arm(node, FAILPOINT + "=pause:600000"));
        rig.nodes()
                .getFirst()
                .sql()
                .run("CREATE DATABASE %s ENGINE = Debezium('{broker}', '%s.*')".formatted(database, database));
        Await.until("a node pauses at " + FAILPOINT, TIMEOUT, () -> paused(rig).isPresent());
        Node victim = paused(rig).orElseThrow();
        rig.collectReached();

        rig.kill(victim);
        rig.others(victim).forEach(node -> Rig.disarm(node, FAILPOINT));
        requireOneMirror(rig.others(victim), database);
        rig.comeBack(victim);
        requireOneMirror(rig.nodes(), database);

        victim.sql().run("DROP DATABASE " + database + " SYNC");
    }

    private static Optional<Node> paused(Rig rig) {
        return rig.nodes().stream().filter(node -> Rig.failpoint(node, FAILPOINT).held() > 0).findFirst();
    }

    private static void fill(String bootstrap, String topic) throws Exception {
        Topics.create(bootstrap, topic, 1);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap),
                new StringSerializer(), new StringSerializer())) {
            for (int id = 1; id <= ROWS; id++) {
                String change = """
                        {"after":{"id":%d},"source":{"ts_ms":1,"lsn":%d},"op":"c","ts_ms":1}""".formatted(id, id);
                producer.send(new ProducerRecord<>(topic, "{\"id\":" + id + "}", change)).get();
            }
        }
    }

    private static void requireOneMirror(List<Node> nodes, String database) throws Exception {
        String table = database + ".orders";
        for (Node node : nodes) {
            Await.untilRight(node + " has all rows of " + table, TIMEOUT,
                    () -> node.sql().number("EXISTS TABLE " + table) == 1
                            && node.sql().number("SELECT uniqExact(id) FROM " + table) == ROWS,
                    () -> node.explain(15));
            assertThat(node.sql().number("SELECT count() FROM " + table)).as("rows on %s", node).isEqualTo(ROWS);
            assertThat(node.sql()
                    .number("SELECT count() FROM system.tables WHERE database = '" + database
                            + "' AND engine LIKE '%ReplacingMergeTree' AND name LIKE 'orders%'"))
                    .as("mirrors of the topic on %s", node)
                    .isOne();
        }
    }
}
