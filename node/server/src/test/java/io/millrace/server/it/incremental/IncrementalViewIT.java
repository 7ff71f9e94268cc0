package io.millrace.server.it.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Incremental views on one node. */
final class IncrementalViewIT extends ShopWithView {

    @Test
    void followsUpdatesDeletesAndLateCustomersWithoutItsWholeQuery() throws Exception {
        create("ORDER BY (country, day)", REVENUE);
        assertThat(rows("v")).isEqualTo("de 2027-01-01 2 50 40; fr 2027-01-01 1 20 20");

        order(2, 1, 5, 2);
        delete(3);
        order(4, 3, 7, 1);
        assertThat(rows("v")).isEqualTo("2027-01-01 1 7 7; de 2027-01-01 2 15 10");

        node.run("INSERT INTO customers VALUES (3, 'it', 'Cem'), (1, 'it', 'Ada')");
        assertThat(rows("v")).isEqualTo("it 2027-01-01 3 22 10");
        assertThat(status("is_incremental, full_computations, rounds_changed_rows")).isEqualTo("1\t1\t8");
        assertThat(node.page("/metrics")).contains(
                "millrace_view_full_computations{database=\"default\",table=\"v\"} 1", "millrace_view_delay_seconds{");
    }

    @Test
    void readsAGroupAgainOnlyIfItsMaximumLeaves() throws Exception {
        node.run("INSERT INTO orders (id, status, total) SELECT number + 10, 'new', 1 FROM numbers(200000)");
        create("", "SELECT status, max(total) AS largest, avg(total) AS mean FROM orders GROUP BY status");
        order(1, 1, 11, 2);
        order(2, 2, 40, 2);
        node.run("SYSTEM WAIT VIEW v");
        assertThat(status("read_rows < 50000")).isEqualTo("1");

        delete(2);
        assertThat(rows("(SELECT largest FROM v)")).isEqualTo("20");
        assertThat(status("read_rows > 200000, full_computations")).isEqualTo("1\t1");
    }

    @Test
    void aChangeOfAnUnusedColumnReadsNoOtherTable() throws Exception {
        node.run("INSERT INTO orders (id, customer_id) SELECT number + 10, 1 FROM numbers(50000)");
        create("", REVENUE);
        node.run("INSERT INTO customers VALUES (1, 'de', 'Ada L.')", "SYSTEM WAIT VIEW v");
        assertThat(status("read_rows < 100, written_rows")).isEqualTo("1\t0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ALTER TABLE orders UPDATE total = 1 WHERE id = 2 SETTINGS mutations_sync = 1      | a mutation has changed rows
            DELETE FROM orders WHERE id = 3                                                   | a mutation has changed rows
            TRUNCATE TABLE customers                                                          | parts were dropped
            ALTER TABLE orders DETACH PARTITION tuple()                                       | parts were
            ALTER TABLE customers REPLACE PARTITION tuple() FROM spare                        | parts were moved, attached or replaced
            ALTER TABLE customers ATTACH PARTITION tuple() FROM spare                         | parts were moved, attached or replaced
            ALTER TABLE customers MOVE PARTITION tuple() TO TABLE spare                       | parts were moved, attached or replaced
            EXCHANGE TABLES customers AND spare                                               | another definition
            ALTER TABLE orders MODIFY COLUMN total Decimal(20, 2)                             | another definition
            REBUILD TABLE customers ORDER BY id                                               | another definition
            """)
    void computesAnewAfterAnyOtherChangeOfRows(String statement, String reason) throws Exception {
        node.run("CREATE TABLE spare AS customers", "INSERT INTO spare VALUES (1, 'pt', '')");
        create("", REVENUE);
        node.run(statement);
        assertEqualsQuery(REVENUE);
        assertThat(status("full_computation_reasons[2]").replace("\\", "")).contains(reason);

        order(5, 1, 3, 1);
        assertEqualsQuery(REVENUE);
    }

    @Test
    void backgroundMergesGoOnAroundItsCursorAndOptimizeCrossesIt() throws Exception {
        create("", "SELECT n % 2 AS odd, count() AS c FROM log GROUP BY odd");
        for (int n = 0; n < 40; n++) {
            node.run("INSERT INTO log VALUES (" + n + ", 0)");
            if (n == 19) {
                node.run("SYSTEM WAIT VIEW v", "SYSTEM STOP VIEW v");
            }
        }
        node.await("SELECT count() < 15 FROM system.parts WHERE table = 'log' AND active", "1");
        node.run("SYSTEM START VIEW v");
        assertThat(rows("v")).isEqualTo("0 20; 1 20");
        assertThat(status("full_computations")).isEqualTo("1");

        node.run("SYSTEM STOP VIEW v", "INSERT INTO log VALUES (40, 0)", "OPTIMIZE TABLE log FINAL",
                "SYSTEM START VIEW v");
        assertThat(node.ask("SELECT count() FROM system.parts WHERE table = 'log' AND active")).isEqualTo("1");
        assertThat(rows("v")).isEqualTo("0 21; 1 20");
        assertThat(status("full_computation_reasons[2]")).contains("OPTIMIZE");
    }

    @Test
    void aRoundThatChangesMillionsOfRowsReplacesThemAllAndTheNextIsSmallAgain() throws Exception {
        node.run("INSERT INTO orders (id, customer_id) SELECT number + 10, 1 FROM numbers(1100000)");
        create("",
                "SELECT o.id AS id, c.country AS country FROM orders AS o JOIN customers AS c ON c.id = o.customer_id");
        node.run("INSERT INTO customers VALUES (1, 'at', '')");
        assertThat(rows("(SELECT country, count() FROM v GROUP BY country)")).isEqualTo("at 1100002; fr 1");
        assertThat(node.ask(
                "SELECT sum(rows) FROM system.parts WHERE active AND table = (SELECT concat('.inner_id.', uuid) FROM system.tables WHERE name = 'v')"))
                .isEqualTo("1100003");

        delete(3);
        assertThat(rows("(SELECT count() FROM v)")).isEqualTo("1100002");
        assertThat(status("full_computations, full_computation_reasons[2]")).startsWith("2\ttoo many rows");
    }

    @Test
    void keepsImmutableGroupsWhenTheirRowsExpire() throws Exception {
        node.run("CREATE TABLE visits (day Date, n UInt8) ORDER BY day TTL day + INTERVAL 30 DAY",
                "SYSTEM STOP TTL MERGES visits", "INSERT INTO visits VALUES (today() - 40, 1), (today(), 2)");
        String query = "SELECT day, sum(n) AS n FROM visits GROUP BY day";
        assertThat(node.ask(definition("", query))).contains("Code: 36", "IMMUTABLE WHERE");
        create("IMMUTABLE WHERE day < today() - 20", query);
        node.run("CREATE MATERIALIZED VIEW w REFRESH EVERY 1 YEAR INCREMENTAL IMMUTABLE WHERE 0 AS " + query,
                "SYSTEM WAIT VIEW w");

        node.run("SYSTEM START TTL MERGES visits", "OPTIMIZE TABLE visits FINAL",
                "INSERT INTO visits VALUES (today(), 3)", "SYSTEM WAIT VIEW w");
        assertThat(rows("(SELECT n FROM v)")).isEqualTo("1; 5");
        assertThat(rows("(SELECT n FROM w)")).isEqualTo("5");
    }

    @Test
    void aRowThatFailsStopsTheViewWithItsKeyUntilItIsMended() throws Exception {
        String query = "SELECT c.country AS country, sum(intDiv(100, o.total)) AS x FROM orders AS o JOIN customers AS c ON c.id = o.customer_id GROUP BY country";
        create("", query);
        order(7, 2, 0, 1);
        String error = "Division by zero: for the row of default.orders with id = 7, joined with default.customers with id = 2";
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("Code: 730", error);
        assertThat(node.ask("SELECT * FROM v SETTINGS wait_for_kafka = 1")).contains("Code: 341",
                "default.v, which fails");

        node.run("DELETE FROM orders WHERE id = 1");
        assertThat(node.ask("SYSTEM WAIT VIEW v")).as("in a full computation").contains(error);
        assertThat(node.ask("SELECT sum(x) FROM v")).isEqualTo("17");

        order(7, 2, 50, 2);
        assertEqualsQuery(query);
    }

    @Test
    void aGroupThatFailsIsNamedUnlessHavingRefusesIt() throws Exception {
        String query = "SELECT customer_id, intDiv(100, sum(total) - 20) AS x FROM orders GROUP BY customer_id";
        create("", query + " HAVING sum(total) > 20");
        assertThat(rows("v")).isEqualTo("1 3");
        node.run("ALTER TABLE v MODIFY QUERY " + query);
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("for the group customer_id = 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRUNCATE TABLE v", "DELETE FROM v WHERE 1", "ALTER TABLE v UPDATE total = 0 WHERE 1",
        "ALTER TABLE v DROP PARTITION tuple()"})
    void onlyRoundsChangeItsRows(String statement) throws Exception {
        create("", REVENUE);

        assertThat(node.ask(statement)).contains("Code: 48", "follow its query");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO $ VALUES (7, 70)", "ALTER TABLE $ MODIFY TTL toDate(customer_id)",
        "CREATE MATERIALIZED VIEW w TO $ AS SELECT n AS customer_id FROM log"})
    void itsHiddenTableTakesNoOtherRowsAndNoTtl(String statement) throws Exception {
        create("", "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id");
        String hidden = node.ask("SELECT concat('`.inner_id.', uuid, '`') FROM system.tables WHERE name = 'v'");

        assertThat(node.ask(statement.replace("$", hidden))).contains("Code: 48", "follow its query");
    }

    @Test
    void noPartitionMovesIntoItsHiddenTable() throws Exception {
        create("", "SELECT id, total FROM orders");
        String hidden = node.ask("SELECT concat('`.inner_id.', uuid, '`') FROM system.tables WHERE name = 'v'");
        node.run("CREATE TABLE other AS " + hidden);

        assertThat(node.ask("ALTER TABLE other MOVE PARTITION tuple() TO TABLE " + hidden)).contains("Code: 48",
                "follow its query");
    }

    @ParameterizedTest
    @ValueSource(strings = {"quantileExact(0.9)(total) AS a, max(total) AS b",
        "quantileExact(0.1)(total) AS b, max(total) AS a"})
    void itFollowsAPlainViewThatChangesOnlyAParameterOrItsNames(String columns) throws Exception {
        String plain = "CREATE OR REPLACE VIEW p AS SELECT customer_id, %s FROM orders GROUP BY customer_id";
        node.run(plain.formatted("quantileExact(0.1)(total) AS a, max(total) AS b"));
        create("", "SELECT * FROM p");

        node.run(plain.formatted(columns));

        assertThat(rows("(SELECT customer_id, a, b FROM v)"))
                .isEqualTo(rows("(SELECT customer_id, a, b FROM p SETTINGS final = 1)"));
    }

    @Test
    void aDefaultThatIsRandomThroughAnotherIsNotTrusted() throws Exception {
        node.run("ALTER TABLE orders ADD COLUMN r UInt32 DEFAULT rand(), ADD COLUMN s UInt64 DEFAULT r + 1");
        node.run(definition("", "SELECT sum(s) AS s FROM orders"));

        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("no fixed value in column s");
    }

    @Test
    void rowsAreImmutableOnlyUnderTheirOwnKey() throws Exception {
        assertThat(
                node.ask(definition("IMMUTABLE WHERE id < 2 ORDER BY (status, id)", "SELECT id, status FROM orders")))
                .contains("Code: 36", "ORDER BY (id)");
    }

    @Test
    void anIntegerInAnArrayDoesNotWrapOnItsWayToTheTable() throws Exception {
        node.run("CREATE TABLE changes (id UInt32, totals Array(UInt8), _deleted UInt8) ORDER BY id");
        create("TO changes", "SELECT id, [total] AS totals FROM orders");

        order(4, 1, 300, 1);

        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("totals = [300] does not fit");
    }

    @Test
    void theTableBehindADistributedOneGetsAllRowsOnlyIfItIsNew() throws Exception {
        String table = "CREATE OR REPLACE TABLE changes (id UInt32, _deleted UInt8) ORDER BY id";
        String distributed = "CREATE OR REPLACE TABLE changes_all AS changes ENGINE = Distributed(default, default, changes, id)";
        node.run(table, distributed);
        create("TO changes_all", "SELECT id FROM orders");

        node.run(table);
        assertThat(rows("changes")).isEqualTo("1 0; 2 0; 3 0");
        node.run(distributed);
        assertThat(rows("changes")).isEqualTo("1 0; 2 0; 3 0");
        assertThat(node.ask("exactly_once=strict", "REBUILD TABLE changes ORDER BY (_deleted, id)")).contains("Code: ",
                "all of its rows again");
    }

    @Test
    void aTableThatIsCreatedRightAfterARestoreGetsAllRows() throws Exception {
        String table = "CREATE OR REPLACE TABLE changes (id UInt32, _deleted UInt8) ORDER BY id";
        node.run(table);
        create("TO changes", "SELECT id FROM orders");
        assertThat(node.ask("BACKUP TABLE orders, TABLE v, TABLE changes TO File('three')")).contains("BACKUP_CREATED");
        String restore = "RESTORE %s FROM File('three') SETTINGS replace_existing_tables = 1";

        assertThat(node.ask(restore.formatted("TABLE orders, TABLE v, TABLE changes"))).contains("RESTORED");
        assertThat(rows("changes")).isEqualTo("1 0; 2 0; 3 0");
        assertThat(node.ask("exactly_once=strict", restore.formatted("TABLE changes"))).contains("Code: ",
                "no deletes for the rows that have left it since the backup");
        assertThat(node.ask(restore.formatted("TABLE orders, TABLE v"))).contains("RESTORED");
        node.run(table);
        assertThat(rows("changes")).isEqualTo("1 0; 2 0; 3 0");
    }

    @Test
    void noSettingShowsOldVersionsOrGroupsThatHavingRefuses() throws Exception {
        create("", "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id HAVING total > 20");
        order(1, 1, 11, 2);

        assertThat(rows("(SELECT * FROM v SETTINGS final = 0)")).isEqualTo("1 51");
    }

    @Test
    void aGroupThatHavingRefusesIsNotImmutableByItsValues() throws Exception {
        create("IMMUTABLE WHERE total < 30",
                "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id HAVING total > 30");

        order(3, 2, 35, 2);

        assertThat(rows("v")).isEqualTo("1 50; 2 35");
    }

    @Test
    void tellsZeroFromMinusZero() throws Exception {
        node.run("CREATE TABLE levels (id UInt8, x Float64) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO levels VALUES (1, 0)");
        create("", "SELECT id, x, [x] AS xs FROM levels");

        node.run("INSERT INTO levels VALUES (1, -0.0)");

        assertThat(rows("v")).isEqualTo("1 -0 [-0]");
    }

    @Test
    void countsThroughADistributedTableAndSendsToOneOnlyIfItIsShardedByItsKey() throws Exception {
        node.run("CREATE TABLE all_orders AS orders ENGINE = Distributed(default, default, orders, id)",
                "CREATE TABLE t (c UInt64, _version UInt64, _deleted UInt8) ENGINE = ReplacingMergeTree(_version, _deleted) ORDER BY tuple()",
                "CREATE TABLE all_t AS t ENGINE = Distributed(default, default, t, c)");
        assertThat(node.ask(definition("TO all_t", "SELECT count() AS c FROM all_orders"))).contains("Code: 36",
                "several shards");

        create("", "SELECT count() AS c FROM all_orders");

        assertThat(rows("v")).isEqualTo("3");
    }

    @Test
    void aTtlForOneOfItsTablesGetsANotice() throws Exception {
        create("", REVENUE);

        assertThat(node.send("", "ALTER TABLE orders MODIFY TTL created + INTERVAL 50 YEAR")
                .headers()
                .firstValue("X-Millrace-Notice")
                .orElseThrow()).contains("default.v will lose");
    }

    @Test
    void aTableGetsEachChangeOnceAndAFullComputationSendsOnlyTheDifference() throws Exception {
        node.run("CREATE TABLE changes (customer_id UInt32, total Int64, _deleted UInt8) ORDER BY tuple()");
        create("TO changes", "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id");
        order(4, 1, 0, 1);
        delete(3);
        assertThat(rows("changes")).isEqualTo("1 50 0; 2 20 0; 2 20 1");

        order(5, 3, 1, 1);
        node.run("DELETE FROM orders WHERE id = 4");
        assertThat(rows("changes")).isEqualTo("1 50 0; 2 20 0; 2 20 1; 3 1 0");

        node.run("CREATE OR REPLACE TABLE changes (customer_id UInt32, total Int64, _deleted UInt8) ORDER BY tuple()");
        assertThat(rows("changes")).as("a new table gets all rows").isEqualTo("1 50 0; 3 1 0");
    }

    @Test
    void theDefinitionThatARefusalOffersMakesATableEqualToTheView() throws Exception {
        node.run("CREATE TABLE t (country String, day Date) ENGINE = ReplacingMergeTree ORDER BY country");
        String refusal = node.ask(definition("TO t", REVENUE));
        node.run("CREATE OR REPLACE TABLE t "
                + refusal.substring(refusal.indexOf("so: ") + 4, refusal.indexOf(". (BAD_ARGUMENTS)")));
        create("TO t", REVENUE);
        delete(3);
        assertThat(rows("(SELECT * EXCEPT (_version, _deleted) FROM t)")).isEqualTo("de 2027-01-01 2 50 40");
        order(4, 2, 1, 1);
        assertThat(node.ask("SELECT count() FROM t SETTINGS wait_for_kafka = 1")).isEqualTo("2");
    }

    @Test
    void aTopicGetsEachChangeOnceAndWaitForKafkaReachesThroughTwoViews() throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of())) {
            broker.createTopic("totals", 1);
            String topic = " (customer_id UInt32, total Int64, _deleted UInt8, _version UInt64) ENGINE = Kafka('"
                    + broker.bootstrap() + "', 'totals', 'readers', 'JSONEachRow')";
            node.run("CREATE TABLE topic" + topic,
                    "CREATE TABLE received (customer_id UInt32, total Int64, _deleted UInt8, _version UInt64) ORDER BY _version",
                    "CREATE MATERIALIZED VIEW receiving TO received AS SELECT * FROM topic",
                    "CREATE MATERIALIZED VIEW counted REFRESH EVERY 1 YEAR INCREMENTAL AS SELECT _deleted, count() AS c FROM received GROUP BY _deleted",
                    "CREATE MATERIALIZED VIEW summed REFRESH EVERY 1 YEAR INCREMENTAL AS SELECT sum(c) AS messages FROM counted");
            create("TO topic", "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id");
            delete(3);
            order(1, 1, 11, 2);
            node.run("SYSTEM WAIT VIEW v", "SYSTEM FLUSH OUTBOX topic");

            assertThat(node.ask("SELECT messages FROM summed SETTINGS wait_for_kafka = 1")).isEqualTo("4");
            assertThat(node.ask(
                    "SELECT groupArray((customer_id, total, _deleted)) FROM (SELECT * FROM received ORDER BY _version, customer_id)"))
                    .isEqualTo("[(1,50,0),(2,20,0),(1,51,0),(2,20,1)]");
            node.run("DROP TABLE topic SYNC");
        }
    }

    @Test
    void whatShowCreatePrintsRunsAndADroppedViewComesBack() throws Exception {
        node.run("CREATE TABLE changes (id UInt32, total Int32, _deleted UInt8) ORDER BY id");
        create("IMMUTABLE WHERE id = 1 TO changes", "SELECT id, total FROM orders");
        String shown = node.ask("SHOW CREATE v FORMAT TSVRaw");
        node.run("RENAME TABLE v TO w", "DETACH TABLE w", "ATTACH TABLE w", "DROP VIEW w", shown);
        assertThat(node.ask("SHOW CREATE v FORMAT TSVRaw")).isEqualTo(shown)
                .contains("INCREMENTAL IMMUTABLE WHERE id = 1 TO default.changes");

        node.run("SYSTEM WAIT VIEW v", "DROP VIEW v");
        order(1, 1, 0, 2);
        order(2, 1, 0, 2);
        node.run("UNDROP TABLE v");
        assertThat(rows("v")).isEqualTo("1 10; 2 0; 3 20");
    }

    @Test
    void runsWithTheGrantsAndRowPoliciesOfItsDefiner() throws Exception {
        node.run("CREATE USER clerk", "CREATE TABLE changes (c UInt64, _deleted UInt8) ORDER BY tuple()");
        try {
            String create = definition("TO changes DEFINER = clerk", "SELECT count() AS c FROM orders");
            assertThat(node.ask(create)).contains("Code: 497", "SELECT");
            node.run("GRANT SELECT(customer_id) ON orders TO clerk");
            assertThat(node.ask(create)).contains("Code: 497", "INSERT");
            node.run("GRANT INSERT ON changes TO clerk", create);
            assertThat(rows("v")).isEqualTo("3");

            node.run("CREATE ROW POLICY own ON orders USING customer_id = 1 TO clerk");
            assertThat(rows("v")).isEqualTo("2");
            order(4, 2, 1, 1);
            order(5, 1, 1, 1);
            assertThat(rows("v")).isEqualTo("3");

            node.run("REVOKE SELECT ON orders FROM clerk");
            assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("ACCESS_DENIED");
        } finally {
            node.run("DROP VIEW IF EXISTS v SYNC", "DROP ROW POLICY IF EXISTS own ON orders", "DROP USER clerk");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT id FROM orders LIMIT 3                                                        | LIMIT
            SELECT id, row_number() OVER () AS n FROM orders                                     | a window function
            SELECT DISTINCT status FROM orders                                                   | DISTINCT
            SELECT status, count() FROM orders GROUP BY status WITH ROLLUP                       | ROLLUP
            SELECT id FROM orders UNION ALL SELECT id FROM customers                             | UNION
            SELECT id FROM orders WHERE created > now() - 60                                     | now()
            SELECT id FROM orders WHERE id IN (SELECT id FROM customers)                         | a subquery
            SELECT id, (SELECT max(id) FROM customers) AS m FROM orders                          | a subquery
            SELECT id, hostName() AS h FROM orders                                               | can change
            SELECT id, rand() AS r FROM orders                                                   | rand()
            SELECT id, _part FROM orders                                                         | does not store
            SELECT count() FROM numbers(3)                                                       | no mirror
            SELECT count() FROM cluster(default, default.orders)                                 | reads cluster()
            SELECT id FROM orders SETTINGS final = 0                                             | final = 0
            SELECT n FROM log                                                                    | several rows with one key
            SELECT total FROM orders                                                             | does not select id
            SELECT count() FROM orders GROUP BY status                                           | not among its columns
            SELECT x, count() FROM log GROUP BY x                                                | Float64
            SELECT max(c) FROM (SELECT count() AS c FROM orders GROUP BY status)                 | grouped already
            SELECT count() FROM customers AS c JOIN orders AS o ON o.customer_id = c.id          | the whole key of default.orders
            SELECT count() FROM orders AS o RIGHT JOIN customers AS c ON o.customer_id = c.id    | another kind of join
            SELECT count() FROM orders CROSS JOIN customers                                      | another kind of join
            """)
    void refusesWhatItCannotKeepCurrent(String query, String reason) throws Exception {
        assertThat(node.ask(definition("", query))).contains("Code: 48", reason, "REFRESH EVERY 1 MINUTE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ORDER BY country                                | must have the columns (country, day)
            ORDER BY (country, day, total)                  | and no others
            PARTITION BY orders                             | PARTITION BY
            TTL day + INTERVAL 1 DAY                        | no TTL
            ENGINE = SummingMergeTree                       | Leave ENGINE out
            (orders UInt8)                                  | column orders is defined otherwise
            IMMUTABLE WHERE status = 'paid'                 | status
            IMMUTABLE WHERE day IN (SELECT today())         | only the columns of the view
            TO orders                                       | which it reads
            TO log                                          | cannot take the changed and deleted rows
            """)
    void refusesClausesThatDoNotFit(String clauses, String reason) throws Exception {
        assertThat(node.ask(definition(clauses, REVENUE))).startsWith("Code: ").contains(reason);
    }

    @Test
    void thePageOfTheManualWorks() throws Exception {
        node.run("DROP TABLE orders SYNC", "DROP TABLE customers SYNC");
        String page = Files.readString(Path.of("../../docs/sql/incremental-views.md"));
        List<MatchResult> examples = Pattern.compile("(?s)```sql\n(.*?);\n```(?:\n\n```text\n(.*?)\n```)?")
                .matcher(page)
                .results()
                .toList();
        assertThat(examples).filteredOn(example -> example.group(2) != null).hasSize(2);
        for (MatchResult example : examples) {
            String answer = "";
            for (String statement : example.group(1).split(";", -1)) {
                answer = node.ask(statement);
                assertThat(answer).as(statement).doesNotStartWith("Code: ");
            }
            assertThat(answer).isEqualTo(Objects.requireNonNullElse(example.group(2), answer));
        }
    }

    @Test
    void aRestoredViewIsRightAndSaysThatItsTableHasLaterChanges() throws Exception {
        String query = "SELECT customer_id, sum(total) AS total FROM orders GROUP BY customer_id";
        node.run("CREATE TABLE changes (customer_id UInt32, total Int64, _deleted UInt8) ORDER BY tuple()");
        create("TO changes", query);
        order(4, 2, 1, 1);
        assertThat(node.ask("BACKUP TABLE orders, TABLE v TO File('shop')")).contains("BACKUP_CREATED");
        order(5, 3, 1, 1);
        node.run("SYSTEM WAIT VIEW v");

        assertThat(node.ask("RESTORE TABLE orders FROM File('shop') SETTINGS replace_existing_tables = 1"))
                .contains("RESTORED");
        assertThat(rows("v")).isEqualTo("1 50; 2 21");
        assertThat(rows("(SELECT * FROM changes WHERE customer_id = 3)")).isEqualTo("3 1 0; 3 1 1");

        String both = "RESTORE TABLE orders, TABLE v FROM File('shop') SETTINGS replace_existing_tables = 1";
        assertThat(node.ask("exactly_once=strict", both)).contains("Code: ",
                "has sent to default.changes since the backup");
        assertThat(node.ask(both)).contains("RESTORED");
        assertEqualsQuery(query);
    }

    @Test
    void explainSaysWhatARoundDoes() throws Exception {
        assertThat(node.ask("EXPLAIN " + definition("", REVENUE))).contains("it scans (customer_id) of default.orders",
                "only if the row with its minimum or maximum has left");
        create("", "SELECT n, sum(x) AS s, count() AS c FROM log GROUP BY n");
        assertThat(node.ask("EXPLAIN SYSTEM REFRESH VIEW v"))
                .contains("computes each changed group anew from its rows, because of sum(Float64)");
    }

    @Test
    void anOrdinaryViewOnAKeyedTableGetsANoticeWithAStatementThatWorks() throws Exception {
        String notice = node.send("",
                "CREATE MATERIALIZED VIEW v ORDER BY status AS SELECT status, count() AS c FROM orders GROUP BY status")
                .headers()
                .firstValue("X-Millrace-Notice")
                .orElseThrow();
        assertThat(notice).contains("every version");
        node.run("DROP VIEW v SYNC", notice.substring(notice.indexOf("CREATE")));
        assertThat(rows("v")).isEqualTo("new 3");
        assertThat(node.send("", "CREATE MATERIALIZED VIEW w ORDER BY n AS SELECT n FROM log")
                .headers()
                .firstValue("X-Millrace-Notice")).isEmpty();
    }

    @Test
    void anOrdinaryViewThatWouldGetNoRowsFromItIsRefused() throws Exception {
        create("", REVENUE);

        assertThat(node.ask("CREATE MATERIALIZED VIEW w ORDER BY day AS SELECT day FROM v")).contains("Code: 36",
                "would get no rows", "TO");
    }

    @Test
    void aRoundThatIsAskedForDoesNotWaitForTheViewItDependsOn() throws Exception {
        node.run("CREATE MATERIALIZED VIEW first REFRESH EVERY 1 YEAR ORDER BY n EMPTY AS SELECT n FROM log",
                "SYSTEM STOP VIEW first",
                "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 YEAR DEPENDS ON first INCREMENTAL AS SELECT id FROM orders");

        assertThat(rows("v")).isEqualTo("1; 2; 3");
    }
}
