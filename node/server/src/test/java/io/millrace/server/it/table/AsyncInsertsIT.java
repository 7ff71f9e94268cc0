package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batches of asynchronous inserts on two nodes, where no recorded answer can tell. */
final class AsyncInsertsIT {
    /** Batches wait until something flushes them. */
    private static final String KEYS = """
            max_concurrent_queries: 3
            profiles: {default: {async_insert_use_adaptive_busy_timeout: 0, async_insert_busy_timeout_ms: 600000}}
            """;
    private static final String NO_WAIT = "async_insert=1&wait_for_async_insert=0";
    private static final String FLUSH = "SYSTEM FLUSH ASYNC INSERT QUEUE";

    @TempDir
    private static Path dir;
    private static EmbeddedZooKeeper zooKeeper;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
        node = TestNode.member(dir.resolve("n1"), "n1", zooKeeper, KEYS);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
        zooKeeper.close();
    }

    private static void insertEach(TestNode into, String table, int... values) throws Exception {
        for (int value : values) {
            assertThat(into.ask(NO_WAIT, "INSERT INTO " + table + " VALUES (" + value + ")")).isEmpty();
        }
    }

    private static void awaitQueued(int count) throws Exception {
        node.await("SELECT sum(length(entries.query_id)) FROM system.asynchronous_inserts", Integer.toString(count));
    }

    private static CompletableFuture<HttpResponse<String>> sendLater(String parameters, String statement) {
        return node.client()
                .sendAsync(node.request(parameters).POST(HttpRequest.BodyPublishers.ofString(statement)).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void clientsOfBothProtocolsShareAPartAndHoldNoSlot() throws Exception {
        node.run("CREATE TABLE mixed (x UInt8) ORDER BY x SETTINGS async_insert = 1");
        List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
        try (WireClient client = new WireClient(new Socket(InetAddress.getLoopbackAddress(), node.tcpPort()))) {
            client.hello("", "", "");
            client.sendQuery("INSERT INTO mixed FORMAT Native");
            client.sendData("", "x UInt8", "(1)");
            client.sendEndMark();
            for (int x = 2; x <= 4; x++) {
                awaitQueued(x - 1);
                answers.add(sendLater("", "INSERT INTO mixed VALUES (" + x + ")"));
            }
            awaitQueued(4);
            assertThat(node.ask("wait_for_async_insert_timeout=0.01", "INSERT INTO mixed FORMAT CSV 5"))
                    .startsWith("Code: 159");
            assertThat(node.ask("SELECT count() FROM mixed")).isEqualTo("0");
            assertThat(answers).noneMatch(CompletableFuture::isDone);
            node.run(FLUSH + " mixed");
            assertThat(client.rest()).endsWith("end");
        }
        assertThat(answers).allMatch(answer -> answer.join()
                .headers()
                .firstValue("X-ClickHouse-Summary")
                .orElse("")
                .contains("\"written_rows\":\"1\""));
        assertThat(node.ask("SELECT sum(x), groupUniqArray(endsWith(_part, '_0')), uniq(_part) FROM mixed"))
                .isEqualTo("15\t[1]\t1");
        assertThat(node.ask(
                "SELECT sum(rows), uniq(flush_query_id), uniq(format) FROM system.asynchronous_insert_log WHERE table = 'mixed'"))
                .isEqualTo("5\t1\t3");
    }

    @Test
    void aFailedFlushSparesOtherInsertsAndMakesTheNextClientWait() throws Exception {
        node.run("CREATE TABLE crowded (x UInt8) PARTITION BY x ORDER BY x SETTINGS parts_to_throw_insert = 2",
                "SYSTEM STOP MERGES crowded",
                "INSERT INTO crowded VALUES (1)", "INSERT INTO crowded VALUES (1)");
        insertEach(node, "crowded", 2, 1, 3);
        node.ask("DESCRIBE crowded");
        awaitQueued(3);
        assertThat(node.ask("SELECT sum(x) FROM crowded")).isEqualTo("7");
        assertThat(node.ask("SELECT groupArray(status) FROM system.asynchronous_insert_log WHERE table = 'crowded'"))
                .isEqualTo("['Ok','FlushError','Ok']");
        CompletableFuture<HttpResponse<String>> next = sendLater(NO_WAIT, "INSERT INTO crowded VALUES (1)");
        awaitQueued(1);
        node.run(FLUSH);
        assertThat(next.join().body()).startsWith("Code: 252");
    }

    @Test
    void retriesOnAnotherNodeAreStoredOnceAndNeitherDdlNorAStopLosesRows() throws Exception {
        try (TestNode other = TestNode.member(dir.resolve("n2"), "n2", zooKeeper, KEYS)) {
            other.run("CREATE TABLE once (x UInt8) ENGINE = ReplicatedMergeTree ORDER BY x");
            insertEach(node, "once", 1, 2, 3);
            insertEach(other, "once", 3, 4, 5);
            node.run("DETACH TABLE once", "ATTACH TABLE once");
            node.await("SELECT arraySort(groupArray(x)) FROM once", "[1,2,3,4,5]");
            insertEach(other, "once", 1, 6, 7);
        }
        try (TestNode other = TestNode.member(dir.resolve("n2"), "n2", zooKeeper, KEYS)) {
            other.await("SELECT arraySort(groupArray(x)) FROM once", "[1,2,3,4,5,6,7]");
        }
    }
}
