package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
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

/** The engines for small tables on two whole nodes, one of which is away for a while. */
final class SmallTablesIT {
    private static final String MAP = " (k UInt8, v UInt8) ENGINE = KeeperMap('/m') PRIMARY KEY k";

    @TempDir
    private Path dir;
    private final HttpClient client = HttpClient.newHttpClient();

    private NodeServer start(String name, String shard, EmbeddedZooKeeper zooKeeper) throws IOException {
        Path config = Files.writeString(dir.resolve(name + ".yaml"), """
                display_name: %s
                path: %s
                http_port: 0
                interserver_http_port: 0
                rpc_port: 0
                macros: {shard: %s}
                zookeeper:
                  node:
                    - {host: 127.0.0.1, port: %s}
                """.formatted(name, dir.resolve(name), shard, zooKeeper.port()));
        return NodeServer.start(new ConfigInForce(() -> ConfigFiles.load(config)), new ProcessEnd());
    }

    private HttpResponse<String> send(NodeServer node, String statement) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(statement))
                .build(), HttpResponse.BodyHandlers.ofString());
    }

    private String ask(NodeServer node, String statement) throws IOException, InterruptedException {
        return send(node, statement).body().strip();
    }

    private void run(NodeServer node, String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(node, statement)).as(statement).isEmpty();
        }
    }

    @Test
    void allNodesSeeTheSameRows() throws Exception {
        try (client;
                EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                NodeServer first = start("n1", "a", zooKeeper)) {
            try (NodeServer second = start("n2", "a", zooKeeper)) {
                run(first, "CREATE TABLE m" + MAP, "CREATE TABLE j AS m ENGINE = Join(ANY, LEFT, k)",
                        "CREATE MATERIALIZED VIEW v TO j AS SELECT * FROM m", "INSERT INTO m VALUES (1, 1)");
                run(first, "CREATE FUNCTION earlier AS x -> x + 1");
                run(second, "INSERT INTO m VALUES (1, 2), (2, 2)", "SYSTEM SYNC REPLICA j");
                HttpResponse<String> state = send(first, "SELECT v FROM m WHERE k = 1");
                assertThat(state.body()).isEqualTo("2\n");
                assertThat(state.headers().firstValue("X-ClickHouse-Summary").orElseThrow())
                        .as("the Kafka Connect sink decides by it")
                        .contains("\"result_rows\":\"1\"");
                assertThat(ask(second, "SELECT joinGet(j, 'v', 1)")).isEqualTo("1");
                run(first, "ALTER TABLE j DELETE WHERE v = 1 SETTINGS mutations_sync = 2");
                assertThat(ask(second, "SELECT joinGet(j, 'v', 1)")).isEqualTo("0");
            }
            run(first, "DROP TABLE m SYNC", "CREATE TABLE m" + MAP, "INSERT INTO m VALUES (3, 3)",
                    "CREATE TABLE twin" + MAP, "CREATE FUNCTION later AS x -> earlier(x) * 2");
            try (NodeServer late = start("n2", "a", zooKeeper)) {
                run(late, "SYSTEM SYNC REPLICA j");
                assertThat(ask(late, "SELECT later(2)")).as("one function was stored, one is from the log")
                        .isEqualTo("6");
                assertThat(ask(late, "SELECT * FROM twin")).as("the late DROP leaves newer rows").isEqualTo("3\t3");
                assertThat(ask(late, "SELECT v FROM j ORDER BY k")).isEqualTo("2\n3");
            }
            try (NodeServer otherShard = start("n3", "b", zooKeeper)) {
                assertThat(ask(otherShard, "SELECT v FROM m")).isEqualTo("3");
                assertThat(ask(otherShard, "CREATE TABLE d ENGINE = Distributed(c, default, j)"))
                        .startsWith("Code: 48.")
                        .contains("several shards");
                assertThat(ask(otherShard, "SELECT * FROM cluster(c, default.j)")).contains("several shards");
            }
        }
    }
}
