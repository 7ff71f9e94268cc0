package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read-only user may change settings, but the limits and the query log of its profile hold. */
final class ReadOnlyLimitsIT {
    private static final String READER = "user=reader&password=r";
    private static final String GUARDED = "user=guarded&password=g";
    private static final String SLOW = "user=slow&password=s";

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"), """
                users:
                  default: {password: ""}
                  reader: {password: r, profile: sized}
                  slow: {password: s, profile: timed}
                  writer: {password: w, profile: writing}
                  guarded: {password: g, profile: guards}
                profiles:
                  default: {max_columns_to_read: 2, max_bytes_to_transfer: 5}
                  guards: {readonly: 1, force_primary_key: 1, max_partitions_to_read: 1, max_subquery_depth: 1}
                  sized: {readonly: 1, max_rows_to_read: 1000, max_result_rows: 100}
                  timed: {readonly: 1, max_execution_time: 0.2, max_memory_usage: 5000000}
                  writing: {max_rows_to_read: 1000}
                """);
        node.run("CREATE VIEW unlimited AS SELECT number FROM numbers(5000) SETTINGS max_rows_to_read = 0");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** The answers to a query with a setting in the URL, in a session, and in its SETTINGS. */
    private static List<String> everyWay(String user, String query, String name, String value) throws Exception {
        String session = user + "&session_id=" + UUID.randomUUID();
        assertThat(node.ask(session, "SET " + name + " = '" + value + "'")).isEmpty();
        return List.of(node.ask(user + "&" + name + "=" + value, query), node.ask(session, query),
                node.ask(user, query + " SETTINGS " + name + " = '" + value + "'"));
    }

    @Test
    void timeAndMemoryHold() throws Exception {
        for (String value : List.of("0", "-1", "1e-12", "NaN", "1e300")) {
            assertThat(everyWay(SLOW, "SELECT sleep(1)", "max_execution_time", value)).as(value)
                    .allMatch(answer -> answer.startsWith("Code: 159"));
        }
        assertThat(everyWay(SLOW, "SELECT sleep(1)", "timeout_overflow_mode", "break"))
                .allMatch(answer -> answer.startsWith("Code: 159"));
        assertThat(everyWay(SLOW, "SELECT getSetting('max_memory_usage')", "max_memory_usage", "0"))
                .containsOnly("5000000");
        assertThat(node.ask(SLOW, "SELECT sleep(1) SETTINGS max_execution_time = DEFAULT")).startsWith("Code: 159");
    }

    @Test
    void rowsToReadHoldInSubqueriesAndViews() throws Exception {
        assertThat(everyWay(READER, "SELECT sum(number) FROM numbers(5000)", "max_rows_to_read",
                "18446744073709551615")).allMatch(answer -> answer.startsWith("Code: 158"));
        String half = "SELECT number FROM numbers(600) SETTINGS max_threads = 1";
        for (String source : List.of("(SELECT number FROM numbers(5000) SETTINGS max_rows_to_read = 0)",
                "(SELECT number FROM numbers(5000) SETTINGS read_overflow_mode = 'break')", "unlimited",
                "((" + half + ") UNION ALL (" + half + "))")) {
            assertThat(node.ask(READER, "SELECT sum(number) FROM " + source)).as(source).startsWith("Code: 158");
        }
    }

    @Test
    void guardsHold() throws Exception {
        node.run("CREATE TABLE keyed (k UInt8) ENGINE = MergeTree PARTITION BY k ORDER BY k",
                "INSERT INTO keyed VALUES (1), (2)");
        assertThat(everyWay(GUARDED, "SELECT k FROM keyed", "force_primary_key", "0"))
                .allMatch(answer -> answer.startsWith("Code: 277"));
        assertThat(everyWay(GUARDED, "SELECT k FROM keyed WHERE k > 0", "max_partitions_to_read", "-1"))
                .allMatch(answer -> answer.startsWith("Code: 565"));
        assertThat(everyWay(GUARDED, "SELECT (SELECT (SELECT 1))", "max_subquery_depth", "0"))
                .allMatch(answer -> answer.startsWith("Code: 162"));
        assertThat(node.ask(GUARDED, "SELECT * FROM (SELECT k FROM keyed SETTINGS force_primary_key = 0)"))
                .startsWith("Code: 277");
        assertThat(node.ask(GUARDED, "SELECT k FROM keyed WHERE k = 2")).isEqualTo("2");
    }

    @Test
    void noGuardOfAProfileOrAStoredQueryStopsAView() throws Exception {
        String free = "max_columns_to_read=0";
        node.run("CREATE TABLE source (a UInt8, b UInt8, c UInt8) ENGINE = Null",
                "CREATE TABLE sums (s UInt32) ENGINE = Memory");
        assertThat(node.ask(free, "CREATE MATERIALIZED VIEW adding TO sums AS SELECT a + b + c AS s FROM source"
                + " SETTINGS max_rows_to_read_leaf = 1")).isEmpty();
        node.run("INSERT INTO source VALUES (1, 2, 3), (4, 5, 6)");
        assertThat(node.ask("SELECT sum(s) FROM sums")).isEqualTo("21");
        assertThat(node.ask("SELECT a + b + c FROM source")).startsWith("Code: 161");
    }

    @Test
    void theLogShowsWhatAQueryHasSpilled() throws Exception {
        assertThat(node.ask("SELECT count() FROM numbers(5000) a JOIN numbers(5000) b USING number"
                + " SETTINGS max_bytes_before_external_join = 1, log_comment = 'spills'")).isEqualTo("5000");
        assertThat(node.ask("SELECT ProfileEvents['ExternalProcessingFilesTotal'],"
                + " ProfileEvents['ExternalProcessingUncompressedBytesTotal'] > 80000"
                + " FROM system.query_log WHERE log_comment = 'spills' AND notEmpty(ProfileEvents)")).isEqualTo("1\t1");
    }

    @Test
    void aLimitWithoutEffectCausesAWarning() throws Exception {
        node.run("SET max_rows_to_transfer = 0");
        assertThat(node.ask("SELECT 1 SETTINGS max_network_bytes = 1")).isEqualTo("1");
        assertThat(node
                .ask("SELECT extract(message, 'max_[a-z_]+') FROM system.warnings WHERE message LIKE '%no effect%'"))
                .isEqualTo("max_bytes_to_transfer\nmax_network_bytes");
    }

    /** The second is how JDBC asks for the first rows. */
    @Test
    void aTighterLimitHoldsWithItsOwnModeButNotBeyondTheProfiles() throws Exception {
        assertThat(node.ask(READER + "&max_result_rows=2", "SELECT * FROM numbers(3)")).startsWith("Code: 396");
        String first = READER + "&max_result_rows=2&result_overflow_mode=break";
        assertThat(node.ask(first + "&max_block_size=3", "SELECT * FROM numbers(500)")).isEqualTo("0\n1\n2");
        assertThat(node.ask(first, "SELECT * FROM numbers(500)")).startsWith("Code: 396");
    }

    @Test
    void everyStatementIsLoggedInFull() throws Exception {
        List<String> settings = List.of("log_queries = 0", "log_queries_probability = 0",
                "log_queries_probability = 'NaN'", "log_queries_min_query_duration_ms = 100000",
                "log_queries_min_type = 'EXCEPTION_WHILE_PROCESSING'", "log_queries_cut_to_length = 1",
                "log_query_settings = 0", "log_queries = 0, no_such_setting = 1");
        for (String setting : settings) {
            node.ask(READER, "SELECT 'logged' SETTINGS " + setting);
        }
        node.ask(READER + "&log_queries=0", "SELECT 'logged' with a syntax error");
        node.await("SELECT count() FROM system.query_log WHERE user = 'reader' AND type != 'QueryStart'"
                + " AND query LIKE 'SELECT ''logged''%' AND Settings['readonly'] = '1' SETTINGS max_columns_to_read = 0",
                Integer.toString(settings.size() + 1));
    }

    @Test
    void readonlyCannotBeSwitchedOff() throws Exception {
        assertThat(node.ask(READER, "SET readonly = 0")).startsWith("Code: 164");
        assertThat(node.ask(READER, "SET readonly = DEFAULT")).startsWith("Code: 164");
        assertThat(node.ask(READER, "SET readonly = 2")).isEmpty();
        assertThat(node.ask(READER + "&readonly=0", "SELECT getSetting('readonly')")).isEqualTo("1");
        assertThat(node.ask(READER, "SET profile = 'default'")).isEmpty();
        assertThat(node.ask(READER + "&profile=writing", "CREATE DATABASE never")).startsWith("Code: 164");
    }

    @Test
    void forAUserWhoMayWriteAProfileHasOnlyDefaults() throws Exception {
        assertThat(everyWay("user=writer&password=w", "SELECT max(number) FROM numbers(5000)", "max_rows_to_read", "0"))
                .containsOnly("4999");
    }
}
