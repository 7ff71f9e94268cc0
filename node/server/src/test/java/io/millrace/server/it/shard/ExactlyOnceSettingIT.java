package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.api.http.NoticeHeader;
import io.millrace.coordination.commit.CommitFailpoints;
import io.millrace.server.main.DoctorRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reads and INSERTs promise on one shard of two replicas, by default and with {@code exactly_once = 'strict'}. */
final class ExactlyOnceSettingIT {
    private static final String STRICT = "exactly_once=strict";
    private static final String INCOMPLETE = "The answer may be incomplete";

    private static ShardedCluster cluster;
    private static TestNode writer;
    private static TestNode reader;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 2);
        writer = cluster.node("s1r1");
        reader = cluster.node("s1r2");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aReplicaThatLacksAPartSaysSoOrRefuses() throws Exception {
        writer.run("CREATE TABLE behind (k UInt8) ORDER BY k", "CREATE TABLE kept AS behind",
                "CREATE TABLE behind_all AS behind ENGINE = Distributed(default, default, behind)");
        pause("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        try {
            writer.run("INSERT INTO behind VALUES (1)");

            assertThat(noticesOf(reader, "", "SELECT count() FROM behind_all")).singleElement()
                    .asString()
                    .contains(INCOMPLETE, "s1r2", "default.behind");
            assertThat(reader.ask(STRICT, "SELECT k FROM behind")).contains("Code: 369", "exactly_once");
            assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
                while (noticesOf(reader, "", "SELECT k FROM behind").isEmpty()) {
                    Thread.sleep(100);
                }
            });
            assertThat(noticesOf(reader, "", "SELECT count() FROM behind")).singleElement()
                    .asString()
                    .contains(INCOMPLETE, "more than 10 s behind");
            assertThat(reader.ask("fallback_to_stale_replicas_for_distributed_queries=0", "SELECT k FROM behind_all"))
                    .contains("Code: 369");
            assertThat(reader.ask("INSERT INTO kept SELECT k FROM behind_all")).contains("Code: 369", "stored");
        } finally {
            resume("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        }

        reader.await("SELECT count() FROM behind", "1");
        assertThat(reader.ask(STRICT, "SELECT k FROM behind")).isEqualTo("1");
        assertThat(noticesOf(reader, "", "SELECT k FROM behind_all")).isEmpty();
    }

    @Test
    void aNodeThatAcknowledgesARepeatShowsItsRowsOrSaysSo() throws Exception {
        String insert = "INSERT INTO repeated SETTINGS insert_deduplication_token = 't' VALUES (1)";
        writer.run("CREATE TABLE repeated (k UInt8) ORDER BY k");
        pause("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        try {
            writer.run(insert);
            reader.run(insert);
            assertThat(noticesOf(reader, "", "SELECT k FROM repeated")).singleElement().asString().contains(INCOMPLETE);
        } finally {
            resume("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        }
        reader.await("SELECT count() FROM repeated", "1");
        assertThat(noticesOf(reader, "", "SELECT k FROM repeated")).isEmpty();
    }

    @Test
    void aStrictInsertIsAcknowledgedOnlyWithAMajority() throws Exception {
        writer.run("CREATE TABLE copied (k UInt8) ORDER BY k");
        pause("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        try {
            assertThat(writer.ask(STRICT + "&insert_quorum_timeout=200", "INSERT INTO copied VALUES (1)"))
                    .contains("Code: 319", "quorum");
        } finally {
            resume("s1r2", ReplicaFailpoints.BEFORE_FETCH);
        }

        assertThat(writer.ask(STRICT + "&async_insert=1&wait_for_async_insert=0", "INSERT INTO copied VALUES (2)"))
                .isEmpty();
        assertThat(writer.ask("SELECT count() FROM system.asynchronous_insert_log WHERE table = 'copied'"))
                .isEqualTo("1");
        assertThat(reader.ask("SELECT max(k) FROM copied")).isEqualTo("2");
    }

    @Test
    void aQueryOfTheClusterSeesEveryAcknowledgedInsert() throws Exception {
        writer.run("CREATE TABLE fresh (k UInt8) ORDER BY k",
                "CREATE TABLE fresh_all AS fresh ENGINE = Distributed(default, default, fresh)");
        List<String> queries = List.of("SELECT count() FROM fresh_all",
                "SELECT max(k) FROM cluster(default, default.fresh)",
                "SELECT count() FROM fresh SETTINGS exactly_once = 'strict'");

        for (int count = 1; count <= 30; count++) {
            writer.run("INSERT INTO fresh VALUES (" + count + ")");
            assertThat(reader.ask(queries.get(count % queries.size()))).isEqualTo(String.valueOf(count));
        }
    }

    @Test
    void aRepeatInAnotherOrderStoresNoBlock() throws Exception {
        String small = "max_block_size=10&min_insert_block_size_rows=10&max_threads=1&insert_deduplication_token=t";
        writer.run("CREATE TABLE once (n UInt64) ORDER BY n");
        assertThat(writer.ask(small, "INSERT INTO once SELECT number + throwIf(number = 25) FROM numbers(40)"))
                .contains("Code: 395");

        assertThat(writer.ask(small, "INSERT INTO once SELECT 39 - number FROM numbers(40)"))
                .contains("Code: 117", "other rows", "ORDER BY ALL");
        assertThat(writer.ask("SELECT count(), uniqExact(n) FROM once")).isEqualTo("20\t20");

        assertThat(writer.ask(small, "INSERT INTO once SELECT number FROM numbers(40)")).isEmpty();
        assertThat(writer.ask("SELECT count(), uniqExact(n) FROM once")).isEqualTo("40\t40");
        assertThat(writer.ask(small + "&" + STRICT, "INSERT INTO once VALUES (99)")).contains("Code: 344",
                "other rows");
    }

    @Test
    void aTokenWithOtherRowsReachesNoTarget() throws Exception {
        String insert = "INSERT INTO torn SETTINGS insert_deduplication_token = 't' VALUES ";
        writer.run("CREATE TABLE torn (n UInt8) ORDER BY n", insert + "(1)",
                "CREATE MATERIALIZED VIEW of_torn ORDER BY n AS SELECT n FROM torn");

        assertThat(noticesOf(writer, "", insert + "(2)")).singleElement().asString().contains("other rows");
        assertThat(writer.ask("SELECT count() FROM of_torn")).isEqualTo("0");

        writer.run(insert + "(1)", "TRUNCATE TABLE torn");
        assertThat(writer.ask(insert + "(3)")).contains("Code: 117", "another token");
        assertThat(writer.ask("SELECT count() FROM torn")).isEqualTo("0");
    }

    @Test
    void aRepeatThatOnlyTheSourceRecognizesSaysSoOrIsRefused() throws Exception {
        String insert = "INSERT INTO known VALUES (1)";
        writer.run("CREATE TABLE known (n UInt8) ENGINE = ReplicatedMergeTree ORDER BY n",
                "CREATE MATERIALIZED VIEW of_known ENGINE = MergeTree ORDER BY n AS SELECT n FROM known");
        assertThat(noticesOf(writer, STRICT, insert)).isEmpty();

        assertThat(writer.ask(STRICT, insert)).contains("Code: 344", "non_replicated_deduplication_window");
        assertThat(writer.ask("SELECT count() FROM of_known")).isEqualTo("1");
        assertThat(noticesOf(writer, "", insert)).singleElement()
                .asString()
                .contains("again", "insert_deduplication_token");
        assertThat(noticesOf(writer, "deduplicate_blocks_in_dependent_materialized_views=0", insert)).isEmpty();
        assertThat(writer.ask("SELECT (SELECT count() FROM known), count() FROM of_known")).isEqualTo("1\t3");

        String withToken = "INSERT INTO known SETTINGS insert_deduplication_token = 't' VALUES (2)";
        assertThat(noticesOf(writer, STRICT, withToken)).isEmpty();
        assertThat(noticesOf(writer, STRICT, withToken)).isEmpty();
        assertThat(writer.ask("SELECT count() FROM of_known")).isEqualTo("4");
    }

    @Test
    void anInsertAcrossARollbackWrapsNoNumber() throws Exception {
        writer.run("CREATE TABLE narrow (k UInt8, n UInt32) ORDER BY k", "INSERT INTO narrow VALUES (1, 1)",
                "REBUILD TABLE narrow MODIFY COLUMN n UInt64");

        assertThat(insertAround("INSERT INTO narrow SELECT 2, if(number = 0, 2, 5000000000) FROM numbers(2)",
                "REBUILD TABLE narrow ROLLBACK")).contains("Code: 117", "5000000000", "705032704");

        assertThat(writer.ask(STRICT, "SELECT arraySort(groupArray(n)) FROM narrow")).isEqualTo("[1,2]");
    }

    @Test
    void aRunningInsertLeavesNoViewOutWhenTablesChangeTheirNames() throws Exception {
        writer.run("CREATE TABLE named (n UInt64) ORDER BY n", "CREATE TABLE spare AS named",
                "CREATE TABLE lone AS named",
                "CREATE MATERIALIZED VIEW seen ORDER BY n AS SELECT n FROM named");
        String rows = " SELECT number FROM numbers(2)";

        assertThat(insertAround("INSERT INTO named" + rows, "EXCHANGE TABLES named AND spare")).isEmpty();
        assertThat(writer.ask("SELECT count() FROM seen")).isEqualTo("2");

        assertThat(insertAround("INSERT INTO lone" + rows, "RENAME TABLE lone TO alone")).isEmpty();
        assertThat(writer.ask("SELECT count() FROM alone")).isEqualTo("2");

        assertThat(insertAround("INSERT INTO named" + rows, "RENAME TABLE named TO unnamed")).contains("Code: 60",
                "renamed");
        assertThat(writer.ask("SELECT (SELECT count() FROM unnamed) + (SELECT count() FROM spare) = count() FROM seen"))
                .isEqualTo("1");
    }

    @Test
    void aRunningInsertThatAlsoWritesAFileFeedsANewView() throws Exception {
        writer.run("CREATE TABLE filed (n UInt64) ORDER BY n", "CREATE TABLE file AS filed ENGINE = File(TSV)",
                "CREATE MATERIALIZED VIEW to_file TO file AS SELECT n FROM filed");

        assertThat(insertAround("INSERT INTO filed SELECT number FROM numbers(3)",
                "CREATE MATERIALIZED VIEW added ORDER BY n AS SELECT n FROM filed")).isEmpty();

        assertThat(writer.ask("SELECT (SELECT count() FROM file), count() FROM added")).isEqualTo("3\t2");
    }

    /** Runs a statement on the other node after the first row of an INSERT is committed, and returns the answer to the INSERT. */
    private static String insertAround(String insert, String statement) throws Exception {
        pause("s1r1", CommitFailpoints.AFTER_MULTI);
        CompletableFuture<HttpResponse<String>> answer = writer.client()
                .sendAsync(writer.request("max_block_size=1&min_insert_block_size_rows=1&max_threads=1")
                        .POST(HttpRequest.BodyPublishers.ofString(insert))
                        .build(), HttpResponse.BodyHandlers.ofString());
        try {
            cluster.awaitPaused("s1r1", CommitFailpoints.AFTER_MULTI);
            reader.run(statement);
        } finally {
            resume("s1r1", CommitFailpoints.AFTER_MULTI);
        }
        return answer.get().body();
    }

    @Test
    void whatIsWeakerByDesignSaysSoOrIsRefused() throws Exception {
        String view = "CREATE MATERIALIZED VIEW to_memory TO scratch AS SELECT k FROM source";
        String populate = "CREATE MATERIALIZED VIEW copy ORDER BY k POPULATE AS SELECT k FROM scratch";
        writer.run("CREATE TABLE source (k UInt8) ORDER BY k", "CREATE TABLE scratch (k UInt8) ENGINE = Memory");

        assertThat(writer.ask(STRICT, view)).contains("Code: 344", "Memory table default.scratch");
        assertThat(writer.ask(STRICT, populate)).contains("Code: 344", "misses rows");
        assertThat(writer.ask("SELECT count() FROM system.tables WHERE name IN ('to_memory', 'copy')")).isEqualTo("0");

        assertThat(noticesOf(writer, "", view)).singleElement().asString().contains("a restart loses them");
        assertThat(noticesOf(writer, "", populate)).singleElement().asString().contains("misses rows");
        assertThat(writer.ask(STRICT, "INSERT INTO source VALUES (1)")).contains("Code: 344", "without transactions");
        assertThat(noticesOf(writer, "", "INSERT INTO source VALUES (1)")).isEmpty();
        assertThat(noticesOf(writer, "async_insert=1&wait_for_async_insert=0", "INSERT INTO copy VALUES (2)"))
                .singleElement()
                .asString()
                .contains("not stored yet");
        assertThat(DoctorRun.report(writer, "default").replaceAll("\\s+", " ")).contains("exactly_once is not 'strict'",
                "one disk",
                "View default.to_memory writes to the Memory table default.scratch");
    }

    @Test
    void aNewFirstShardAppendsNoSlotTwiceAndAStoppedOneIsNotSkipped(@TempDir Path dir) throws Exception {
        try (ShardedCluster growing = new ShardedCluster(dir, "")) {
            TestNode old = growing.add("old", "02");
            old.run("CREATE TABLE slots (n UInt8) ORDER BY n",
                    "CREATE MATERIALIZED VIEW yearly REFRESH EVERY 1 YEAR APPEND TO slots AS SELECT 1 AS n");
            old.await("SELECT count() FROM slots", "1");

            TestNode first = growing.add("first", "01");
            first.await("SELECT next_refresh_time > now() FROM system.view_refreshes", "1");
            assertThat(first.ask("SELECT count() FROM cluster(default, default.slots)")).isEqualTo("1");

            first.run("SYSTEM REFRESH VIEW yearly", "SYSTEM WAIT VIEW yearly");
            assertThat(first.ask("SELECT count() FROM cluster(default, default.slots)")).isEqualTo("2");

            growing.stop("old");
            String skipping = STRICT + "&skip_unavailable_shards=1";
            assertThat(first.ask(skipping, "SELECT count() FROM cluster(default, default.slots)"))
                    .contains("Code: 279", "exactly_once");
            assertThat(first.ask(skipping, "SELECT count() FROM clusterAllReplicas(default, system.one)"))
                    .isEqualTo("1");
        }
    }

    private static void pause(String node, String failpoint) {
        cluster.admin(node, "failpoint", "arm", failpoint + "=pause:120000").expect(0);
    }

    private static void resume(String node, String failpoint) {
        cluster.admin(node, "failpoint", "disarm", failpoint).expect(0);
    }

    private static List<String> noticesOf(TestNode node, String parameters, String statement) throws Exception {
        HttpResponse<String> answer = node.send(parameters, statement);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.headers().allValues(NoticeHeader.NAME).stream().map(NoticeHeader::decode).toList();
    }
}
