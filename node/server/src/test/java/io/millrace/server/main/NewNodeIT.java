package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.ConfigInForce;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes that join when the statements that made the tables are no longer in the DDL log. */
final class NewNodeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** More than a node applies before it tells so. */
    private static final int STATEMENTS = 120;

    @TempDir
    private Path dir;

    private final HttpClient client = HttpClient.newHttpClient();

    private NodeServer start(String name, String data, EmbeddedZooKeeper zooKeeper) throws IOException {
        Path config = Files.writeString(dir.resolve(data + ".yaml"), """
                display_name: %s
                path: %s
                http_port: 0
                interserver_http_port: 0
                rpc_port: 0
                zookeeper:
                  node:
                    - {host: 127.0.0.1, port: %s}
                test:
                  kept_entries: 5
                  chore_interval_ms: 50
                """.formatted(name, dir.resolve(data), zooKeeper.connectString().replaceFirst(".*:", "")));
        return NodeServer.start(new ConfigInForce(() -> ConfigFiles.load(config)), new ProcessEnd());
    }

    private String ask(NodeServer node, String statement) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .timeout(PATIENCE)
                .POST(BodyPublishers.ofString(statement))
                .build();
        return client.send(request, BodyHandlers.ofString()).body().strip();
    }

    private void awaitAnswer(NodeServer node, String query, String answer) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + PATIENCE.toNanos();
        String last = ask(node, query);
        while (!last.equals(answer) && System.nanoTime() < endNs) {
            Thread.sleep(50);
            last = ask(node, query);
        }
        assertThat(last).as(query).isEqualTo(answer);
    }

    @Test
    void newAndEmptiedNodesHaveTablesAndRowsOfBeforeTheTruncation() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                NodeServer first = start("n1", "first", zooKeeper)) {
            assertThat(ask(first, "CREATE TABLE before (a UInt8) ENGINE = MergeTree ORDER BY a")).isEmpty();
            assertThat(ask(first, "INSERT INTO before VALUES (1)")).isEmpty();
            assertThat(ask(first, "ALTER TABLE before ADD COLUMN b String DEFAULT 'none'")).isEmpty();
            assertThat(ask(first, "RENAME TABLE before TO t")).isEmpty();
            assertThat(ask(first, "INSERT INTO t VALUES (2, 'two')")).isEmpty();
            assertThat(ask(first, "CREATE VIEW v AS SELECT a, b FROM t")).isEmpty();
            for (int i = 0; i < STATEMENTS; i += 2) {
                assertThat(ask(first, "CREATE TABLE short (a UInt8) ENGINE = Null")).isEmpty();
                assertThat(ask(first, "DROP TABLE short")).isEmpty();
            }
            awaitTruncation(zooKeeper);
            try (NodeServer second = start("n2", "second", zooKeeper)) {
                awaitSame(first, second, "1\tnone\n2\ttwo");
                assertThat(ask(second, "INSERT INTO t VALUES (3, 'three')")).isEmpty();
                assertThat(ask(second, "ALTER TABLE t ADD COLUMN c UInt8")).isEmpty();
            }
            try (NodeServer emptied = start("n2", "emptied", zooKeeper)) {
                awaitSame(first, emptied, "1\tnone\n2\ttwo\n3\tthree");
            }
        }
        client.close();
    }

    @Test
    void aNewNodeHoldsQueriesBackAndCanDropAStoppedReplica() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                        Ticker.SYSTEM)) {
            try (NodeServer first = start("n1", "first", zooKeeper)) {
                assertThat(ask(first,
                        "CREATE TABLE t (a UInt8) ENGINE = ReplicatedMergeTree('/x/t', '{replica}') ORDER BY a"))
                        .isEmpty();
                assertThat(ask(first, "INSERT INTO t VALUES (1)")).isEmpty();
                assertThat(ask(first, "CHECK TABLE t")).isEqualTo("all_0_0_0\t1");
                Files.write(Path.of(ask(first, "SELECT path FROM system.parts")), new byte[] {-1, -1},
                        StandardOpenOption.WRITE);
                assertThat(ask(first, "CHECK TABLE t")).startsWith("all_0_0_0\t0\tpart all_0_0_0 ");
                assertThat(ask(first, "CHECK TABLE t SETTINGS check_query_single_value_result = 1")).isEqualTo("0");
                assertThat(ask(first, "SYSTEM DROP REPLICA 'n1'")).contains("Code: 305");
            }
            try (NodeServer second = start("n2", "second", zooKeeper)) {
                awaitAnswer(second, "SELECT is_filling, oldest_part_to_get, replica_is_active FROM system.replicas",
                        "1\tall_0_0_0\t{'n1':0,'n2':1}");
                assertThat(ask(second, "SELECT position, new_part_name, source_replica FROM system.replication_queue"))
                        .isEqualTo("0\tall_0_0_0\tn1");
                assertThat(ask(second, "SELECT count() FROM t SETTINGS max_execution_time = 0.1"))
                        .contains("Code: 159");
                assertThat(ask(second, "SYSTEM DROP REPLICA 'n1' FROM ZKPATH '/x/u'")).contains("Code: 305");
                assertThat(ask(second, "SYSTEM DROP REPLICA 'n1' FROM ZKPATH '/x/t'")).isEmpty();
                assertThat(znodes.children("/x/t/replicas")).containsExactly("n2");
                assertThat(znodes.children("/writers")).hasSize(2);
                assertThat(ask(second, "SYSTEM DROP REPLICA 'n1'")).isEmpty();
                assertThat(znodes.children("/writers")).containsExactly("n2");
            }
        }
        client.close();
    }

    private void awaitSame(NodeServer first, NodeServer other, String rows) throws IOException, InterruptedException {
        awaitAnswer(first, "SELECT * FROM v ORDER BY a", rows);
        awaitAnswer(other, "SELECT * FROM v ORDER BY a", rows);
        assertThat(ask(other, "SHOW CREATE TABLE t")).isEqualTo(ask(first, "SHOW CREATE TABLE t"));
        assertThat(ask(other, "SHOW TABLES")).isEqualTo("t\nv");
    }

    private static void awaitTruncation(EmbeddedZooKeeper zooKeeper) throws InterruptedException {
        try (CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                Ticker.SYSTEM)) {
            long endNs = System.nanoTime() + PATIENCE.toNanos();
            while (znodes.children("/ddl/log").size() > STATEMENTS / 2 && System.nanoTime() < endNs) {
                Thread.sleep(50);
            }
            assertThat(znodes.children("/ddl/log")).hasSizeLessThan(STATEMENTS / 2).contains("log-0000000000");
            assertThat(znodes.children("/ddl/log")).doesNotContain("log-0000000001");
        }
    }
}
