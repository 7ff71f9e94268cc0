package io.millrace.clustertests.cell;

import io.millrace.clustertests.oracle.Messages;
import io.millrace.clustertests.oracle.Ownership;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The last disk that holds a part is wiped before anyone has fetched the part. */
final class RecoveryCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String FETCH_BEGINS = "follow.3.before";
    private static final int TOPIC_PARTITIONS = 6;
    private static final int MESSAGES = 600;

    private RecoveryCells() {}

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        cells.add(new Cell("R1", "the only disk with some Kafka blocks is wiped", true,
                (rig, random) -> repaired(rig, random, Optional.empty())));
        for (String failpoint : List.of("recover.1.after", "recover.2.after", "recover.4.before", "recover.4.after")) {
            cells.add(new Cell("R2." + failpoint, "kill -9 at " + failpoint + " of a repair", false,
                    (rig, random) -> repaired(rig, random, Optional.of(failpoint))));
        }
        cells.add(new Cell("R3", "the only disk with an INSERT is wiped, and its replica is dropped", false,
                RecoveryCells::lost));
        return cells;
    }

    /** The rig compares its own tables afterwards. The one here adds failing messages, a rule at insert, and {@code now()}. */
    private static void repaired(Rig rig, RandomGenerator random, Optional<String> failpoint) throws Exception {
        String table = "rebuilt_" + random.nextInt(1_000_000);
        boolean hasLetters = failpoint.isPresent();
        createTables(rig, table, hasLetters);
        Node victim = rig.owner(0);
        List<Node> survivors = rig.others(victim);
        Await.until("all nodes share " + table, TIMEOUT,
                () -> Ownership.of(rig.nodes(), "default", table + "_queue")
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .distinct()
                        .count() == rig.nodes().size());
        rig.stopMerges();
        survivors.forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:120000@every"));
        send(rig, table);
        Await.untilRight(victim + " has all messages", TIMEOUT,
                () -> victim.sql().number("SELECT sum(n) FROM " + table) == MESSAGES);
        String query = "SELECT partition, key, sum(n), sum(offsets), at FROM " + table
                + " GROUP BY partition, key, at ORDER BY partition, key, at";
        List<List<String>> expected = victim.sql().rows(query);
        awaitUnfetched(survivors, victim, table);
        awaitUnfetched(survivors, victim, Rig.TABLE);
        wipe(rig, victim);
        Node first = survivors.getFirst();
        if (failpoint.isPresent()) {
            rig.others(victim, first).forEach(node -> Rig.arm(node, "recover.1.before=pause:120000"));
            Rig.arm(first, failpoint.get() + "=halt");
        }
        survivors.forEach(node -> Rig.disarm(node, FETCH_BEGINS));
        if (failpoint.isPresent()) {
            rig.awaitHalt(first, failpoint.get());
            rig.others(victim, first).forEach(node -> Rig.disarm(node, "recover.1.before"));
            rig.comeBack(first);
        }
        rig.comeBack(victim);
        rig.resume();
        for (Node node : survivors) {
            Await.untilRight(node + " has the rows of the wiped disk", TIMEOUT,
                    () -> node.sql().rows(query).equals(expected), () -> node.explain(20));
        }
        Await.untilRight(victim + " has them again", TIMEOUT,
                () -> OperationCells.isReady(victim) && victim.sql().rows(query).equals(expected),
                () -> victim.explain(20));
        if (hasLetters) {
            Await.untilRight(first + " has all dead letters", TIMEOUT, () -> first.sql()
                    .number("SELECT count() FROM system.dead_letter_queue WHERE table = '" + table + "_queue'") == Math
                            .ceilDiv(MESSAGES, 7),
                    () -> first.explain(20));
        }
        KafkaCells.dropTables(rig, table);
    }

    private static void createTables(Rig rig, String name, boolean hasLetters) throws Exception {
        Topics.create(rig.cluster().bootstrap(), name, TOPIC_PARTITIONS);
        SqlClient sql = rig.nodes().getFirst().sql();
        sql.run("CREATE TABLE " + name
                + " (partition UInt64, key UInt64, n UInt64 DEFAULT 1, offsets UInt64, at DateTime)"
                + " ENGINE = SummingMergeTree PARTITION BY key % 2 ORDER BY (partition, key, at)");
        sql.run("CREATE TABLE " + name + "_queue (key UInt64) ENGINE = Kafka('{broker}', '" + name + "', '" + name
                + "', 'CSV')"
                + " SETTINGS kafka_flush_interval_ms = 500, "
                + (hasLetters ? "kafka_handle_error_mode = 'dead_letter_queue'" : "kafka_skip_broken_messages = 1000"));
        sql.run("CREATE MATERIALIZED VIEW " + name + "_mv TO " + name
                + " AS SELECT _partition AS partition, key, _offset AS offsets, now() AS at FROM " + name
                + "_queue WHERE NOT throwIf(key = 99) SETTINGS materialized_view_error_mode = "
                + (hasLetters ? "'dead_letter_queue'" : "'skip'"));
    }

    private static void send(Rig rig, String topic) throws Exception {
        try (Messages messages = new Messages(rig.cluster().bootstrap(), topic)) {
            for (int i = 0; i < MESSAGES; i++) {
                messages.send(i % TOPIC_PARTITIONS, Integer.toString(i % 5));
                if (i % 7 == 0) {
                    messages.send(i % TOPIC_PARTITIONS, i % 5 == 0 ? "99" : "broken");
                }
            }
            messages.flush();
        }
    }

    private static void lost(Rig rig, RandomGenerator random) throws Exception {
        String table = "lost_" + random.nextInt(1_000_000);
        String ofTable = " WHERE table = '" + table + "'";
        Node victim = rig.owner(0);
        List<Node> survivors = rig.others(victim);
        SqlClient sql = survivors.getFirst().sql();
        sql.run("CREATE TABLE " + table + " (a UInt8) ENGINE = ReplicatedMergeTree ORDER BY a");
        for (Node node : survivors) {
            node.sql().number("SELECT count() FROM " + table);
        }
        String replica = replicaName(victim, table);
        String insert = "INSERT INTO " + table + " VALUES (1), (2)";
        rig.stopMerges();
        survivors.forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:120000@every"));
        victim.sql().run(insert);
        awaitUnfetched(survivors, victim, table);
        wipe(rig, victim);
        survivors.forEach(node -> Rig.disarm(node, FETCH_BEGINS));
        rig.resume();
        Await.until("the loss waits for " + replica, TIMEOUT,
                () -> sql.value("SELECT postpone_reason FROM system.replication_queue" + ofTable)
                        .endsWith("copy: " + replica));
        sql.run("SYSTEM DROP REPLICA '" + replica + "'");
        for (Node node : survivors) {
            Await.untilRight(node + " counts one loss", TIMEOUT,
                    () -> node.sql()
                            .rows("SELECT lost_part_count, queue_size FROM system.replicas" + ofTable)
                            .equals(List.of(List.of("1", "0"))),
                    () -> node.explain(20));
        }
        sql.run(insert);
        rig.comeBack(victim);
        Await.untilRight("the repeated INSERT is no duplicate", TIMEOUT,
                () -> OperationCells.isReady(victim) && victim.sql().number("SELECT count() FROM " + table) == 2);
        sql.run("DROP TABLE " + table + " SYNC");
    }

    private static String replicaName(Node node, String table) throws IOException, InterruptedException {
        return node.sql().value("SELECT replica_name FROM system.replicas WHERE table = '" + table + "'");
    }

    private static void awaitUnfetched(List<Node> survivors, Node victim, String table)
            throws IOException, InterruptedException {
        String query = "SELECT count() FROM system.replication_queue WHERE table = '" + table
                + "' AND source_replica = '" + replicaName(victim, table) + "'";
        for (Node node : survivors) {
            Await.until(node + " lacks a part of " + table + " from " + victim, TIMEOUT,
                    () -> node.sql().number(query) > 0);
        }
    }

    private static void wipe(Rig rig, Node node) throws IOException, InterruptedException {
        rig.kill(node);
        Cluster.deleteTree(node.data());
        Files.createDirectories(node.data());
    }
}
