package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.log.PartId;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.ConfigInForce;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutations on two whole nodes. */
final class MutationsIT {

    private static final String ROWS = "SELECT arraySort(groupArray((k, x))) FROM t";
    private static final String SECRET = "q7Zk2Xw9Lp4Vb8Nc";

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
        return client
                .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/?param_keys=%5B1%5D"))
                        .timeout(Duration.ofMinutes(1))
                        .POST(HttpRequest.BodyPublishers.ofString(statement))
                        .build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .strip();
    }

    private void run(NodeServer node, String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(node, statement)).as(statement).isEmpty();
        }
    }

    @Test
    void deletedValuesLeaveEveryDisk() throws Exception {
        try (client;
                EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                NodeServer first = start("n1", zooKeeper)) {
            try (NodeServer second = start("n2", zooKeeper)) {
                run(first,
                        "CREATE TABLE t (k UInt8, x UInt8, s LowCardinality(String), n Nullable(String)) ENGINE = MergeTree ORDER BY k",
                        "INSERT INTO t VALUES (1, 0, '%1$s', ''), (2, 0, '', '%1$s'), (3, 0, '', '')"
                                .formatted(SECRET));
                run(second, "SYSTEM SYNC REPLICA t");
            }
            Files.writeString(dir.resolve("n1/store/quarantine/" + new PartId(1, 2) + ".sst"), SECRET);
            run(first, "ALTER TABLE t UPDATE x = x + 1, n = if(k = 2, NULL, n) WHERE 1 SETTINGS mutations_sync = 3");
            assertThat(ask(first, "DELETE FROM t WHERE k IN {keys:Array(UInt8)}")).startsWith("Code: 341.")
                    .contains("n2");
            assertThat(ask(first, "SELECT DISTINCT is_done, parts_to_do, done_replicas FROM system.mutations"))
                    .isEqualTo("0\t0\t['n1']");
            assertThat(filesWithSecret("n1")).isEmpty();
            assertThat(filesWithSecret("n2")).isNotEmpty();

            try (NodeServer second = start("n2", zooKeeper)) {
                run(second, "ALTER TABLE t APPLY DELETED MASK SETTINGS mutations_sync = 2");
                assertThat(filesWithSecret("n2")).isEmpty();
                assertThat(ask(second, ROWS)).isEqualTo("[(2,1),(3,1)]");
                assertThat(ask(second, "SELECT DISTINCT is_done FROM system.mutations")).isEqualTo("1");
            }
        }
    }

    private List<Path> filesWithSecret(String node) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(dir.resolve(node))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
