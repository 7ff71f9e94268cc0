package io.millrace.server.it.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** One node with a small shop, for tests of a view {@code v}. Each view has a long period, so it has a round just when a test waits for one. */
abstract class ShopWithView {
    static final String REVENUE = "SELECT c.country AS country, toDate(o.created) AS day, count() AS orders, sum(o.total) AS total, max(o.total) AS largest"
            + " FROM orders AS o LEFT JOIN customers AS c ON c.id = o.customer_id WHERE o.status != 'cancelled' GROUP BY country, day";

    @TempDir
    static Path dir;
    static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir, "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createShop() throws Exception {
        for (String table : node.ask(
                "SELECT name FROM system.tables WHERE database = 'default' AND name NOT LIKE '.%' ORDER BY engine LIKE '%View' DESC")
                .lines()
                .toList()) {
            node.run("DROP TABLE " + table + " SYNC");
        }
        node.run(
                "CREATE TABLE orders (id UInt32, customer_id UInt32, created DateTime, status String, total Int32, version UInt32, deleted UInt8)"
                        + " ENGINE = ReplacingMergeTree(version, deleted) ORDER BY id",
                "CREATE TABLE customers (id UInt32, country String, name String) ENGINE = ReplacingMergeTree ORDER BY id",
                "CREATE TABLE log (n UInt32, x Float64) ORDER BY n",
                "INSERT INTO customers VALUES (1, 'de', 'Ada'), (2, 'fr', 'Bob')");
        order(1, 1, 10, 1);
        order(2, 1, 40, 1);
        order(3, 2, 20, 1);
    }

    static void order(long id, int customer, long total, int version) throws Exception {
        node.run("INSERT INTO orders (id, customer_id, created, status, total, version) VALUES (" + id + ", " + customer
                + ", '2027-01-01 10:00:00', 'new', " + total + ", " + version + ")");
    }

    static void delete(int id) throws Exception {
        node.run("INSERT INTO orders (id, version, deleted) VALUES (" + id + ", 99, 1)");
    }

    static String definition(String clauses, String query) {
        return "CREATE MATERIALIZED VIEW v REFRESH EVERY 1 YEAR INCREMENTAL " + clauses + " AS " + query;
    }

    static void create(String clauses, String query) throws Exception {
        node.run(definition(clauses, query), "SYSTEM WAIT VIEW v");
    }

    static String rows(String table) throws Exception {
        node.run("SYSTEM WAIT VIEW v");
        return node.ask("SELECT * FROM " + table + " ORDER BY ALL").replace('\t', ' ').replace("\n", "; ");
    }

    static String status(String columns) throws Exception {
        return node.ask("SELECT " + columns + " FROM system.view_refreshes WHERE view = 'v'");
    }

    static void assertEqualsQuery(String query) throws Exception {
        node.run("SYSTEM WAIT VIEW v");
        assertThat(node.ask("SELECT * FROM v ORDER BY ALL"))
                .isEqualTo(node.ask("final=1", "SELECT * FROM (" + query + ") ORDER BY ALL"));
    }

}
