package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.ConfigInForce;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merges on two whole nodes. */
final class MergesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int INSERTS = 150;

    @TempDir
    private static Path dir;
    private static HttpClient client;
    private static EmbeddedZooKeeper zooKeeper;
    private static NodeServer first;
    private static NodeServer second;

    @BeforeAll
    static void start() throws Exception {
        client = HttpClient.newHttpClient();
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
        first = start("n1");
        second = start("n2");
    }

    private static NodeServer start(String name) throws Exception {
        Path config = Files.writeString(dir.resolve(name + ".yaml"), """
                display_name: %s
                path: %s
                http_port: 0
                interserver_http_port: 0
                rpc_port: 0
                zookeeper:
                  node:
                    - {host: 127.0.0.1, port: %s}
                """.formatted(name, dir.resolve(name), zooKeeper.connectString().replaceFirst(".*:", "")));
        NodeServer node = NodeServer.start(new ConfigInForce(() -> ConfigFiles.load(config)), new ProcessEnd());
        await(node, "SELECT 1", "1");
        return node;
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        second.close();
        first.close();
        zooKeeper.close();
    }

    private static String ask(NodeServer node, String statement) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .timeout(PATIENCE)
                .POST(HttpRequest.BodyPublishers.ofString(statement))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body().strip();
    }

    private static void run(NodeServer node, String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(ask(node, statement)).as(statement).isEmpty();
        }
    }

    private static void await(NodeServer node, String query, String answer) throws Exception {
        long endNs = System.nanoTime() + PATIENCE.toNanos();
        String last = ask(node, query);
        while (!last.equals(answer) && System.nanoTime() < endNs) {
            Thread.sleep(20);
            last = ask(node, query);
        }
        assertThat(last).as(query).isEqualTo(answer);
    }

    private static Set<String> readUntil(AtomicBoolean isDone, NodeServer node) throws Exception {
        Set<String> seen = Set.of();
        boolean isLast = false;
        while (!isLast) {
            isLast = isDone.get();
            List<String> rows = ask(node, "SELECT id FROM t").lines().toList();
            Set<String> distinct = Set.copyOf(rows);
            assertThat(rows).as("each row once").hasSameSizeAs(distinct);
            assertThat(seen.stream().filter(id -> !distinct.contains(id))).as("rows missing from %s", rows).isEmpty();
            seen = distinct;
        }
        return seen;
    }

    @Test
    void readersSeeEachRowOnceWhileBothNodesInsertAndMerge() throws Exception {
        run(first, "CREATE TABLE t (id UInt32) ENGINE = MergeTree PARTITION BY id % 2 ORDER BY id % 7");
        AtomicBoolean isDone = new AtomicBoolean();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            List<Future<Set<String>>> readers = Stream.of(first, second)
                    .map(node -> threads.submit(() -> readUntil(isDone, node)))
                    .toList();
            try {
                insertAndMerge();
            } finally {
                isDone.set(true);
            }
            for (Future<Set<String>> reader : readers) {
                assertThat(reader.get()).hasSize(INSERTS);
            }
        }
        String parts = "SELECT name, hash_of_all_files FROM system.parts WHERE active AND table = 't' ORDER BY name";
        assertThat(ask(first, parts)).isEqualTo(ask(second, parts)).hasLineCount(2);
        run(first, "DETACH TABLE t", "ATTACH TABLE t", "OPTIMIZE TABLE t FINAL");
        assertThat(ask(first, "SELECT countIf(twice = id * 2) FROM t")).isEqualTo(String.valueOf(INSERTS));
    }

    private static void insertAndMerge() throws Exception {
        for (int id = 0; id < INSERTS; id++) {
            NodeServer node = id % 3 == 0 ? first : second;
            run(node, "INSERT INTO t (id) VALUES (" + id + ")");
            assertThat(ask(node, "SELECT count() FROM t WHERE id = " + id)).isEqualTo("1");
            if (id == INSERTS / 2) {
                run(node, "ALTER TABLE t ADD COLUMN twice UInt32 DEFAULT id * 2");
            }
        }
        await(first, "SELECT count() < 25, sum(rows) FROM system.parts WHERE active AND table = 't'", "1\t" + INSERTS);
        run(second, "OPTIMIZE TABLE t FINAL");
        run(first, "SYSTEM SYNC REPLICA t");
    }

    @Test
    void insertsAreDelayedThenRefusedUntilMergesGoOn() throws Exception {
        run(first,
                "CREATE TABLE crowded (p UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY p SETTINGS parts_to_delay_insert = 2, parts_to_throw_insert = 3",
                "SYSTEM STOP MERGES crowded");
        run(second, "SYSTEM STOP MERGES crowded");
        String insert = "INSERT INTO crowded VALUES (1)";
        run(first, insert, insert, insert, "INSERT INTO crowded VALUES (2)");
        assertThat(ask(first, insert)).contains("Code: 252",
                "Too many parts (3) in partition 1 of table default.crowded");
        assertThat(ask(first, "SELECT value FROM system.events WHERE event IN ('DelayedInserts', 'RejectedInserts')"))
                .isEqualTo("1\n1");
        run(first, "SYSTEM START MERGES");
        run(second, "SYSTEM START MERGES");
        await(first, insert, "");
        assertThat(ask(first, "SELECT count() FROM crowded")).isEqualTo("5");
    }

    @Test
    void partsThatCannotBeMergedDoNotHoldInsertsBack() throws Exception {
        String insert = "INSERT INTO large VALUES (1)";
        run(first,
                "CREATE TABLE large (p UInt8) ENGINE = MergeTree ORDER BY p SETTINGS parts_to_throw_insert = 2, max_bytes_to_merge_at_max_space_in_pool = 1",
                insert, insert, insert, insert);
    }

    @Test
    void aRunningMergeIsShownAndCanBeStopped() throws Exception {
        // Computing the added column makes the merge slow.
        run(first, "CREATE TABLE slow (id UInt32) ENGINE = MergeTree ORDER BY id",
                "INSERT INTO slow SELECT number FROM numbers(1000000)",
                "ALTER TABLE slow ADD COLUMN s UInt64 DEFAULT arraySum(arrayMap(x -> cityHash64(toString(x + id)), range(50)))");
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<String> optimize = thread.submit(() -> ask(first, "OPTIMIZE TABLE slow FINAL"));
            await(first,
                    "SELECT partition_id, num_parts, total_size_marks, rows_read > 0, progress < 1 FROM system.merges WHERE table = 'slow'",
                    "all\t1\t123\t1\t1");
            run(first, "SYSTEM STOP MERGES slow");
            assertThat(optimize.get()).contains("Code: 236");
        }
        assertThat(ask(first, "SELECT level, rows FROM system.parts WHERE active AND table = 'slow'"))
                .isEqualTo("0\t1000000");
        assertThat(ask(first, "SELECT count() FROM system.merges WHERE table = 'slow'")).isEqualTo("0");
    }
}
