package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The test of {@link RestoreIT} that has a real broker. Message k is the number k. */
final class KafkaRestores {
    private static final int PARTITIONS = 4;
    private static final String PLACE = "File('fed')";

    private final ShardedCluster cluster;
    private final TestNode node;
    private final EmbeddedBroker broker;
    private int sent;

    KafkaRestores(ShardedCluster cluster, EmbeddedBroker broker) {
        this.cluster = cluster;
        this.node = cluster.node("s1r1");
        this.broker = broker;
    }

    /**
     * @param emptyDirectory for the node of another cluster
     * @param backups        where s1r1 keeps them
     */
    void everyMessageIsInEveryTargetOnce(Path emptyDirectory, Path backups) throws Exception {
        broker.createTopic("numbers", PARTITIONS);
        node.run("CREATE DATABASE fed",
                "CREATE TABLE fed.queue (k UInt32) ENGINE = Kafka('" + broker.bootstrap()
                        + "', 'numbers', 'fed', 'CSV') SETTINGS kafka_flush_interval_ms = 50",
                "CREATE TABLE fed.plain (k UInt32) ENGINE = MergeTree ORDER BY k",
                "CREATE TABLE fed.keyed (k UInt32) ENGINE = ReplacingMergeTree ORDER BY k");
        for (TestNode each : cluster.nodes()) {
            each.run("SYSTEM STOP fed.queue");
        }
        node.run("CREATE MATERIALIZED VIEW fed.to_plain TO fed.plain AS SELECT k FROM fed.queue",
                "CREATE MATERIALIZED VIEW fed.to_keyed TO fed.keyed AS SELECT k FROM fed.queue");
        startAll();
        send(100);
        awaitAll(node, "fed");
        assertThat(node.ask("BACKUP DATABASE fed TO " + PLACE)).contains("BACKUP_CREATED");
        send(60);
        awaitAll(node, "fed");

        inPlace();
        besideTheOriginal();
        try (TestNode other = TestNode.alone(emptyDirectory, "backups: {allowed_path: '" + backups + "'}\n")) {
            inAnotherCluster(other);
        }
    }

    private void inPlace() throws Exception {
        assertThat(node.ask("RESTORE TABLE fed.plain FROM " + PLACE + " SETTINGS replace_existing_tables = 1"))
                .contains("Code: 608", "60 messages again", "RESTORE TABLE fed.plain, TABLE fed.keyed FROM");

        for (TestNode each : cluster.nodes()) {
            each.run("SYSTEM STOP fed.queue");
        }
        assertThat(node.ask("RESTORE DATABASE fed FROM " + PLACE + " SETTINGS replace_existing_tables = 1"))
                .contains("RESTORED");
        node.await("SELECT sum(next_offset), sum(inserted), countIf(owner LIKE '%/%') FROM system.kafka_ledger"
                + " WHERE database = 'fed'", "100\t100\t" + PARTITIONS);
        assertThat(node.ask("SELECT count() FROM cluster(default, fed.plain)")).as("still stopped").isEqualTo("100");
        startAll();
        send(20);
        awaitAll(node, "fed");
    }

    private void besideTheOriginal() throws Exception {
        assertThat(node.ask("RESTORE DATABASE fed AS twin FROM " + PLACE)).contains("RESTORED");
        send(20);
        awaitAll(node, "twin");
        awaitAll(node, "fed");
        assertThat(node.ask("SELECT DISTINCT group_name FROM system.kafka_ledger WHERE database = 'twin'"))
                .isEqualTo("fed-twin");
        node.run("DROP DATABASE twin SYNC");
    }

    private void inAnotherCluster(TestNode other) throws Exception {
        assertThat(other.ask("RESTORE DATABASE fed FROM " + PLACE + " SETTINGS dry_run = 1"))
                .contains("members that are not consumers of this cluster");

        node.run("DROP DATABASE fed SYNC");
        send(20);
        assertThat(other.ask("RESTORE DATABASE fed FROM " + PLACE)).contains("RESTORED");
        awaitAll(other, "fed");
    }

    private void startAll() throws Exception {
        for (TestNode each : cluster.nodes()) {
            each.run("SYSTEM START fed.queue");
        }
    }

    private void send(int count) {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (int end = sent + count; sent < end; sent++) {
                var _ = producer.send(new ProducerRecord<>("numbers", sent % PARTITIONS, null,
                        Integer.toString(sent).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    private void awaitAll(TestNode asked, String database) throws Exception {
        asked.await("SELECT sum(next_offset) FROM system.kafka_ledger WHERE database = '" + database + "'", "" + sent);
        for (String table : new String[] {"plain", "keyed"}) {
            asked.await("SELECT count(), uniqExact(k) FROM cluster(default, " + database + "." + table + ")",
                    sent + "\t" + sent);
        }
    }
}
