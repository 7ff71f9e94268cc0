package io.millrace.clustertests.backlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.monitoring.NodeMetrics;
import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One node with a heap of 512 MB. Tables meet their backlogs all at once, as after an outage. */
@Timeout(3600)
@Tag("slow")
class BacklogIT {
    private static final int TABLES = Integer.getInteger("backlog.tables", 12);
    private static final int EVENTS = Integer.getInteger("backlog.events", 20_000);
    private static final int BROKERS = Integer.getInteger("backlog.brokers", 24);
    private static final int MESSAGES = Integer.getInteger("backlog.messages", 30_000);
    private static final String COMPRESSION = System.getProperty("backlog.compression", "none");
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String GITHUB = """
            file_time DateTime, event_type LowCardinality(String), actor_login LowCardinality(String),
            repo_name LowCardinality(String), created_at DateTime, updated_at DateTime, action LowCardinality(String),
            comment_id UInt64, path String, ref LowCardinality(String), ref_type LowCardinality(String),
            creator_user_login LowCardinality(String), number UInt32, title String, labels Array(LowCardinality(String)),
            state LowCardinality(String), assignee LowCardinality(String), assignees Array(LowCardinality(String)),
            closed_at DateTime, merged_at DateTime, merge_commit_sha String, requested_reviewers Array(LowCardinality(String)),
            merged_by LowCardinality(String), review_comments UInt32, member_login LowCardinality(String)""";

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(Cluster.Spec.of("backlog", 1));

    private final Cluster cluster = FIXTURE.cluster();
    private final Node node = cluster.nodes().getFirst();
    /** Of the test's database and topic. */
    private String name = "";
    private SqlClient sql = node.sql();
    private boolean wasShort;

    @BeforeEach
    void createDatabase(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        node.sql().run("CREATE DATABASE " + name);
        sql = node.sql(name).within(TIMEOUT);
    }

    @AfterEach
    void dropDatabase() throws Exception {
        node.sql().within(TIMEOUT).run("DROP DATABASE " + name);
    }

    @Test
    void manyTablesTakeTurns() throws Exception {
        Topics.create(cluster.bootstrap(), name, 4);
        for (int i = 0; i < TABLES; i++) {
            pipeline("t" + i, cluster.bootstrap(), GITHUB, "(event_type, repo_name, created_at)", "");
        }
        whileStopped(() -> produce(EVENTS));

        awaitRows(TABLES, EVENTS);
        assertThat(NodeMetrics.page(node)).containsPattern("(?m)^millrace_ingest_memory_turns_total [1-9]");

        assertThat(wasShort || TABLES < 50).as("system.kafka_consumers has said that memory is short").isTrue();
    }

    @Test
    void oneTableReadsFromManyBrokers() throws Exception {
        Topics.create(cluster.bootstrap(), name, Integer.getInteger("backlog.partitions", BROKERS));
        try (ManyBrokers brokers = new ManyBrokers(cluster.bootstrap(), BROKERS)) {
            produce(MESSAGES);
            pipeline("t0", brokers.bootstrap(), GITHUB, "(event_type, repo_name, created_at)", "");

            awaitRows(1, MESSAGES);
            assertThat(brokers.leastFetchedBytes()).isGreaterThan(20L * MESSAGES / BROKERS);
        }
    }

    /** None of them is a member of the group. Each is done with a topic partition while Kafka's client still has its batch. */
    @Test
    void aSampleASelectAndTheLagKeepNoFinishedTopicPartitions() throws Exception {
        int partitions = 200;
        int perBatch = 1000;
        fillWithOneBatchEach(partitions, perBatch);
        sql.run("CREATE TABLE queue (s String) ENGINE = Kafka('" + cluster.bootstrap() + "', '" + name + "', '" + name
                + "', 'JSONEachRow') SETTINGS kafka_poll_max_batch_size = " + perBatch);

        assertThat(sql.number("SELECT uniqExact(partition) FROM kafkaMessages('" + cluster.bootstrap() + "', '" + name
                + "', limit = " + 2 * partitions + ", since = '2000-01-01 00:00:00')")).isGreaterThan(16);
        assertThat(sql.number("SELECT count() FROM queue SETTINGS stream_like_engine_allow_direct_select = 1"))
                .isEqualTo((long) partitions * perBatch);

        sql.run("SYSTEM PAUSE queue");
        sql.run("CREATE MATERIALIZED VIEW mv ENGINE = Null AS SELECT s FROM queue");
        Await.until("the age of each first message is known", TIMEOUT,
                () -> sql.number("SELECT count() FROM system.kafka_consumers ARRAY JOIN assignments AS a"
                        + " WHERE a.lag_seconds BETWEEN 3600 AND 7200") == partitions);
    }

    /** Messages of 4 kB that are an hour old. */
    private void fillWithOneBatchEach(int partitions, int perBatch) throws Exception {
        Topics.create(cluster.bootstrap(), name, partitions);
        byte[] body = ("{\"s\":\"" + "x".repeat(4000) + "\"}").getBytes(StandardCharsets.US_ASCII);
        long sentMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        try (Messages messages = new Messages(cluster.bootstrap(), name,
                Map.of("compression.type", "none", "batch.size", 8 << 20, "linger.ms", 10_000))) {
            for (int partition = 0; partition < partitions; partition++) {
                for (int i = 0; i < perBatch; i++) {
                    var _ = messages.send(new ProducerRecord<>(name, partition, sentMs, null, body));
                }
                messages.flush();
            }
        }
    }

    @Test
    void aWrongPortIsNamed() throws Exception {
        try (ServerSocket tls = answering(new byte[] {21, 3, 3, 0, 2, 2, 80});
                ServerSocket http = answering("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII))) {
            pipeline("tls", "127.0.0.1:" + tls.getLocalPort(), "s String", "s", "");
            pipeline("http", "127.0.0.1:" + http.getLocalPort(), "s String", "s", "");

            assertThatThrownBy(() -> sql.run("INSERT INTO tls_queue VALUES ('a')"))
                    .hasMessageContaining("security_protocol");
            awaitReason("tls_queue", "answers with TLS: set security_protocol");
            awaitReason("http_queue", ":" + http.getLocalPort() + " is the wrong port");
        }
    }

    /** A few kilobytes of each become 16 MB. */
    @Test
    @EnabledIfSystemProperty(named = "backlog.tables", matches = ".*")
    void largeMessagesWaitTheirTurn() throws Exception {
        Topics.create(cluster.bootstrap(), name, 2);
        for (int i = 0; i < 12; i++) {
            pipeline("t" + i, cluster.bootstrap(), "s String", "offset", "");
        }
        whileStopped(() -> {
            for (String codec : List.of("none", "zstd")) {
                try (Messages messages = new Messages(cluster.bootstrap(), name, Map.of("compression.type", codec))) {
                    for (int i = 0; i < 4; i++) {
                        messages.send(i % 2, "{\"s\":\"" + "x".repeat(16 << 20) + "\"}");
                    }
                    messages.flush();
                }
            }
            return "";
        });

        awaitRows(12, 8);
    }

    /** One whole block would become more than the heap. */
    @Test
    @EnabledIfSystemProperty(named = "backlog.tables", matches = ".*")
    void viewsThatMultiplyRowsGetSmallerBlocks() throws Exception {
        Topics.create(cluster.bootstrap(), name, 2);
        for (int i = 0; i < 4; i++) {
            pipeline("t" + i, cluster.bootstrap(), GITHUB, "offset", "");
            sql.run("CREATE TABLE wide" + i + " (s String) ENGINE = Null");
            sql.run("CREATE MATERIALIZED VIEW wide_mv" + i + " TO wide" + i
                    + " AS SELECT concat(title, repeat('x', 100), toString(n)) AS s"
                    + " FROM t" + i + "_queue ARRAY JOIN range(100) AS n");
        }
        whileStopped(() -> produce(50_000));

        awaitRows(4, 50_000);
    }

    /** Half of the tables refuse each block until their parts are merged. */
    @Test
    @EnabledIfSystemProperty(named = "backlog.tables", matches = ".*")
    void tablesThatCannotCommitLeaveTheMemoryToOthers() throws Exception {
        Topics.create(cluster.bootstrap(), name, 2);
        for (int i = 0; i < 12; i++) {
            pipeline("t" + i, cluster.bootstrap(), GITHUB, "offset", "");
            pipeline("stuck" + i, cluster.bootstrap(), GITHUB, "offset",
                    " SETTINGS parts_to_throw_insert = 1, parts_to_delay_insert = 1");
            sql.run("INSERT INTO stuck" + i + " (offset) VALUES (0)");
        }
        whileStopped(() -> produce(60_000));

        awaitRows(12, 60_000);
        assertThat(node.logText()).containsPattern("stuck[0-9]+_queue-0: a block of [0-9]+ messages failed: Too many");
    }

    private void pipeline(String table, String brokers, String columns, String key, String settings) throws Exception {
        sql.run("CREATE TABLE " + table + " (" + columns
                + ", partition UInt64, offset UInt64) ENGINE = MergeTree ORDER BY " + key + settings);
        sql.run("CREATE TABLE " + table + "_queue (" + columns + ") ENGINE = Kafka('" + brokers + "', '" + name + "', '"
                + name + "-"
                + table + "', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = "
                + Integer.getInteger("backlog.flushMs", 1000));
        sql.run("CREATE MATERIALIZED VIEW " + table + "_mv TO " + table
                + " AS SELECT *, _partition AS partition, _offset AS offset FROM "
                + table + "_queue");
    }

    private String produce(int events) throws Exception {
        return cluster.run(Duration.ofMinutes(20), "produce", "--bootstrap", cluster.bootstrap(), "--topic", name,
                "--events",
                Integer.toString(events), "--compression", COMPRESSION);
    }

    private void whileStopped(Callable<String> work) throws Exception {
        node.process().stop(TIMEOUT);
        work.call();
        cluster.startNodes();
    }

    /** Fails if the node ends, if a table stands still for long, or if a row is missing or doubled. */
    private void awaitRows(int tableCount, long rowCount) throws Exception {
        long startNs = System.nanoTime();
        Map<String, Long> rows = new HashMap<>();
        Map<String, Long> grewNs = new HashMap<>();
        long longestNs = 0;
        while (rows.size() < tableCount || rows.values().stream().anyMatch(count -> count < rowCount)) {
            Thread.sleep(500);
            assertThat(node.process().isAlive()).as("the node runs").isTrue();
            wasShort |= sql.number("SELECT count() FROM system.kafka_consumers WHERE state = 'MEMORY_BOUND'") > 0;
            for (List<String> table : sql.rows("SELECT name, total_rows FROM system.tables WHERE database = '" + name
                    + "' AND match(name, '^t[0-9]+$')")) {
                long before = rows.getOrDefault(table.get(0), 0L);
                rows.put(table.get(0), Long.parseLong(table.get(1)));
                long stillNs = before >= rowCount ? 0 : System.nanoTime() - grewNs.getOrDefault(table.get(0), startNs);
                assertThat(Duration.ofNanos(stillNs)).as("%s stands at %d rows", table.get(0), before)
                        .isLessThan(TIMEOUT);
                longestNs = Math.max(longestNs, stillNs);
                if (rows.get(table.get(0)) > before) {
                    grewNs.put(table.get(0), System.nanoTime());
                }
            }
        }
        System.out.printf(
                "%s: %d x %d rows in %d s; the longest that a table stood still was %d s; MEMORY_BOUND seen: %b%n",
                name,
                tableCount, rowCount, (System.nanoTime() - startNs) / 1_000_000_000, longestNs / 1_000_000_000,
                wasShort);
        for (String table : rows.keySet()) {
            assertThat(sql.rows("SELECT count(), uniqExact(partition * 100000000 + offset) FROM " + table)).as(table)
                    .containsExactly(List.of(Long.toString(rowCount), Long.toString(rowCount)));
        }
    }

    private void awaitReason(String table, String wanted) throws Exception {
        String query = "SELECT any(state_reason) FROM system.kafka_consumers WHERE table = '" + table + "'";
        Await.until(table + " says '" + wanted + "'", TIMEOUT, () -> sql.value(query).contains(wanted));
    }

    /** Answers every connection with these bytes, until it is closed. */
    private static ServerSocket answering(byte[] answer) throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    if (client.getInputStream().read(new byte[4096]) > 0) {
                        client.getOutputStream().write(answer);
                    }
                } catch (IOException e) {
                    // The client has hung up, or the test is over.
                }
            }
        });
        return server;
    }
}
