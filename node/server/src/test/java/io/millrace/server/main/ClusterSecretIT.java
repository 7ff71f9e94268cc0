package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes may join a cluster that has a secret. */
final class ClusterSecretIT {
    private static final String OURS = "{user: parts, password: ours}";
    private static final String THEIRS = "{user: parts, password: theirs}";

    @TempDir
    private Path dir;
    private EmbeddedZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
    }

    @AfterEach
    void stopZooKeeper() throws Exception {
        zooKeeper.close();
    }

    private TestNode start(String name, String secret) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper,
                secret.isEmpty() ? "" : "interserver_http_credentials: " + secret + "\n");
    }

    private void assertKeptOut(String name, String secret, String reason) throws Exception {
        try (TestNode stranger = start(name, secret)) {
            Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(90));
            String page = stranger.page("/ready");
            while (!page.contains("cannot join") && page.startsWith("503") && !deadline.isPassed()
                    && deadline.sleep(Duration.ofMillis(20))) {
                page = stranger.page("/ready");
            }
            assertThat(page).startsWith("503").contains(reason, "zookeeper.root", "interserver_http_credentials");
        }
    }

    @Test
    void anotherSecretIsKeptOutOfARunningAndOfAStoppedClusterButCanBeRotatedIn() throws Exception {
        try (TestNode first = start("n1", OURS)) {
            first.run("CREATE TABLE t (k UInt8) ENGINE = MergeTree ORDER BY k", "INSERT INTO t VALUES (7)");
            assertKeptOut("staging", THEIRS, "has another secret");
            assertKeptOut("staging", "", "sends no secret");
        }
        assertKeptOut("staging", THEIRS, "joined last had another secret");
        try (CuratorZnodes znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()),
                Ticker.SYSTEM)) {
            assertThat(KnownWriter.names(znodes)).containsExactly("n1");
        }

        try (TestNode first = start("n1", OURS)) {
            first.await("SELECT k FROM t", "7");
            try (TestNode second = start("n2", "{user: parts, password: next, old: " + OURS + "}")) {
                second.await("SELECT k FROM t", "7");
            }
            assertKeptOut("n2", "{user: parts, password: next}", "has another secret");
        }
        try (TestNode first = start("n1", "{user: parts, password: changedWhileAllWereStopped}")) {
            first.await("SELECT k FROM t", "7");
        }
    }
}
