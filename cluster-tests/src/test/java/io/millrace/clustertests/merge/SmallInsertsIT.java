package io.millrace.clustertests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.ConstantReaders;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.Ownership;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Run by {@code cluster-tests/run merges}. System properties: {@code merges.inserts}, {@code merges.blocks}, {@code merges.rate}. */
@Tag("slow")
@EnabledIfSystemProperty(named = "merges.inserts", matches = "\\d+", disabledReason = "cluster-tests/run merges runs it")
@Timeout(6 * 3_600)
class SmallInsertsIT {
    private static final int INSERTS = Integer.getInteger("merges.inserts", 20_000);
    private static final int BLOCKS = Integer.getInteger("merges.blocks", 34_500);
    private static final int RATE = Integer.getInteger("merges.rate", 100);
    private static final int BLOCK_ROWS = 2;
    private static final int NODES = 3;
    private static final int MAX_PARTS = 100;
    private static final int SAMPLE_MS = 100;
    /** Answers grow to all rows, and must not take the processors from the inserts. */
    private static final int READER_PAUSE_MS = 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(Cluster.Spec.of("merges", NODES));

    private final Cluster cluster = FIXTURE.cluster();
    private final List<Node> nodes = cluster.nodes();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    @Test
    void singleRowInsertsLeaveFewParts() throws Exception {
        nodes.getFirst()
                .sql()
                .run("CREATE TABLE inserts (sequence UInt64, body String) ENGINE = ReplicatedMergeTree ORDER BY body");
        try (ExecutorService clients = Executors.newFixedThreadPool(NODES)) {
            watch("inserts", INSERTS, INSERTS,
                    () -> IntStream.range(0, NODES).forEach(i -> clients.execute(() -> insert(i))));
        }
        for (Node node : nodes) {
            assertThat(node.sql()
                    .number("SELECT uniqExact(sequence) FROM inserts WHERE body = toString(sequence) AND sequence < "
                            + INSERTS))
                    .as("intact rows on %s", node)
                    .isEqualTo(INSERTS);
        }
    }

    private void insert(int client) {
        long startNs = System.nanoTime();
        try {
            for (int row = client; row < INSERTS && violations.isEmpty(); row += NODES) {
                Thread.sleep(Duration.ofSeconds(row).dividedBy(RATE).minusNanos(System.nanoTime() - startNs));
                nodes.get(client).sql().run("INSERT INTO inserts VALUES (" + row + ", '" + row + "')");
            }
        } catch (IOException failed) {
            violations.add("INSERT on " + nodes.get(client) + ": " + failed);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void smallKafkaBlocksLeaveFewParts() throws Exception {
        Topics.create(cluster.bootstrap(), "blocks", NODES);
        Node first = nodes.getFirst();
        first.sql()
                .run("CREATE TABLE blocks (sequence UInt64, body String, partition UInt64, offset UInt64)"
                        + " ENGINE = ReplicatedMergeTree ORDER BY (partition, offset)");
        first.sql()
                .run("CREATE TABLE queue (sequence UInt64, body String) ENGINE = Kafka('" + cluster.bootstrap()
                        + "', 'blocks', 'blocks', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = 1000, kafka_max_block_size = "
                        + BLOCK_ROWS);
        first.sql()
                .run("CREATE MATERIALIZED VIEW mv TO blocks AS"
                        + " SELECT sequence, body, _partition AS partition, _offset AS offset FROM queue");
        Await.until("each topic partition has one owner", TIMEOUT,
                () -> Ownership.isOneToOne(Ownership.of(nodes, "default", "queue"), NODES));
        long rows = (long) BLOCKS * BLOCK_ROWS;
        ProducerRecordBook registry = new ProducerRecordBook(NODES);
        try (RecordingProducer producer = new RecordingProducer(cluster.bootstrap(), "blocks", registry, new Random(1),
                rows,
                (double) RATE * BLOCK_ROWS)) {
            producer.allow(rows);
            watch("blocks", BLOCKS, rows, producer::start);
        }
        for (Node node : nodes) {
            TableComparison comparison = TableComparison.of(node.sql(), "blocks",
                    new TableComparison.Columns("partition", "offset", "sequence", "body"), registry);
            assertThat(comparison.isEqual()).as("%s: %s", node, comparison).isTrue();
        }
    }

    /** Watches a table with one partition until all nodes have its rows, and prints the figures. */
    private void watch(String table, int parts, long rows, Runnable startLoad) throws Exception {
        WriteTotals before = WriteTotals.of(nodes);
        try (ConstantReaders readers = new ConstantReaders(nodes, table, _ -> false, violations::add,
                READER_PAUSE_MS)) {
            long startNs = System.nanoTime();
            startLoad.run();
            long mostParts = mostPartsUntil(table, rows);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            int files = IdenticalReplicas.check(nodes, "default", table);
            for (Node node : nodes) {
                IdenticalReplicas.checkNothingElse(node);
            }
            readers.awaitAnswers();
            WriteTotals after = WriteTotals.of(nodes);
            System.out.print(String.format(Locale.ROOT, """
                    %s: %d rows inserted as %d parts in %.0f s; %d answers of readers checked
                      active parts: at most %d; %d at the end, the same files on all replicas
                    """, table, rows, after.partsSince(before), seconds, readers.answerCount(), mostParts, files)
                    + after.describeSince(before));
            assertThat(violations).isEmpty();
            assertThat(after.partsSince(before)).as("inserted parts").isGreaterThanOrEqualTo(parts);
            assertThat(mostParts).as("most active parts").isLessThanOrEqualTo(MAX_PARTS);
            assertThat(after.rewritesSince(before)).as("merges of a row, on average")
                    .isLessThanOrEqualTo(Math.log(parts) / Math.log(2));
        }
    }

    private long mostPartsUntil(String table, long rows) throws IOException, InterruptedException {
        long mostParts = 0;
        long arrived = 0;
        long progressNs = System.nanoTime();
        while (arrived < rows) {
            Thread.sleep(SAMPLE_MS);
            long leastRows = Long.MAX_VALUE;
            for (Node node : nodes) {
                List<String> sample = node.sql()
                        .rows("SELECT count(), sum(rows) FROM system.parts WHERE active AND table = '" + table + "'")
                        .getFirst();
                mostParts = Math.max(mostParts, Long.parseLong(sample.getFirst()));
                leastRows = Math.min(leastRows, Long.parseLong(sample.getLast()));
            }
            if (leastRows > arrived) {
                arrived = leastRows;
                progressNs = System.nanoTime();
            }
            assertThat(violations).isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - progressNs)).as("time without progress at %d rows", arrived)
                    .isLessThan(TIMEOUT);
        }
        return mostParts;
    }
}
