package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engines for small tables on two whole nodes, one of which is away for a while. */
final class SmallTablesIT {
    private static final String MAP = " (k UInt8, v UInt8) ENGINE = KeeperMap('/m') PRIMARY KEY k";

    @TempDir
    private Path dir;

    private TestNode start(String name, String shard, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "macros: {shard: " + shard + "}");
    }

    @Test
    void allNodesSeeTheSameRows() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", "a", zooKeeper)) {
            try (TestNode second = start("n2", "a", zooKeeper)) {
                first.run("CREATE TABLE m" + MAP, "CREATE TABLE j AS m ENGINE = Join(ANY, LEFT, k)",
                        "CREATE MATERIALIZED VIEW v TO j AS SELECT * FROM m", "INSERT INTO m VALUES (1, 1)");
                first.run("CREATE FUNCTION earlier AS x -> x + 1");
                second.run("INSERT INTO m VALUES (1, 2), (2, 2)", "SYSTEM SYNC REPLICA j");
                HttpResponse<String> state = first.send("", "SELECT v FROM m WHERE k = 1");
                assertThat(state.body()).isEqualTo("2\n");
                assertThat(state.headers().firstValue("X-ClickHouse-Summary").orElseThrow())
                        .as("the Kafka Connect sink decides by it")
                        .contains("\"result_rows\":\"1\"");
                assertThat(second.ask("SELECT joinGet(j, 'v', 1)")).isEqualTo("1");
                first.run("ALTER TABLE j DELETE WHERE v = 1 SETTINGS mutations_sync = 2");
                assertThat(second.ask("SELECT joinGet(j, 'v', 1)")).isEqualTo("0");
            }
            first.run("DROP TABLE m SYNC", "CREATE TABLE m" + MAP, "INSERT INTO m VALUES (3, 3)",
                    "CREATE TABLE twin" + MAP, "CREATE FUNCTION later AS x -> earlier(x) * 2");
            try (TestNode late = start("n2", "a", zooKeeper)) {
                late.run("SYSTEM SYNC REPLICA j");
                assertThat(late.ask("SELECT later(2)")).as("one function was stored, one is from the log")
                        .isEqualTo("6");
                assertThat(late.ask("SELECT * FROM twin")).as("the late DROP leaves newer rows").isEqualTo("3\t3");
                assertThat(late.ask("SELECT v FROM j ORDER BY k")).isEqualTo("2\n3");
            }
            try (TestNode otherShard = start("n3", "b", zooKeeper)) {
                assertThat(otherShard.ask("SELECT v FROM m")).isEqualTo("3");
                assertThat(otherShard.ask("CREATE TABLE d ENGINE = Distributed(c, default, j)"))
                        .startsWith("Code: 48.")
                        .contains("several shards");
                assertThat(otherShard.ask("SELECT * FROM cluster(c, default.j)")).contains("several shards");
            }
        }
    }
}
