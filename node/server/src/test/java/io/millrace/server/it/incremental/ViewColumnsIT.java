package io.millrace.server.it.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** An incremental view whose query gets other columns. */
final class ViewColumnsIT extends ShopWithView {
    @Test
    void aWideTableFollowsTheColumnsOfItsSource() throws Exception {
        create("ORDER BY (status, id)", "SELECT * EXCEPT (version, deleted, created) FROM orders");
        node.run("ALTER TABLE orders ADD COLUMN note String DEFAULT 'none', DROP COLUMN customer_id",
                "ALTER TABLE orders MODIFY COLUMN total Int64",
                "INSERT INTO orders (id, status, total, version) VALUES (1, 'paid', 5000000000, 2)");
        assertThat(rows("v")).isEqualTo("1 paid 5000000000 none; 2 new 40 none; 3 new 20 none");

        node.run("INSERT INTO orders (id, status, total, version) VALUES (2, 'paid', 40, 2)");
        assertThat(rows("(SELECT status, count() FROM v GROUP BY status)")).isEqualTo("new 1; paid 2");
    }

    @Test
    void aKeyThatOutgrowsItsTypeAndAColumnThatIsGoneStopTheViewAndNotItsSource() throws Exception {
        create("", "SELECT total, count() AS c FROM orders GROUP BY total");
        node.run("ALTER TABLE orders MODIFY COLUMN total Int64");
        order(4, 1, 10, 1);
        assertThat(rows("v")).isEqualTo("10 2; 20 1; 40 1");
        order(5, 1, 5_000_000_000L, 1);
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("Code: 730", "Int32");

        node.run("ALTER TABLE orders RENAME COLUMN total TO amount");
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("UNKNOWN_IDENTIFIER");
    }

    @Test
    void aKeyThatWouldLoseDigitsStopsTheView() throws Exception {
        node.run("CREATE TABLE prices (id UInt8, price Decimal(10, 1)) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO prices VALUES (1, 1.1)");
        create("", "SELECT price, count() AS c FROM prices GROUP BY price");
        assertThat(node.ask(
                "ALTER TABLE v MODIFY QUERY SELECT toInt8(price) AS price, count() AS c FROM prices GROUP BY price"))
                .contains("Code: 524");

        node.run("ALTER TABLE prices MODIFY COLUMN price Decimal(12, 3)", "INSERT INTO prices VALUES (2, 1.123)");

        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("price = 1.123 does not fit");
        assertThat(node.ask("SELECT * FROM v")).isEqualTo("1.1\t1");
    }

    @Test
    void anEnumInItsKeyGetsNewValues() throws Exception {
        node.run("CREATE TABLE moods (id UInt8, mood Enum8('good' = 1)) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO moods VALUES (1, 'good')");
        create("", "SELECT mood, count() AS c FROM moods GROUP BY mood");

        node.run("ALTER TABLE moods MODIFY COLUMN mood Enum8('good' = 1, 'bad' = 2)",
                "INSERT INTO moods VALUES (2, 'bad')");

        assertThat(rows("v")).isEqualTo("good 1; bad 1");
    }

    @Test
    void aNewColumnIsSeenOnlyOnceARoundHasFilledIt() throws Exception {
        create("", "SELECT id, status AS x FROM orders");

        node.run("ALTER TABLE v MODIFY QUERY SELECT id, intDiv(100, total - 10) AS x FROM orders");
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("Division by zero");
        assertThat(node.ask("SELECT x FROM v")).contains("UNKNOWN_IDENTIFIER");
        assertThat(node.ask("SELECT * FROM v WHERE id = 1")).isEqualTo("1");

        order(1, 1, 11, 2);
        assertThat(rows("v")).isEqualTo("1 100; 2 3; 3 10");
        assertThat(status("full_computations")).isEqualTo("2");
    }

    @Test
    void theTableAfterToFollowsAColumnOfAnotherTypeAndOneThatItGetsLater() throws Exception {
        node.run(
                "CREATE TABLE t (id UInt32, x Float64, _version UInt64, _deleted UInt8) ENGINE = ReplacingMergeTree(_version, _deleted) ORDER BY id");
        create("TO t", "SELECT id, total / 16 AS x FROM orders");

        node.run("ALTER TABLE v MODIFY QUERY SELECT id, intDiv(total, 16) AS x FROM orders");
        assertThat(rows("(SELECT id, x FROM t FINAL)")).isEqualTo("1 0; 2 2; 3 1");
        node.run("ALTER TABLE t DROP COLUMN x", "SYSTEM WAIT VIEW v", "ALTER TABLE t ADD COLUMN x UInt8");
        assertThat(rows("(SELECT id, x FROM t FINAL)")).isEqualTo("1 0; 2 2; 3 1");
        assertThat(node.ask("exactly_once=strict",
                definition("TO t", "SELECT id FROM orders").replace("CREATE", "CREATE OR REPLACE")))
                .contains("Code: 344", "MODIFY QUERY");
    }

    @Test
    void immutableRowsLoseNoColumnUntilTheUserSaysSo() throws Exception {
        create("IMMUTABLE WHERE id = 1", "SELECT id, total, status FROM orders");

        node.run("ALTER TABLE v MODIFY QUERY SELECT id, total FROM orders");
        String error = node.ask("SYSTEM WAIT VIEW v");
        assertThat(node.ask("SELECT status FROM v WHERE id = 1")).isEqualTo("new");

        node.run(error.substring(error.indexOf("ALTER TABLE"), error.indexOf("COLUMN status")) + "COLUMN status");
        assertThat(rows("v")).isEqualTo("1 10; 2 40; 3 20");
    }

    @Test
    void aDefaultThatIsComputedOnReadingStopsTheViewUntilItIsStored() throws Exception {
        node.run("ALTER TABLE orders ADD COLUMN luck UInt32 DEFAULT rand()",
                definition("", "SELECT sum(luck) AS s FROM orders"));
        assertThat(node.ask("SYSTEM WAIT VIEW v")).contains("MATERIALIZE COLUMN");
        node.run("ALTER TABLE orders MATERIALIZE COLUMN luck SETTINGS mutations_sync = 1");
        assertEqualsQuery("SELECT sum(luck) FROM orders");
    }

    @Test
    void immutableRowsShowNoValueThatNobodyHasComputedOrChosen() throws Exception {
        create("IMMUTABLE WHERE id = 1", "SELECT id FROM orders");
        node.run("ALTER TABLE v MODIFY QUERY SELECT id, toNullable(status) AS status FROM orders");
        assertThat(rows("v")).isEqualTo("1 \\N; 2 new; 3 new");

        node.run("ALTER TABLE v MODIFY QUERY SELECT id, total, toNullable(status) AS status FROM orders");
        String error = node.ask("SYSTEM WAIT VIEW v");
        assertThat(node.ask("SELECT total FROM v")).contains("UNKNOWN_IDENTIFIER");

        node.run(error.substring(error.indexOf("ALTER TABLE"), error.indexOf(" DEFAULT ", error.indexOf("ALTER TABLE")))
                + " DEFAULT -1 AFTER id");
        assertThat(rows("v")).isEqualTo("1 -1 \\N; 2 40 new; 3 20 new");
    }
}
