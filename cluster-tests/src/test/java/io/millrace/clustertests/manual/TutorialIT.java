package io.millrace.clustertests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.FailpointClient;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.Ownership;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TutorialIT {
    private static final int EVENTS = Integer.getInteger("tutorial.events", 20_000);
    private static final int WRITTEN_BACK = 100;
    private static final int MORE_EVENTS = 5_000;
    private static final int PARTITIONS = 5;
    private static final int USER_EVENTS = 20_000;
    private static final int USER_PARTITIONS = 3;
    private static final Duration PRODUCE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration INGEST_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration QUIET = Duration.ofSeconds(3);
    /** The long form, {@code -Dtutorial.kills=true}, kills nodes while rows go to {@code github_out}. */
    private static final boolean HAS_KILLS = Boolean.getBoolean("tutorial.kills");
    private static final int KILLED_STATUS = 137;
    private static final int SESSION_MS = 10_000;

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.started(new Cluster.Spec("tutorial", 3, SESSION_MS, SESSION_MS,
            new Cluster.Faulty(false, 1, 0, HAS_KILLS ? "test: {failpoints: true}" : "")));

    private final Cluster cluster = FIXTURE.cluster();
    private final List<Node> nodes = cluster.nodes();

    @Test
    @Timeout(1_800)
    void kafkaTableEngineTutorialRunsStatementByStatement() throws Exception {
        Script script = Script.read("kafka_table_engine.sql", "kafka_host:9092", cluster.bootstrap());
        SqlClient sql = SqlClient.session(nodes.getFirst().http(), "tutorial");
        produceGithub(0, EVENTS);
        long startNs = System.nanoTime();
        for (String statement : List.of("create database", "use", "create github", "create github_queue",
                "create github_mv")) {
            assertThat(sql.run(script.get(statement))).as(statement).isEmpty();
        }
        awaitCount("github", EVENTS);
        System.out.println(
                String.format(Locale.ROOT, "tutorial: %d rows on each of %d nodes after %.1f s", EVENTS, nodes.size(),
                        (System.nanoTime() - startNs) / 1e9));
        assertThat(sql.run(script.get("count"))).isEqualTo(EVENTS + "\n");
        awaitOneToOne("KafkaEngine", "github_queue", PARTITIONS);
        // rows written to Kafka come back
        assertThat(sql.run(script.get("insert into github_queue"))).isEmpty();
        awaitCount("github", EVENTS + WRITTEN_BACK);
        List<List<String>> expected = TopicSums.of(cluster.bootstrap(), "github");
        for (Node node : nodes) {
            assertThat(node.sql("KafkaEngine").rows(TopicSums.QUERY)).as("sums on %s", node)
                    .containsExactlyInAnyOrderElementsOf(expected);
        }

        stoppedAndRestarted(sql, script);
        OutboundHalf outbound = OutboundHalf.create(cluster, sql, script);
        metadataAdded(sql, script);
        outbound.assertEachEventOnce(MORE_EVENTS);
        if (HAS_KILLS) {
            killedWhileWritingToKafka(outbound);
        }
        System.out.println("tutorial: " + IdenticalReplicas.check(nodes, "KafkaEngine", "github")
                + " part files are the same on all nodes");
    }

    private void stoppedAndRestarted(SqlClient sql, Script script) throws Exception {
        assertThat(sql.run(script.get("detach"))).isEmpty();
        produceGithub(EVENTS, MORE_EVENTS);
        assertCountStays(EVENTS + WRITTEN_BACK);
        assertThat(sql.run(script.get("attach"))).isEmpty();
        awaitCount("github", EVENTS + WRITTEN_BACK + MORE_EVENTS);
    }

    private void metadataAdded(SqlClient sql, Script script) throws Exception {
        int old = EVENTS + WRITTEN_BACK + MORE_EVENTS;
        int nextEvent = EVENTS + MORE_EVENTS;
        for (String statement : List.of("detach", "alter", "drop view", "attach", "create github_mv with metadata")) {
            assertThat(sql.run(script.get(statement))).as(statement).isEmpty();
        }
        produceGithub(nextEvent, MORE_EVENTS);
        awaitCount("github", old + MORE_EVENTS);
        List<List<String>> perPartition = new ArrayList<>();
        perPartition.add(List.of("", "0", Integer.toString(old)));
        IntStream.range(0, PARTITIONS)
                .forEach(i -> perPartition
                        .add(List.of("github", Integer.toString(i), Integer.toString(MORE_EVENTS / PARTITIONS))));
        for (Node node : nodes) {
            assertThat(node.sql("KafkaEngine")
                    .rows("SELECT topic, partition, count() FROM github GROUP BY topic, partition ORDER BY topic, partition"))
                    .as("topic and partition on %s", node)
                    .isEqualTo(perPartition);
        }
        assertThat(sql.run(script.get("select metadata")).lines()).hasSize(10)
                .allSatisfy(row -> assertThat(row.split("\t", -1)).hasSize(5));
        awaitOneToOne("KafkaEngine", "github_queue", PARTITIONS);
    }

    /** Kills after a block's commit, inside a Kafka transaction, and after the transaction's commit. */
    private void killedWhileWritingToKafka(OutboundHalf outbound) throws Exception {
        int beforeView = EVENTS + MORE_EVENTS;
        int produced = beforeView + MORE_EVENTS;
        for (String failpoint : List.of("commit.3.after", "outbox.3.after", "outbox.4.after")) {
            Node victim = failpoint.startsWith("outbox") ? outbound.awaitSender()
                    : Ownership.of(nodes, "KafkaEngine", "github_queue").get(0).getFirst();
            try (FailpointClient client = new FailpointClient(victim.ports().rpc())) {
                client.arm(failpoint + "=halt");
            }
            produceGithub(produced, MORE_EVENTS);
            produced += MORE_EVENTS;
            assertThat(victim.process().awaitExit(INGEST_TIMEOUT)).as("status of %s", victim).isEqualTo(KILLED_STATUS);
            victim.process().start();
            victim.awaitReady(Cluster.START_TIMEOUT);
            awaitCount("github", produced + WRITTEN_BACK);
            outbound.assertEachEventOnce(produced - beforeView);
            System.out.println("tutorial: " + victim + " was killed at " + failpoint + "; github_out has "
                    + (produced - beforeView) + " events once");
        }
    }

    @Test
    @Timeout(1_800)
    void pipelineTutorialFeedsItsReader() throws Exception {
        Script script = Script.read("streaming_pipeline.sql", "kafka:29092", cluster.bootstrap());
        SqlClient sql = nodes.get(1).sql();
        cluster.run(PRODUCE_TIMEOUT, "produce", "--bootstrap", cluster.bootstrap(), "--kind", "user", "--topic",
                "user_events_topic", "--partitions", Integer.toString(USER_PARTITIONS), "--events",
                Integer.toString(USER_EVENTS), "--seed", "7");
        for (String statement : List.of("drop user_events", "drop kafka_user_events", "drop kafka_to_events_mv",
                "create user_events",
                "create kafka_user_events", "create kafka_to_events_mv")) {
            assertThat(sql.run(script.get(statement))).as(statement).isEmpty();
        }
        // the statements are idempotent
        assertThat(sql.run(script.get("create kafka_to_events_mv"))).isEmpty();
        for (Node node : nodes) {
            SqlClient reader = node.sql();
            Await.until(node + " has all user events", INGEST_TIMEOUT,
                    () -> reader.run(script.get("reader count")).equals(USER_EVENTS + "\n"),
                    () -> "it has fewer; " + node.explain(15));
            assertThat(reader.run(script.get("reader tables")).lines()).contains("user_events", "kafka_user_events",
                    "kafka_to_events_mv");
            List<List<String>> recent = reader.rows(script.get("reader recent"));
            assertThat(recent).hasSize(10).isSortedAccordingTo((a, b) -> b.getFirst().compareTo(a.getFirst()));
            List<List<String>> actions = reader.rows(script.get("reader actions"));
            assertThat(actions).extracting(List::getFirst).containsExactly("view", "click", "purchase");
            assertThat(actions.stream().mapToLong(row -> Long.parseLong(row.get(1))).sum()).isEqualTo(USER_EVENTS);
        }
        awaitOneToOne("default", "kafka_user_events", USER_PARTITIONS);
        IdenticalReplicas.check(nodes, "default", "user_events");
        stoppedMovedBackAndStarted(sql);
    }

    private void stoppedMovedBackAndStarted(SqlClient sql) throws Exception {
        for (Node node : nodes) {
            assertThat(node.sql().run("SYSTEM STOP kafka_user_events")).isEmpty();
        }
        assertThat(sql.run("SYSTEM SEEK kafka_user_events TO TIMESTAMP '2000-01-01'").lines()).hasSize(USER_PARTITIONS)
                .allMatch(row -> row.endsWith("\t0"));
        assertThat(sql.run("SYSTEM SEEK kafka_user_events PARTITION 1 TO OFFSET 100"))
                .isEqualTo("user_events_topic\t1\t0\t100\n");
        Await.until("the stopped consumers show their lag", INGEST_TIMEOUT, () -> {
            long lag = 0;
            for (Node node : nodes) {
                lag += node.sql()
                        .number("SELECT sum(ifNull(a.lag_messages, 0)) FROM system.kafka_consumers ARRAY JOIN assignments AS a"
                                + " WHERE table = 'kafka_user_events' AND a.lag_seconds > 0");
            }
            return lag == USER_EVENTS - 100;
        });
        assertThat(sql.number("SELECT count() FROM user_events")).isEqualTo(USER_EVENTS);
        for (Node node : nodes) {
            assertThat(node.sql().run("SYSTEM START ALL BACKGROUND")).isEmpty();
        }
        Await.until("the messages are inserted again", INGEST_TIMEOUT,
                () -> sql.number("SELECT count() FROM user_events") == 2 * USER_EVENTS - 100);
        assertThat(sql.run(
                "SELECT sum(consumed), sum(inserted), sum(gap) FROM system.kafka_ledger WHERE table = 'kafka_user_events'"))
                .isEqualTo("40000\t39900\t100\n");
    }

    @ParameterizedTest
    @MethodSource("io.millrace.clustertests.manual.StartPage#names")
    @Timeout(900)
    void startPageOfTheManualGivesTheResultsThatItShows(String page) throws Exception {
        new StartPage(cluster, page).follow();
    }

    private void produceGithub(int from, int count) throws IOException, InterruptedException {
        cluster.run(PRODUCE_TIMEOUT, "produce", "--bootstrap", cluster.bootstrap(), "--topic", "github", "--partitions",
                Integer.toString(PARTITIONS), "--from", Integer.toString(from), "--events", Integer.toString(count));
    }

    private void awaitCount(String table, long rows) throws InterruptedException {
        List<String> counts = new ArrayList<>();
        Await.until("every node has " + rows + " rows of " + table, INGEST_TIMEOUT, () -> {
            counts.clear();
            boolean all = true;
            for (Node node : nodes) {
                long count = node.sql("KafkaEngine").number("SELECT count() FROM " + table);
                counts.add(node + " " + count);
                if (count > rows) {
                    throw new AssertionError(node + " has " + count + " rows of " + table + " instead of " + rows);
                }
                all &= count == rows;
            }
            return all;
        }, () -> "they have " + counts);
    }

    private void assertCountStays(long rows) throws Exception {
        // nothing to wait for: what must not happen could come late
        Thread.sleep(QUIET);
        for (Node node : nodes) {
            assertThat(node.sql("KafkaEngine").number("SELECT count() FROM github")).as("rows on %s", node)
                    .isEqualTo(rows);
        }
    }

    private void awaitOneToOne(String database, String table, int partitions) throws InterruptedException {
        Await.until("each topic partition of " + table + " has one consumer", INGEST_TIMEOUT,
                () -> Ownership.isOneToOne(Ownership.of(nodes, database, table), partitions));
    }
}
