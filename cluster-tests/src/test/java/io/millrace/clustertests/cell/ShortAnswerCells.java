package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** A part is damaged while readers ask its table without a pause. They may get errors, but no answer may be short. */
final class ShortAnswerCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long ROWS = 30_000;
    /** The first needs no part's bytes. */
    private static final List<String> QUERIES = List.of("SELECT count() FROM %s", "SELECT uniqExact(n, noise) FROM %s");

    private ShortAnswerCells() {}

    static List<Cell> all() {
        return List.of(
                new Cell("L4.one", "the part of a table with one replica damaged under queries, then kill -9", false,
                        ShortAnswerCells::oneReplica),
                new Cell("L4.two", "a part damaged under queries, on each of two replicas in turn", false,
                        ShortAnswerCells::twoReplicas));
    }

    private static void oneReplica(Rig rig, RandomGenerator random) throws Exception {
        Node node = rig.nodes().get(random.nextInt(rig.nodes().size()));
        String table = "alone";
        create(node, table, "ReplicatedMergeTree('/alone/{replica}', 'only')");
        fill(node, table);
        Path file = fileOfPart(node, table);
        byte[] good = Files.readAllBytes(file);
        try (Reader reader = new Reader(node, table)) {
            reader.awaitWholeAnswers();
            damage(rig, node, table, file);
            Await.until(node + " calls the part lost", TIMEOUT, () -> node.sql()
                    .number("SELECT countIf(is_lost) FROM system.replication_queue WHERE table = '" + table
                            + "'") == 1);
            reader.awaitRefusals();

            rig.kill(node);
            Path quarantined = file.getParent().resolveSibling("quarantine").resolve(file.getFileName());
            Files.deleteIfExists(quarantined);
            rig.comeBack(node);
            reader.awaitRefusals();

            rig.kill(node);
            Files.write(quarantined, good);
            rig.comeBack(node);
            reader.awaitWholeAnswers();
            rig.say("  " + reader);
        }
        node.sql().run("DROP TABLE " + table + " SYNC");
    }

    private static void twoReplicas(Rig rig, RandomGenerator random) throws Exception {
        Node third = rig.nodes().get(random.nextInt(rig.nodes().size()));
        List<Node> pair = rig.others(third);
        String table = "paired";
        create(third, table, "MergeTree");
        rig.kill(third);
        fill(pair.getFirst(), table);
        pair.getLast().sql().run("SYSTEM SYNC REPLICA " + table);
        try (Reader first = new Reader(pair.getFirst(), table); Reader last = new Reader(pair.getLast(), table)) {
            for (Node node : pair) {
                Path file = fileOfPart(node, table);
                byte[] good = Files.readAllBytes(file);
                damage(rig, node, table, file);
                Await.untilRight(node + " has fetched the part again", TIMEOUT,
                        () -> Files.exists(file) && Arrays.equals(Files.readAllBytes(file), good));
                first.awaitWholeAnswers();
                last.awaitWholeAnswers();
            }
            rig.say("  " + first + "; " + last);
        }
        rig.comeBack(third);
        third.sql().run("DROP TABLE " + table + " SYNC");
    }

    private static void create(Node node, String table, String engine) throws Exception {
        node.sql()
                .run("CREATE TABLE " + table + " (n UInt64, noise UInt64) ENGINE = " + engine
                        + " PARTITION BY n % 3 ORDER BY n");
    }

    /** The noise makes the block too large to be kept as a copy, from which a node would repair it. */
    private static void fill(Node node, String table) throws Exception {
        node.sql().run("INSERT INTO " + table + " SELECT number, rand64() FROM numbers(" + ROWS + ")");
    }

    private static Path fileOfPart(Node node, String table) throws Exception {
        return Path.of(node.sql()
                .value("SELECT path FROM system.parts WHERE active AND partition_id = '1' AND table = '" + table
                        + "'"));
    }

    /** The readers' chunks are in memory, so a check must find it. */
    private static void damage(Rig rig, Node node, String table, Path file) throws Exception {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(bytes.length() / 2);
            int value = bytes.read();
            bytes.seek(bytes.length() / 2);
            bytes.write(~value);
        }
        rig.fired();
        node.sql().run("CHECK TABLE " + table);
    }

    /** Asks one node on its own thread. Closing it throws if an answer was short. */
    private static final class Reader implements AutoCloseable {
        private final Node node;
        private final AtomicLong wholeCount = new AtomicLong();
        private final AtomicLong refusalCount = new AtomicLong();
        private final AtomicLong failureCount = new AtomicLong();
        private final FutureTask<Void> reading;
        private volatile boolean isClosed;

        Reader(Node node, String table) {
            this.node = node;
            this.reading = new FutureTask<>(() -> {
                for (int i = 0; !isClosed; i++) {
                    ask(QUERIES.get(i % QUERIES.size()).formatted(table));
                    Thread.sleep(5); // leaves the cores to a node that starts
                }
                return null;
            });
            Thread.ofPlatform().name("reader-" + node.name()).daemon().start(reading);
        }

        private void ask(String query) throws InterruptedException {
            try {
                assertThat(node.sql().number(query)).as(query + " on " + node).isEqualTo(ROWS);
                wholeCount.incrementAndGet();
            } catch (IOException e) {
                boolean namesPart = String.valueOf(e.getMessage()).matches("(?s).*Code: 369.* part 1_\\d+_\\d+_0 .*");
                (namesPart ? refusalCount : failureCount).incrementAndGet();
            }
        }

        void awaitWholeAnswers() throws Exception {
            awaitMore(wholeCount, "whole answers");
        }

        void awaitRefusals() throws Exception {
            awaitMore(refusalCount, "errors that name the part");
        }

        private void awaitMore(AtomicLong count, String what) throws Exception {
            long wanted = count.get() + 2L * QUERIES.size();
            Await.until(node + " gives " + what, TIMEOUT, () -> count.get() >= wanted || reading.isDone());
            if (reading.isDone()) {
                reading.get();
            }
        }

        @Override
        public void close() throws ExecutionException, InterruptedException {
            isClosed = true;
            reading.get();
        }

        @Override
        public String toString() {
            return node + " gave " + wholeCount + " whole answers, " + refusalCount + " errors that name the part, and "
                    + failureCount + " other errors";
        }
    }
}
