package io.millrace.clustertests.cell;

import io.grpc.StatusRuntimeException;
import io.millrace.clustertests.oracle.ConstantReaders;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** Faults at the steps of merges and drops, with a reader on every replica. */
final class MergeCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String MERGE_BEGINS = "merge.1.before";
    private static final String MERGE_COMMITTED = "merge.3.after";
    private static final String DROP_COMMITTED = "drop.2.after";
    private static final String FETCH_BEGINS = "follow.3.before";
    private static final int DROP_TOPIC_PARTITIONS = 3;
    /** Sent before a drop, and again after it. Even. */
    private static final int DROP_MESSAGES = 400;
    private static final int DROP_RATE = 200;

    private MergeCells() {}

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (String failpoint : List.of(MERGE_BEGINS, "merge.1.after", "merge.2.after", "change.3.before",
                "change.3.after",
                MERGE_COMMITTED, "merge.4.after", "delete.1.before", "delete.1.after")) {
            cells.add(new Cell("M1." + failpoint, "kill -9 of a merge's executor at " + failpoint,
                    failpoint.equals(MERGE_COMMITTED),
                    (rig, _) -> duringMerge(rig, failpoint)));
        }
        for (String failpoint : List.of("drop.1.before", "drop.1.after", DROP_COMMITTED)) {
            cells.add(new Cell("M2." + failpoint, "kill -9 at " + failpoint + " of a DROP PARTITION", false,
                    (rig, random) -> duringDrop(rig, random, failpoint)));
        }
        cells.add(new Cell("M3",
                "the executor loses its disk after a merge's commit, before any replica has the result", false,
                MergeCells::wiped));
        return cells;
    }

    private static void duringMerge(Rig rig, String failpoint) throws Exception {
        try (ConstantReaders bodies = new ConstantReaders(rig.nodes(), Rig.TABLE, _ -> false, rig::violated);
                ConstantReaders offsets = new ConstantReaders(rig.nodes(), Rig.OFFSETS, _ -> false, rig::violated)) {
            bodies.awaitAnswers();
            offsets.awaitAnswers();
            Node executor = holdNextMerge(rig);
            if (failpoint.equals(MERGE_BEGINS)) {
                rig.kill(executor);
            } else {
                Rig.arm(executor, failpoint + "=halt");
                release(rig, executor);
                rig.awaitHalt(executor, failpoint);
            }
            rig.comeBack(executor);
            awaitNewMerge(rig);
            bodies.awaitAnswers();
            offsets.awaitAnswers();
        }
    }

    /** Returns the node that begins the next background merge. That merge is paused. */
    private static Node holdNextMerge(Rig rig) throws InterruptedException {
        rig.nodes().forEach(node -> Rig.arm(node, MERGE_BEGINS + "=pause:60000"));
        List<Node> held = new ArrayList<>();
        Await.until("a node begins a merge", TIMEOUT,
                () -> held.addAll(
                        rig.nodes().stream().filter(node -> Rig.failpoint(node, MERGE_BEGINS).held() > 0).toList()));
        rig.others(held.getFirst()).forEach(node -> Rig.disarm(node, MERGE_BEGINS));
        return held.getFirst();
    }

    private static void release(Rig rig, Node executor) {
        try {
            Rig.disarm(executor, MERGE_BEGINS);
        } catch (StatusRuntimeException died) {
            rig.say("  " + executor + " ended before it answered: " + died.getMessage());
        }
    }

    /** Waits until every node shows a merged part with rows that came after this call. */
    private static void awaitNewMerge(Rig rig) throws IOException, InterruptedException {
        String lastBlock = "SELECT max(max_block_number) FROM system.parts WHERE active AND table = '" + Rig.TABLE
                + "'";
        long before = rig.nodes().getFirst().sql().number(lastBlock);
        for (Node node : rig.nodes()) {
            Await.until("merges go on at " + node, TIMEOUT,
                    () -> node.sql().number(lastBlock + " AND level > 0") > before,
                    () -> node.explain(15));
        }
    }

    private static void wiped(Rig rig, RandomGenerator random) throws Exception {
        Node executor = rig.nodes().get(random.nextInt(rig.nodes().size()));
        List<Node> survivors = rig.others(executor);
        rig.stopMerges();
        rig.awaitProgress(executor);
        rig.settle();
        long wanted = rig.registry().count();
        try (ConstantReaders readers = new ConstantReaders(survivors, Rig.TABLE, _ -> false, rig::violated)) {
            readers.awaitAnswers();
            survivors.forEach(node -> Rig.arm(node, FETCH_BEGINS + "=pause:60000@every"));
            executor.sql().run("SYSTEM START MERGES " + Rig.TABLE);
            dieIn(rig, executor, "OPTIMIZE TABLE " + Rig.TABLE + " FINAL", MERGE_COMMITTED);
            Cluster.deleteTree(executor.data());
            Files.createDirectories(executor.data());
            for (Node node : survivors) {
                rig.awaitHeld(node, FETCH_BEGINS);
                Rig.disarm(node, FETCH_BEGINS);
            }
            rig.resume();
            rig.comeBack(executor);
            String oldRows = "SELECT count() FROM " + Rig.TABLE + " WHERE sequence < " + wanted;
            long expected = survivors.getFirst().sql().number(oldRows);
            Await.until(executor + " is ready", TIMEOUT, () -> OperationCells.isReady(executor),
                    () -> executor.explain(20));
            long found = executor.sql().number(oldRows);
            if (found != expected) {
                rig.violated(executor + " called itself ready with " + found + " of " + expected + " rows");
            }
            awaitNewMerge(rig);
            readers.awaitAnswers();
        }
    }

    static void dieIn(Rig rig, Node node, String statement, String failpoint)
            throws IOException, InterruptedException {
        Rig.arm(node, failpoint + "=halt");
        try {
            node.sql().run(statement);
        } catch (SqlException refused) {
            throw refused;
        } catch (IOException died) {
            rig.say("  " + node + " did not answer " + statement + ": " + died.getMessage());
        }
        rig.awaitHalt(node, failpoint);
    }

    /** Drops the partition of the odd rows, while both partitions get rows from Kafka and are merged. */
    private static void duringDrop(Rig rig, RandomGenerator random, String failpoint) throws Exception {
        Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
        String table = "halves_" + random.nextInt(1_000_000);
        createHalves(rig, victim, table);
        boolean isCommitted = failpoint.equals(DROP_COMMITTED);
        ProducerRecordBook registry = new ProducerRecordBook(DROP_TOPIC_PARTITIONS);
        try (RecordingProducer producer = new RecordingProducer(rig.cluster().bootstrap(), table, registry,
                new Random(random.nextLong()),
                Long.MAX_VALUE, DROP_RATE);
                ConstantReaders readers = new ConstantReaders(rig.nodes(), table, row -> isCommitted && row % 2 == 1,
                        rig::violated)) {
            producer.start();
            producer.allow(Long.MAX_VALUE);
            awaitCount(rig, table, "sequence < " + DROP_MESSAGES, DROP_MESSAGES);
            readers.awaitAnswers();
            dieIn(rig, victim, "ALTER TABLE " + table + " DROP PARTITION 1", failpoint);
            producer.quiesce(TIMEOUT);
            long sent = registry.count();
            long total = sent + DROP_MESSAGES;
            producer.allow(total);
            producer.resume();
            rig.comeBack(victim);

            // Odd rows that were on their way during a committed drop may have come before it or after it.
            long firstKept = isCommitted ? sent : 0;
            awaitCount(rig, table, "sequence >= " + firstKept, total - firstKept);
            awaitCount(rig, table, "sequence % 2 = 0", (total + 1) / 2);
            awaitCount(rig, table, "sequence % 2 = 1 AND sequence < " + DROP_MESSAGES,
                    isCommitted ? 0 : DROP_MESSAGES / 2);
            IdenticalReplicas.check(rig.nodes(), "default", table);
            readers.awaitAnswers();
        }
        KafkaCells.dropTables(rig, table);
    }

    private static void createHalves(Rig rig, Node node, String table) throws Exception {
        Topics.create(rig.cluster().bootstrap(), table, DROP_TOPIC_PARTITIONS);
        node.sql()
                .run("CREATE TABLE " + table
                        + " (sequence UInt64) ENGINE = MergeTree PARTITION BY sequence % 2 ORDER BY sequence");
        node.sql()
                .run("CREATE TABLE " + table
                        + "_queue (sequence UInt64) ENGINE = Kafka SETTINGS kafka_broker_list = '{broker}',"
                        + " kafka_topic_list = '" + table + "', kafka_group_name = '" + table
                        + "', kafka_format = 'JSONEachRow', kafka_flush_interval_ms = 200");
        node.sql()
                .run("CREATE MATERIALIZED VIEW " + table + "_mv TO " + table + " AS SELECT sequence FROM " + table
                        + "_queue");
    }

    private static void awaitCount(Rig rig, String table, String condition, long expected) throws InterruptedException {
        for (Node node : rig.nodes()) {
            AtomicLong found = new AtomicLong();
            Await.untilRight(node + " has " + expected + " rows of " + table + " with " + condition, TIMEOUT, () -> {
                found.set(node.sql().number("SELECT count() FROM " + table + " WHERE " + condition));
                return found.get() == expected;
            }, () -> "it has " + found);
        }
    }
}
