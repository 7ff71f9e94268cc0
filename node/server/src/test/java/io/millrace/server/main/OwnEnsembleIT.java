package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three node processes that run ZooKeeper themselves. Each test tells one story, because starting the processes takes most of the time. */
final class OwnEnsembleIT {
    private static final String SECRET = "interserver_http_credentials: {user: parts, password: first}\n";
    private static final String ROWS = "SELECT arraySort(groupArray(k)) FROM t";
    private static final String NOT_SERVING = "millrace_zookeeper_server_serving 0";
    /** Far longer than an election takes. A slow machine can only hide a wrong quorum, and never fails the test. */
    private static final Duration CHANCE_TO_ELECT = Duration.ofSeconds(2);

    @TempDir(factory = BelowBuildDirectory.class)
    private Path directory;

    private static void configureAsServers(EnsembleNodes nodes) throws Exception {
        for (int node = 1; node <= 3; node++) {
            nodes.configure(node, SECRET + "zookeeper: {server_id: " + node + ", node: " + nodes.list(3) + "}");
        }
    }

    private static void requireNoQuorum(EnsembleNodes nodes, int... running) throws Exception {
        Thread.sleep(CHANCE_TO_ELECT);
        for (int node : running) {
            assertThat(nodes.page(node, "/metrics")).contains(NOT_SERVING);
        }
    }

    @Test
    void formsWhenAllAnswerAndKeepsAWriteThatAnEmptiedServerHasForgotten() throws Exception {
        try (EnsembleNodes nodes = new EnsembleNodes(directory)) {
            configureAsServers(nodes);
            nodes.start(1, 2);
            nodes.awaitPage(1, "/ready", nodes.clientPort(2) + " is empty; localhost:" + nodes.clientPort(3)
                    + " does not answer");
            requireNoQuorum(nodes, 1, 2);
            nodes.start(3);
            nodes.awaitReady(1, 2, 3);
            assertThat(nodes.node(1).ask("CREATE TABLE t (k UInt8) ENGINE = KeeperMap('/t') PRIMARY KEY k")).isEmpty();

            // Only ZooKeeper has the rows of such a table, and only the servers 1 and 2 get this one.
            nodes.kill(3);
            nodes.awaitAnswer(1, "INSERT INTO t VALUES (7)", "<>");
            nodes.kill(1, 2);
            SavedDirectory.delete(nodes.data(2).resolve("zookeeper-server"));
            nodes.start(2, 3);
            nodes.awaitPage(2, "/ready", "votes only when it has caught up");
            nodes.awaitPage(3, "/ready", nodes.clientPort(2) + " is empty");
            requireNoQuorum(nodes, 2, 3);

            nodes.start(1);
            nodes.awaitReady(1, 2, 3);
            nodes.kill(1);
            nodes.awaitAnswer(2, "INSERT INTO t VALUES (8)", "<>");
            nodes.awaitAnswer(3, ROWS, "<[7,8]>");
        }
    }

    @Test
    void aSingleNodeMovesThereWhileTheNewNodesWait() throws Exception {
        try (EnsembleNodes nodes = new EnsembleNodes(directory)) {
            nodes.configure(1, "");
            nodes.start(1);
            assertThat(nodes.node(1).ask("CREATE TABLE t (k UInt8) ENGINE = MergeTree ORDER BY k")).isEmpty();
            assertThat(nodes.node(1).ask("INSERT INTO t VALUES (1)")).isEmpty();
            nodes.kill(1);

            configureAsServers(nodes);
            nodes.start(1, 2, 3);
            nodes.awaitPage(2, "/ready", "Run millrace admin recover there");
            nodes.awaitPage(3, "/ready", "Run millrace admin recover there");
            EnsembleNodes.await(() -> nodes.admin(1, "recover", "--from", "embedded").text(), "Nothing was changed");
            nodes.admin(1, "recover", "--apply", "--from", "embedded").expect(0);
            nodes.awaitReady(1, 2, 3);
            nodes.awaitAnswer(3, ROWS, "<[1]>");
        }
    }
}
