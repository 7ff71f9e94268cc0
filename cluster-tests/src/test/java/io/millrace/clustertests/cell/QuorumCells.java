package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Quorum inserts: faults at their steps, lost disks, and Kafka with a quorum in the default profile. */
final class QuorumCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String FETCH_BEGINS = "follow.3.before";
    private static final String TABLE = "promised";
    private static final String SEQUENTIAL_COUNT = "SELECT count() FROM " + TABLE
            + " SETTINGS select_sequential_consistency = 1";

    private QuorumCells() {}

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (String failpoint : List.of("quorum.1.before", "quorum.1.after", "quorum.3.before", "quorum.3.after")) {
            cells.add(new Cell("Q1." + failpoint,
                    "kill -9 at " + failpoint + "; the insert is repeated, and then the writer's disk is wiped", false,
                    (rig, random) -> killed(rig, random, failpoint)));
        }
        cells.add(new Cell("Q2", "no replica fetches a quorum insert", false, (rig, _) -> notFetched(rig)));
        cells.add(new Cell("Q3", "no replica fetches blocks from Kafka, with a quorum in the default profile", false,
                (rig, _) -> consumed(rig)));
        return cells;
    }

    private static void create(Rig rig) throws IOException, InterruptedException {
        SqlClient sql = rig.nodes().getFirst().sql();
        sql.run("CREATE TABLE " + TABLE + " (n UInt64) ENGINE = ReplicatedMergeTree ORDER BY n");
        sql.run("CREATE TABLE " + TABLE + "_in (n UInt64) ENGINE = Null");
        sql.run("CREATE MATERIALIZED VIEW " + TABLE + "_mv TO " + TABLE + " AS SELECT n FROM " + TABLE + "_in");
        Await.until("all replicas are alive", TIMEOUT,
                () -> sql.number("SELECT active_replicas FROM system.replicas WHERE table = '" + TABLE + "'") == rig
                        .nodes()
                        .size());
    }

    private static void drop(Node node) throws IOException, InterruptedException {
        for (String suffix : List.of("_mv", "_in", "")) {
            node.sql().run("DROP TABLE " + TABLE + suffix + " SYNC");
        }
    }

    private static String insert(int row, String settings) {
        return "INSERT INTO " + TABLE + "_in SETTINGS " + settings + " VALUES (" + row + ")";
    }

    private static void killed(Rig rig, RandomGenerator random, String failpoint) throws Exception {
        Node writer = rig.nodes().get(random.nextInt(rig.nodes().size()));
        create(rig);
        rig.settle(); // the load has no quorum
        String insert = insert(1, "insert_quorum = 'auto'");
        MergeCells.dieIn(rig, writer, insert, failpoint);
        rig.comeBack(writer);
        rig.settle();
        // Without the wait for a copy, the wipe would come before the fetches.
        rig.others(writer).forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:1000@every"));
        writer.sql().run(insert);
        writer.sql().run(insert(2, "insert_quorum = 2"));
        rig.kill(writer);
        Cluster.deleteTree(writer.data());
        Files.createDirectories(writer.data());
        rig.others(writer).forEach(node -> Rig.disarm(node, FETCH_BEGINS));
        rig.comeBack(writer);
        for (Node node : rig.nodes()) {
            Await.untilRight(node + " has both rows once", TIMEOUT,
                    () -> node.sql().value("SELECT arraySort(groupArray(n)) FROM " + TABLE).equals("[1,2]"),
                    () -> node.explain(20));
        }
        drop(writer);
    }

    private static void notFetched(Rig rig) throws Exception {
        Node writer = rig.nodes().getFirst();
        Node fetching = rig.nodes().get(1);
        Node behind = rig.nodes().get(2);
        create(rig);
        requireCode(writer, insert(1, "insert_quorum = 9"), 285);
        rig.others(writer).forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:120000@every"));
        String impatient = "insert_quorum = 2, insert_quorum_timeout = 300";
        requireCode(writer, insert(1, impatient + ", insert_quorum_parallel = 0"), 319);
        rig.awaitHeld(behind, FETCH_BEGINS);
        requireCode(writer, insert(1, impatient), 319);
        requireCode(fetching, insert(2, impatient + ", insert_quorum_parallel = 0"), 286);
        assertThat(writer.sql().number("SELECT count() FROM " + TABLE)).isEqualTo(1);
        assertThat(writer.sql().number(SEQUENTIAL_COUNT)).isZero();
        assertThat(behind.sql().number(SEQUENTIAL_COUNT)).isZero();

        Rig.disarm(fetching, FETCH_BEGINS);
        writer.sql().run(insert(1, "insert_quorum = 2"));
        assertThat(fetching.sql().number(SEQUENTIAL_COUNT)).isEqualTo(1);
        requireCode(behind, SEQUENTIAL_COUNT, 289);
        Rig.disarm(behind, FETCH_BEGINS);
        rig.settle();
        rig.say("  median INSERT: " + medianMs(writer, 0) + " ms without a quorum, " + medianMs(writer, 2)
                + " ms with a quorum of 2");
        drop(writer);
    }

    private static long medianMs(Node node, int quorum) throws IOException, InterruptedException {
        SqlClient sql = node.sql();
        long[] timesNs = new long[31];
        for (int i = 0; i < timesNs.length; i++) {
            long startNs = System.nanoTime();
            sql.run(insert(i, "insert_deduplicate = 0, insert_quorum = " + quorum));
            timesNs[i] = System.nanoTime() - startNs;
        }
        Arrays.sort(timesNs);
        return timesNs[timesNs.length / 2] / 1_000_000;
    }

    private static void requireCode(Node node, String statement, int code) {
        assertThatThrownBy(() -> node.sql().run(statement)).as(statement)
                .isInstanceOfSatisfying(SqlException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
    }

    private static void consumed(Rig rig) throws Exception {
        setQuorum(rig, 2);
        Node owner = rig.owner(0);
        rig.awaitProgress(owner);
        rig.others(owner).forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:120000@every"));
        for (Node node : rig.others(owner)) {
            rig.awaitHeld(node, FETCH_BEGINS);
        }
        Await.until(owner + " tells why it waits", TIMEOUT,
                () -> owner.sql()
                        .value("SELECT state_reason FROM system.kafka_consumers WHERE table = '" + Rig.QUEUE + "'")
                        .contains("insert_quorum needs 2 copies"),
                () -> owner.explain(20));
        String end = "SELECT max(offset) + 1 FROM " + Rig.TABLE + " WHERE partition = 0";
        long committed = owner.sql().number(end);
        Thread.sleep(3_000);
        assertThat(owner.sql().number(end)).as("the consumer does not run ahead").isEqualTo(committed);
        long copied = 0;
        for (Node node : rig.others(owner)) {
            copied = Math.max(copied, node.sql().number(end));
        }
        assertThat(groupOffset(rig)).as("the broker's offset").isLessThanOrEqualTo(copied);
        rig.others(owner).forEach(node -> Rig.disarm(node, FETCH_BEGINS));
        Await.until("the broker's offset advances", TIMEOUT, () -> groupOffset(rig) > committed);
        setQuorum(rig, 0);
    }

    private static void setQuorum(Rig rig, int quorum) throws IOException, InterruptedException {
        for (Node node : rig.nodes()) {
            Path directory = Files.createDirectories(node.directory().resolve("config.d"));
            Files.writeString(directory.resolve("quorum.xml"), "<clickhouse><profiles><default><insert_quorum>" + quorum
                    + "</insert_quorum></default></profiles></clickhouse>");
            node.sql().run("SYSTEM RELOAD CONFIG");
        }
    }

    /** Of topic partition 0. */
    private static long groupOffset(Rig rig) throws IOException, InterruptedException {
        try (Admin admin = Admin
                .create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, rig.cluster().bootstrap()))) {
            OffsetAndMetadata offset = admin.listConsumerGroupOffsets("cells")
                    .partitionsToOffsetAndMetadata()
                    .get(1, TimeUnit.MINUTES)
                    .get(new TopicPartition(Rig.TOPIC, 0));
            return offset == null ? 0 : offset.offset();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the group's offsets cannot be read", e);
        }
    }
}
