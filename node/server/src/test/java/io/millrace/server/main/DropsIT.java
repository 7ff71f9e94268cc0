package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.ConfigInForce;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statements that delete rows, on two whole nodes. */
final class DropsIT {

    private static final String ROWS = "SELECT arraySort(groupArray(k)) FROM t";

    @TempDir
    private Path dir;
    private final HttpClient client = HttpClient.newHttpClient();

    private NodeServer start(String name, EmbeddedZooKeeper zooKeeper) throws IOException {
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
        return NodeServer.start(new ConfigInForce(() -> ConfigFiles.load(config)), new ProcessEnd());
    }

    private String ask(NodeServer node, String statement) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(statement))
                .build(), HttpResponse.BodyHandlers.ofString()).body().strip();
    }

    private void run(NodeServer node, String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(node, statement)).as(statement).isEmpty();
        }
    }

    @Test
    void rowsGoOnAllReplicasAndOnlyOnce() throws Exception {
        try (client;
                EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                NodeServer first = start("n1", zooKeeper)) {
            try (NodeServer second = start("n2", zooKeeper)) {
                run(first, "CREATE TABLE t (k UInt8) ENGINE = ReplicatedMergeTree PARTITION BY k % 10 ORDER BY k");
                dropsWhatTheOtherInserted(first, second);
            }
            run(first, "TRUNCATE t", "INSERT INTO t VALUES (2), (12), (22)");
            try (NodeServer late = start("n2", zooKeeper)) {
                run(late, "SYSTEM SYNC REPLICA t");
                assertThat(ask(late, ROWS)).isEqualTo("[2,12,22]");
                run(late, "ALTER TABLE t MODIFY TTL toDateTime(k) WHERE k < 10 SETTINGS mutations_sync = 2");
                assertThat(ask(first, ROWS)).isEqualTo("[12,22]");
                run(first,
                        "ALTER TABLE t MODIFY TTL toDateTime(k) WHERE k < 20 SETTINGS materialize_ttl_after_modify = 0");
                Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
                while (!ask(late, ROWS).equals("[22]")) {
                    assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(50)))
                            .as("the background applies the TTL")
                            .isTrue();
                }
            }
        }
    }

    private void dropsWhatTheOtherInserted(NodeServer first, NodeServer second)
            throws IOException, InterruptedException {
        run(second, "INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)", "INSERT INTO t VALUES (11)");
        run(first, "ALTER TABLE t DROP PARTITION 1 SETTINGS alter_sync = 2");
        assertThat(ask(second, ROWS)).isEqualTo("[2,3]");
        String part = ask(second, "SELECT name FROM system.parts WHERE table = 't' AND partition_id = '3' AND active");
        run(first, "ALTER TABLE t DROP PART '" + part + "' SETTINGS alter_sync = 2");
        assertThat(ask(second, "TRUNCATE t SETTINGS readonly = 1")).startsWith("Code: 164.");
        assertThat(ask(second, ROWS)).isEqualTo("[2]");
        run(first, "INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)");
        run(second, "INSERT INTO t VALUES (1), (2)", "SYSTEM SYNC REPLICA t");
        assertThat(ask(second, ROWS)).isEqualTo("[1,2,3]");
    }
}
