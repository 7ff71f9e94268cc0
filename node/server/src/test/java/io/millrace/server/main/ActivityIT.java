package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.io.IOException;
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

/** What a node tells of its own statements and definitions, where no recorded answer can. */
final class ActivityIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String READER = "user=reader&password=r";

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws IOException {
        node = TestNode.alone(dir.resolve("data"), """
                users: {default: {password: ""}, other: {password: o}, reader: {password: r, profile: looks}}
                profiles: {looks: {readonly: 1}}
                """);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static CompletableFuture<String> send(String parameters, String statement) {
        return node.client()
                .sendAsync(node.request(parameters)
                        .header("User-Agent", "tool")
                        .POST(HttpRequest.BodyPublishers.ofString(statement))
                        .build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.body().strip());
    }

    private static String ask(String statement) {
        return send("", statement).join();
    }

    private static void await(String statement, String answer) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        for (String now = ask(statement); !now.equals(answer); now = ask(statement)) {
            assertThat(!now.startsWith("Code") && !deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))).as(now)
                    .isTrue();
        }
    }

    @Test
    void killsOnlyWhatTheUserMay() {
        String endless = "SELECT sum(number) FROM system.numbers";
        CompletableFuture<String> admins = send("query_id=k1", endless);
        CompletableFuture<String> readers = send(READER + "&query_id=k2", endless);
        await("SELECT count() FROM system.processes WHERE query_id LIKE 'k_' AND read_rows > 0", "2");
        assertThat(send(READER, "SHOW PROCESSLIST").join()).contains("k2").doesNotContain("k1");
        assertThat(send("query_id=k1", "SELECT 1").join()).startsWith("Code: 216");
        assertThat(send("readonly=1", "KILL QUERY WHERE 1").join()).startsWith("Code: 497");
        assertThat(ask("KILL QUERY WHERE query_id = 'k1' TEST")).startsWith("unknown_status\tk1");
        assertThat(send(READER, "KILL QUERY WHERE 1 SYNC").join()).isEqualTo("finished\tk2\treader\t" + endless);
        assertThat(ask("SELECT query_id, is_cancelled FROM system.processes WHERE query_id LIKE 'k_'"))
                .isEqualTo("k1\t0");
        assertThat(ask("KILL QUERY WHERE query LIKE '%numbers%'")).isEqualTo("waiting\tk1\tdefault\t" + endless);
        assertThat(List.of(admins.join(), readers.join())).allMatch(answer -> answer.startsWith("Code: 394"));
        assertThat(send(READER, "SELECT query_id, type FROM system.query_log WHERE exception_code = 394").join())
                .isEqualTo("k2\tExceptionWhileProcessing");
    }

    @Test
    void aBusyNodeRefusesAllButKill() {
        String limited = "max_concurrent_queries_for_all_users=1";
        CompletableFuture<String> endless = send("query_id=b1", "SELECT sum(number) FROM system.numbers");
        await("SELECT count() FROM system.processes WHERE query_id = 'b1'", "1");
        assertThat(send(limited, "SELECT 1").join()).startsWith("Code: 202");
        assertThat(send(limited, "KILL QUERY WHERE query_id = 'b1' SYNC").join()).startsWith("finished");
        assertThat(endless.join()).startsWith("Code: 394");
        assertThat(send("max_concurrent_queries_for_all_users=5", "SELECT 1").join()).isEqualTo("1");
    }

    @Test
    void replacesOnlyTheUsersOwnQuery() {
        String replacing = "query_id=r1&replace_running_query=1&replace_running_query_max_wait_ms=60000";
        CompletableFuture<String> older = send(replacing, "SELECT sum(number) FROM system.numbers");
        await("SELECT count() FROM system.processes WHERE query_id = 'r1'", "1");
        assertThat(send("user=other&password=o&" + replacing, "SELECT 1").join()).startsWith("Code: 216");
        assertThat(send(replacing, "SELECT 1").join()).isEqualTo("1");
        assertThat(older.join()).startsWith("Code: 394");
    }

    @Test
    void logsEachStageWithItsNumbers() {
        for (String statement : List.of("CREATE TABLE t (a UInt8) ENGINE = Memory",
                "INSERT INTO t VALUES (1), (2), (2)", "SELECT a FROM t GROUP BY a", "SELEC 1", "SELECT b FROM t",
                "SELECT intDiv(1, a - 1) FROM t")) {
            send("log_comment=stages", statement).join();
        }
        String from = " FROM system.query_log WHERE log_comment = 'stages' AND event_date = toDate(event_time)";
        assertThat(ask("SELECT type, query_kind, tables, read_rows, written_rows, result_rows, exception_code" + from
                + " AND type > 1").replace('\t', ' ')).isEqualTo("""
                QueryFinish Create [] 0 0 0 0
                QueryFinish Insert ['default.t'] 0 3 3 0
                QueryFinish Select ['default.t'] 3 0 2 0
                ExceptionBeforeStart  [] 0 0 0 62
                ExceptionBeforeStart Select ['default.t'] 0 0 0 47
                ExceptionWhileProcessing Select ['default.t'] 3 0 0 153""");
        assertThat(
                ask("SELECT countIf(type = 'QueryStart'), max(memory_usage) > 0, any(interface), any(http_user_agent)"
                        + from))
                .isEqualTo("4\t1\t2\ttool");
        assertThat(ask("SELECT name, value FROM system.errors WHERE code = 153")).isEqualTo("ILLEGAL_DIVISION\t1");
    }

    @Test
    void refusesAMaterializedViewThatWouldGetNoRows() {
        assertThat(ask("CREATE MATERIALIZED VIEW kept ENGINE = Memory AS SELECT event_time FROM system.metric_log"))
                .startsWith("Code: 48");
    }

    @Test
    void aViewOfTheQueryLogGetsEachRowOnceEvenAfterAFailure() {
        assertThat(ask("CREATE TABLE archive (id String, share UInt8) ORDER BY id")).isEmpty();
        String create = "CREATE MATERIALIZED VIEW archiving TO archive AS ";
        String query = "SELECT query_id AS id, %s AS share FROM system.query_log"
                + " WHERE type = 'QueryFinish' AND log_comment = 'keep' AND formatted_query = ''";
        assertThat(ask(create + "SELECT query AS other FROM system.query_log")).startsWith("Code: 8");
        assertThat(ask(create + query.formatted("intDiv(6, result_rows)"))).isEmpty();

        assertThat(send("log_comment=keep&query_id=first", "SELECT 1").join()).isEqualTo("1");
        await("SELECT * FROM archive", "first\t6");
        assertThat(send("log_comment=keep&query_id=empty", "SELECT 1 WHERE 0").join()).isEmpty();
        await("SELECT count() FROM system.query_log WHERE query_id = 'empty'", "2");
        assertThat(ask("SYSTEM FLUSH LOGS")).startsWith("Code: 153").doesNotContain("intDiv");
        assertThat(send("log_comment=keep&query_id=later", "SELECT 1").join()).isEqualTo("1");
        await("SELECT count() FROM system.query_log WHERE query_id = 'later'", "2");
        assertThat(ask("ALTER TABLE archiving MODIFY QUERY " + query.formatted("result_rows"))).isEmpty();
        assertThat(ask("SYSTEM FLUSH LOGS") + ask("SYSTEM FLUSH LOGS")).isEmpty();

        assertThat(ask("SELECT * FROM archive ORDER BY id")).isEqualTo("empty\t0\nfirst\t6\nlater\t1");
        assertThat(ask("ALTER TABLE archive ADD COLUMN more UInt8") + ask("DROP VIEW archiving")).isEmpty();
    }

    @Test
    void aViewOfTheQueryLogRunsOnlyWhileItsDefinerMayReadTheLog() {
        String create = "CREATE MATERIALIZED VIEW users ORDER BY user DEFINER = keeper SQL SECURITY DEFINER"
                + " AS SELECT user FROM system.query_log WHERE log_comment = 'users'";
        String grant = "GRANT SELECT ON system.query_log TO keeper";
        assertThat(ask("CREATE USER keeper") + ask("GRANT ALL ON default.* TO keeper")
                + ask("GRANT FEED VIEW ON system.query_log TO keeper")).isEmpty();
        assertThat(ask(create)).startsWith("Code: 497");
        assertThat(ask(grant) + ask(create) + ask("REVOKE SELECT ON system.query_log FROM keeper")).isEmpty();

        assertThat(send("log_comment=users", "SELECT 1").join()).isEqualTo("1");
        assertThat(ask("SYSTEM FLUSH LOGS")).startsWith("Code: 497");
        assertThat(ask("SELECT count() FROM users")).isEqualTo("0");
        assertThat(ask(grant) + ask("SYSTEM FLUSH LOGS")).isEmpty();
        assertThat(ask("SELECT DISTINCT user FROM users")).isEqualTo("default");
        assertThat(ask("DROP VIEW users")).isEmpty();
    }

    @Test
    void aNodeThatStopsGivesTheViewsOfTheQueryLogTheirWaitingRows(@TempDir Path own) throws Exception {
        try (TestNode stopping = TestNode.alone(own.resolve("data"), "")) {
            stopping.run("CREATE MATERIALIZED VIEW kept ORDER BY query_id AS SELECT query_id FROM system.query_log"
                    + " WHERE type = 'QueryFinish' AND query_id = 'last'");
            assertThat(stopping.ask("query_id=last", "SELECT 1")).isEqualTo("1");
            stopping.await("SELECT count() FROM system.query_log WHERE query_id = 'last'", "2");
        }
        try (TestNode restarted = TestNode.alone(own.resolve("data"), "")) {
            assertThat(restarted.ask("SELECT * FROM kept")).isEqualTo("last");
        }
    }

    @Test
    void samplesMeters() {
        await("SELECT sum(ProfileEvent_Query) > 0, max(CurrentMetric_MemoryTracking) > 0 FROM merge('system', '^metric_log')",
                "1\t1");
        await("SELECT max(value) > 0 FROM system.asynchronous_metric_log WHERE metric = 'Uptime'", "1");
    }

    @Test
    void listsOnlyTableFunctionsThatExist() {
        assertThat(ask("SELECT name FROM system.table_functions").lines()).isNotEmpty()
                .allSatisfy(name -> assertThat(
                        ask("SELECT * FROM " + name + (name.equals("view") ? "(SELECT 1)" : "()") + " LIMIT 1"))
                        .doesNotContain("Unknown table function"));
    }

    @Test
    void runsWhatShowCreatePrints() {
        assertThat(ask("CREATE TABLE source (a UInt8, s String) ENGINE = Null")).isEmpty();
        for (String create : List.of("VIEW v AS SELECT LOWER(s), COUNT(*), SUM(a) AS b FROM source GROUP BY LOWER(s)",
                "MATERIALIZED VIEW v ENGINE = AggregatingMergeTree ORDER BY s AS SELECT s, uniqState(a) AS u FROM source GROUP BY s",
                "MATERIALIZED VIEW v ENGINE = Memory AS SELECT IF(a IN (1, 2), 1, 0), (a, s) AS p FROM source")) {
            assertThat(ask("CREATE " + create)).isEmpty();
            String shown = ask("SHOW CREATE v FORMAT TSVRaw");
            assertThat(ask("DROP TABLE v SYNC") + ask(shown) + ask("SELECT * FROM v")
                    + ask("INSERT INTO source VALUES (1, 'x')")).as(shown).isEmpty();
            assertThat(ask("SHOW CREATE v FORMAT TSVRaw")).isEqualTo(shown);
            assertThat(ask("DROP TABLE v SYNC")).isEmpty();
        }
        assertThat(ask("SHOW CREATE system.one FORMAT TSVRaw"))
                .isEqualTo("CREATE TABLE system.one\n(\n    `dummy` UInt8\n)\nENGINE = SystemOne");
    }
}
