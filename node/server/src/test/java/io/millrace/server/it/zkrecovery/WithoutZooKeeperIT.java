package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.NoticeHeader;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.server.main.NodeProcess;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose ZooKeeper goes away. */
final class WithoutZooKeeperIT {
    /** Calls that each waited for themselves took ten seconds, several times. */
    private static final Duration PROMPT = Duration.ofSeconds(6);
    private static final int SIGTERM_STATUS = 143;

    @TempDir
    private Path dir;

    @Test
    void answersInTimeTellsOnceAndEndsWhenAsked() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                NodeProcess node = new NodeProcess(dir, 256, """
                        zookeeper:
                          session_timeout_ms: 2000
                          node: [{host: 127.0.0.1, port: %d}]
                        """.formatted(zooKeeper.port()))) {
            assertThat(node.ask("CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a")).isEmpty();
            assertThat(node.ask("INSERT INTO t VALUES (1)")).isEmpty();

            assertThat(node.ask("CREATE TABLE everywhere AS t ENGINE = Distributed(default, default, t)")).isEmpty();
            assertThat(node.ask("CREATE TABLE m AS t ENGINE = Memory")).isEmpty();
            zooKeeper.close();
            assertRefusedInTime(node); // the outcome of its commit may be unknown
            assertRefusedInTime(node); // nothing of this one was sent
            assertThat(node.ask("SELECT a FROM t")).isEqualTo("1");
            assertSaysThatItIsCutOff(node);
            node.awaitLogged("The session with ZooKeeper .* has expired");

            long startNs = System.nanoTime();
            node.process().destroy();
            assertThat(node.process().waitFor(NodeProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isLessThan(PROMPT);
            assertThat(node.process().exitValue()).isEqualTo(SIGTERM_STATUS);
            assertThat(logged(node, "ZooKeeper at")).hasSize(3); // connected, lost, over
            assertThat(logged(node, "\tat ")).isEmpty();
        }
    }

    /** It cannot know of newer rows, views or shards. */
    private static void assertSaysThatItIsCutOff(NodeProcess node) throws IOException, InterruptedException {
        for (String statement : List.of("SELECT a FROM t", "SELECT count() FROM everywhere",
                "INSERT INTO m VALUES (1)")) {
            assertThat(node.send("", statement).headers().allValues(NoticeHeader.NAME)).as(statement)
                    .anyMatch(notice -> NoticeHeader.decode(notice).contains("ZooKeeper"));
            assertThat(node.send("exactly_once=strict", statement).body()).as(statement)
                    .contains("Code: ", "exactly_once");
        }
        assertThat(node.send("fallback_to_stale_replicas_for_distributed_queries=0", "SELECT a FROM everywhere").body())
                .contains("Code: 369");
        assertThat(node.ask("SELECT count() FROM m")).isEqualTo("1");
    }

    private static void assertRefusedInTime(NodeProcess node) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        HttpResponse<String> answer = node.send("max_execution_time=1", "INSERT INTO t VALUES (2)");
        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).as(answer.body()).isLessThan(PROMPT);
        assertThat(answer.statusCode()).as(answer.body()).isNotEqualTo(200);
    }

    private static List<String> logged(NodeProcess node, String text) throws IOException {
        return Files.readAllLines(node.log()).stream().filter(line -> line.contains(text)).toList();
    }
}
