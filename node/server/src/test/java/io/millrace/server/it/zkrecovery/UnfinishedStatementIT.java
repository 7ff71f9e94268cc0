package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.AdminRun;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ZooKeeper is lost while a shard has an ON CLUSTER statement to run, and one replica of that shard does not return. */
final class UnfinishedStatementIT {

    @TempDir
    private Path dir;
    private FragileZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    @ParameterizedTest
    @CsvSource({"--run, 111", "--skip, 101"})
    void aRecoveryAsksWhetherTheShardIsToRunIt(String choice, String value) throws Exception {
        try (TestNode first = start("first", "01")) {
            first.run("CREATE TABLE t (n UInt8) ENGINE = ReplicatedMergeTree ORDER BY tuple()",
                    "INSERT INTO t VALUES (1)");
            try (TestNode returning = start("returning", "02"); TestNode lost = start("lost", "02")) {
                returning.run("INSERT INTO t VALUES (1)");
                lost.await("SELECT n FROM t", "1");
            }
            assertThat(first.ask(add(10))).contains("Shard 02 is stopped");
            first.await("SELECT n FROM t", "11");
            zooKeeper.empty();

            try (TestNode returning = start("returning", "02")) {
                recover(first, returning).expect(1, "UPDATE n = n + 10", "--skip 1@02", "--run 1@02");
                recover(first, returning, choice, "1@02").expect(0, "ZooKeeper is rebuilt.");

                // A shard runs its statements in their order, so the first one is settled when this one has run.
                first.run(add(100) + " FORMAT Null");
                first.await("SELECT n FROM t", "111");
                returning.await("SELECT n FROM t", value);
            }
        }
    }

    private static String add(int number) {
        return "ALTER TABLE t ON CLUSTER default UPDATE n = n + " + number + " WHERE 1";
    }

    private TestNode start(String name, String shard) throws Exception {
        TestNode node = TestNode.named(dir.resolve(name), name, zooKeeper.keys("/millrace") + """
                macros: {shard: '%s'}
                interserver_http_credentials: {user: u, password: secret}
                """.formatted(shard));
        node.await("SELECT 1", "1");
        return node;
    }

    private static AdminRun recover(TestNode node, TestNode restarted, String... choices) {
        String address = "--node=127.0.0.1:" + restarted.innerPort("interserver_http_port");
        return AdminRun.of(node,
                Stream.concat(Stream.of("recover", "--wait", "90", "--apply", "--without", "lost", address),
                        Stream.of(choices)).toArray(String[]::new));
    }
}
