package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A secret value lies in every kind of hidden object, and in the errors of all kinds of background work. Three users may read all
 * databases, but not that value: one lacks its column, one its tables, and one is under row policies.
 */
final class HiddenValuesIT {
    private static final String SECRET = "4111-cafe";
    private static final List<String> USERS = List.of("no_column", "no_table", "no_row");
    private static final List<String> GUARDED = List.of("d.orders", "d.totals", "d.vault", "d.replaced", "pg.cards");
    private static final String FAILING = "toUInt32(assumeNotNull(card))";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static TestNode node;
    private static String inner;

    @BeforeAll
    static void plant() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        node = TestNode.alone(dir.resolve("node"), "users: {default: {access_management: 1}}\n");
        try (ChangeTopics topics = new ChangeTopics(broker)) {
            for (String topic : List.of("orders", "stuck", "broken", "pg.public.cards")) {
                broker.createTopic(topic, 1);
            }
            for (String topic : List.of("orders", "stuck", "broken")) {
                topics.sendJson(topic, "", "{'id':1,'card':'" + SECRET + "'}");
            }
            topics.send("pg.public.cards", 'c', 1, "'card':'" + SECRET + "'");
            topics.flush();
            plantRows();
            node.run("ALTER TABLE pg._cards_queue MODIFY SETTING kafka_handle_error_mode = 'default'",
                    "ALTER TABLE pg._cards_mv MODIFY QUERY SELECT * EXCEPT (_cdc_omitted) FROM pg._cards_queue WHERE "
                            + FAILING + " > 0");
            topics.send("pg.public.cards", 'c', 2, "'card':'" + SECRET + "'");
        }
        plantErrors();
        for (String user : USERS) {
            node.run("CREATE USER " + user, "GRANT SELECT, BACKUP, REMOTE, SHOW USERS, SYSTEM VIEWS ON *.* TO " + user,
                    "GRANT ALTER DELETE, INSERT ON d.* TO " + user);
        }
        for (String table : GUARDED) {
            node.run("REVOKE SELECT(card) ON " + table + " FROM no_column", "REVOKE ALL ON " + table + " FROM no_table",
                    "CREATE ROW POLICY p ON " + table + " USING " + table + ".id = 7 TO no_row",
                    "CREATE ROW POLICY others ON " + table + " USING 1 TO ALL EXCEPT no_row");
        }
        // An ordinary view with TO lends its target, so it needs its own REVOKE.
        node.run("REVOKE SELECT ON d.orders_mv FROM no_column, no_table",
                "REVOKE SELECT ON d.stuck_mv FROM no_column, no_table",
                "REVOKE SELECT ON d.broken_mv FROM no_column, no_table");
    }

    private static String kafka(String topic) {
        return " (id UInt32, card String) ENGINE = Kafka('" + broker.bootstrap() + "', '" + topic + "', '" + topic
                + "', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = 50, kafka_auto_offset_reset = 'earliest'";
    }

    private static void plantRows() throws Exception {
        String columns = " (id UInt32, card String) ENGINE = MergeTree PARTITION BY card ORDER BY id";
        node.run("CREATE DATABASE d",
                "CREATE DATABASE pg ENGINE = Debezium('" + broker.bootstrap() + "', 'pg.public.*')",
                "CREATE TABLE d.orders" + columns, "CREATE TABLE d.vault" + columns,
                "CREATE TABLE d.replaced" + columns,
                "CREATE TABLE d.plain (id UInt32) ENGINE = MergeTree ORDER BY id", "INSERT INTO d.plain VALUES (1)",
                "CREATE MATERIALIZED VIEW d.totals" + columns + " AS SELECT * FROM d.orders",
                "CREATE TABLE d.queue" + kafka("orders") + ", kafka_deduplicate_by = 'card'",
                "CREATE MATERIALIZED VIEW d.orders_mv TO d.orders AS SELECT * FROM d.queue",
                "INSERT INTO d.vault VALUES (1, '" + SECRET + "')");
        node.await("SELECT card FROM d.totals", SECRET);
        node.await("SELECT card FROM pg.cards", SECRET);
        inner = "d.`.inner_id." + node.ask("SELECT uuid FROM system.tables WHERE name = 'totals'") + "`";
        // The next two tables are what a crash leaves of a mirror's copy and of CREATE OR REPLACE.
        String queue = node.ask("SELECT uuid FROM system.tables WHERE name = '_cards_queue'");
        for (String spare : List.of("pg.`_cdc_" + queue + "_copy`", "d.`_tmp_replace_" + queue + "_replaced`")) {
            node.run("CREATE TABLE " + spare + columns + " AS SELECT * FROM d.vault");
        }
        // A rebuild keeps the former table as a shadow.
        node.run("INSERT INTO d.replaced SELECT * FROM d.vault", "REBUILD TABLE d.replaced ORDER BY (id, card)");
        node.run("CREATE TABLE d.spread AS d.orders ENGINE = Distributed(default, d, " + inner.substring(2) + ")",
                "CREATE TABLE d.buffered AS d.orders ENGINE = Buffer(d, " + inner.substring(2)
                        + ", 1, 9, 9, 9, 9, 9, 9)",
                "CREATE VIEW d.of_inner AS SELECT * FROM " + inner);
    }

    private static void plantErrors() throws Exception {
        String view = " ENGINE = MergeTree ORDER BY n ";
        node.run("CREATE TABLE d.stuck" + kafka("stuck"), "CREATE TABLE d.broken" + kafka("broken"),
                "CREATE MATERIALIZED VIEW d.broken_mv TO d.vault AS SELECT " + FAILING
                        + " AS id FROM d.broken SETTINGS materialized_view_error_mode = 'dead_letter_queue'",
                "CREATE MATERIALIZED VIEW d.stuck_mv TO d.vault AS SELECT * FROM d.stuck WHERE " + FAILING + " > 0",
                "CREATE MATERIALIZED VIEW d.fresh REFRESH EVERY 1 YEAR" + view + "AS SELECT " + FAILING
                        + " AS n FROM d.orders",
                "CREATE DICTIONARY d.lookup (id UInt64, n UInt32) PRIMARY KEY id SOURCE(CLICKHOUSE(QUERY 'SELECT id, "
                        + FAILING + " AS n FROM d.orders')) LAYOUT(FLAT()) LIFETIME(0)");
        for (String statement : List.of(
                "CREATE MATERIALIZED VIEW d.of_source" + view + "POPULATE AS SELECT " + FAILING + " AS n FROM d.orders",
                "CREATE MATERIALIZED VIEW d.of_join" + view + "POPULATE AS SELECT " + FAILING
                        + " AS n FROM d.plain JOIN d.orders USING id",
                "SYSTEM RELOAD DICTIONARY d.lookup")) {
            assertThat(node.ask(statement)).contains(SECRET);
        }
        node.run("ALTER TABLE d.vault DELETE WHERE " + FAILING + " = 1");
    }

    @AfterAll
    static void stop() {
        node.close();
        broker.close();
    }

    /** Each of these queries shows the secret to an unrestricted user. */
    private static List<String> planted() throws Exception {
        List<String> queries = new ArrayList<>(List.of("SELECT exception FROM system.jobs WHERE table = 'of_source'",
                "SELECT exception FROM system.jobs WHERE table = 'of_join'", "SELECT error FROM system.mirrors",
                "SELECT error FROM pg._status",
                "SELECT exceptions.text FROM system.kafka_consumers WHERE table = 'stuck'",
                "SELECT error FROM system.kafka_pipelines WHERE table = 'stuck'",
                "SELECT latest_fail_reason FROM system.mutations", "SELECT raw_message FROM system.dead_letter_queue",
                "SELECT exception FROM system.view_refreshes",
                "SELECT last_exception FROM system.dictionaries", "SELECT exception FROM system.query_log",
                "SELECT last_error_message FROM system.errors", "SELECT reason FROM system.audit_log",
                "SELECT partition FROM system.parts WHERE startsWith(table, '.inner_id')", "SYSTEM WAIT VIEW d.fresh",
                "SELECT * FROM d.vault SETTINGS apply_mutations_on_fly = 1",
                "ALTER TABLE d.vault DELETE WHERE id = 9 SETTINGS mutations_sync = 1",
                "SELECT * FROM d.plain JOIN " + inner + " USING id", "SELECT * FROM d.spread",
                "SELECT * FROM d.buffered",
                "SELECT * FROM d.of_inner", "SELECT * FROM d.`.inner_keys.queue`", "SELECT * FROM pg._cards_mv"));
        for (String table : names("match(name, '^(_cdc_|_tmp_)')")) {
            queries.add("SELECT * FROM " + table);
        }
        return queries;
    }

    private static List<String> names(String condition) throws Exception {
        return node.ask("SELECT concat(database, '.`', name, '`') FROM system.tables WHERE " + condition)
                .lines()
                .toList();
    }

    @Test
    void noTableAndNoErrorShowsAHiddenValue() throws Exception {
        List<String> queries = planted();
        for (String query : queries) {
            if (query.contains("system.") || query.contains("_status")) {
                node.await("SELECT count() > 0 FROM (" + query + ") WHERE toString(tuple(*)) LIKE '%4111%'", "1");
            }
            assertThat(node.ask(query)).as(query).contains(SECRET);
        }
        // The tables of numbers have no end, and the three Kafka tables are ordinary ones that were granted.
        for (String table : names(
                "NOT match(name, '^(numbers|zeros)(_mt)?$') AND name NOT IN ('queue', 'stuck', 'broken')")) {
            queries.add("SELECT * FROM " + table);
        }
        for (String table : names("database IN ('d', 'pg') AND match(name, '^[._]')")) {
            String[] parts = table.replace("`", "").split("\\.", 2);
            for (String source : List.of(table, "cluster(default, " + table + ")",
                    "merge('" + parts[0] + "', '^" + parts[1] + "$')")) {
                List.of("*", "card", "key").forEach(columns -> queries.add("SELECT " + columns + " FROM " + source));
            }
        }
        Map<String, String> leaks = new LinkedHashMap<>();
        for (String user : USERS) {
            for (String query : queries) {
                node.ask("user=" + user + "&stream_like_engine_allow_direct_select=1", query)
                        .lines()
                        .filter(line -> line.contains(SECRET))
                        .findFirst()
                        .ifPresent(line -> leaks.put(user + ": " + query, line));
            }
        }
        assertThat(leaks.keySet()).as(() -> String.join("\n", leaks.values())).isEmpty();
    }

    @Test
    void whatIsNotHiddenStaysReadable() throws Exception {
        for (String table : List.of("d.totals", inner, "pg._cards_mv")) {
            assertThat(node.ask("user=no_column", "SELECT id FROM " + table)).as(table).isEqualTo("1");
            assertThat(node.ask("user=no_row", "SELECT count() FROM " + table)).as(table).isEqualTo("0");
        }
        assertThat(node.ask("user=no_column", "SELECT table, error FROM pg._status")).isEqualTo("cards");
        assertThat(node.ask("user=no_table", "SHOW TABLES FROM pg")).isEqualTo("_status\n_topics");
    }

    @Test
    void statementsOnAHiddenObjectNeedTheRightsOnItsOwner() throws Exception {
        assertThat(node.ask("user=no_table", "INSERT INTO " + inner + " (id) VALUES (2)")).contains("Code: 497");
        for (String statement : List.of("SELECT 1 IN (SELECT length(card) FROM " + inner + ")",
                "ALTER TABLE " + inner + " DELETE WHERE card = ''",
                "ALTER TABLE d.replaced ATTACH PARTITION ID 'x' FROM " + inner,
                "BACKUP TABLE " + inner + " TO File('inner')", "BACKUP TABLE d.queue TO File('keys')",
                "SELECT * FROM pg._cards_queue")) {
            assertThat(node.ask("user=no_column", statement)).as(statement).contains("Code: 497");
        }
        assertThat(node.ask("user=no_row", "ALTER TABLE " + inner + " DELETE WHERE 1 SETTINGS mutations_sync = 1"))
                .isEmpty();
        assertThat(node.ask("SELECT count() FROM d.totals")).isEqualTo("1");
    }

    @Test
    void aWaitingStatementGetsNoValueFromItsJob() throws Exception {
        node.run("CREATE USER author", "GRANT ALL ON d.* TO author", "REVOKE SELECT(card) ON d.orders FROM author",
                "GRANT SELECT ON system.jobs TO author");
        String create = "CREATE MATERIALIZED VIEW d.own ENGINE = MergeTree ORDER BY n POPULATE"
                + " AS SELECT throwIf(id = 1, 'the reason') AS n FROM d.";
        String listed = "SELECT count() FROM system.jobs WHERE table = 'own' AND exception != ''";

        assertThat(node.ask("user=author", create + "orders")).contains("Code: 395").doesNotContain("the reason");
        assertThat(node.ask("user=author", create + "plain")).contains("Code: 395", "the reason");
        assertThat(node.ask("user=author", listed)).isEqualTo("1");
    }

    @Test
    void aViewThatShowsWhatItsTableHidesIsReportedUntilItIsMended() throws Exception {
        String warnings = "SELECT message FROM system.warnings WHERE message LIKE 'View w.%' ORDER BY 1 FORMAT TSVRaw";
        node.run("CREATE DATABASE w", "CREATE TABLE w.t (id UInt32, card String) ENGINE = MergeTree ORDER BY id",
                "CREATE TABLE w.source AS w.t ENGINE = Null",
                "CREATE MATERIALIZED VIEW w.fill TO w.t AS SELECT * FROM w.source",
                "CREATE VIEW w.lent SQL SECURITY NONE AS SELECT id FROM w.t", "CREATE VIEW w.own AS SELECT * FROM w.t",
                "CREATE ROLE analyst, customer", "GRANT SELECT ON w.* TO analyst",
                "GRANT SELECT ON w.lent TO customer");
        assertThat(node.ask(warnings)).isEmpty();

        node.run("REVOKE SELECT(card) ON w.t FROM analyst");
        assertThat(node.ask(warnings)).hasLineCount(1).contains("REVOKE SELECT(card) ON w.fill FROM analyst");
        node.run("REVOKE SELECT(card) ON w.fill FROM analyst");
        assertThat(node.ask(warnings)).isEmpty();

        node.run("CREATE ROW POLICY p ON w.t USING id = 1 TO analyst",
                "CREATE ROW POLICY others ON w.t USING 1 TO ALL EXCEPT analyst");
        assertThat(node.ask(warnings)).hasLineCount(1).contains("REVOKE SELECT ON w.lent FROM analyst");
        node.run("CREATE ROW POLICY p ON w.lent USING id = 1 TO analyst");
        assertThat(node.ask(warnings)).isEmpty();
    }
}
