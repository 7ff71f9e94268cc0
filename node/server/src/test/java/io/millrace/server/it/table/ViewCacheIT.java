package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A view keeps the right side of its join and the set of its IN, and still sees each change with its next block. */
final class ViewCacheIT {
    private static final String BUILDS = "millrace_view_cache_builds_total";
    private static final String BYTES = "millrace_view_cache_bytes";

    @TempDir
    private static Path dir;
    private static TestNode node;
    private static int blockCount;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir, "");
        node.run("CREATE USER owner", "CREATE TABLE raw (block UInt32, k UInt8) ENGINE = Null",
                "CREATE TABLE out (block UInt32, k UInt8, name String, isKnown UInt8) ENGINE = Memory",
                "GRANT SELECT, FEED VIEW ON default.raw TO owner", "GRANT INSERT ON default.out TO owner");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void createView(String engine) throws Exception {
        node.run("DROP TABLE IF EXISTS v", "DROP TABLE IF EXISTS names", "DROP TABLE IF EXISTS other",
                "CREATE TABLE names (k UInt8, name String) ENGINE = " + engine, "INSERT INTO names VALUES (1, 'a')",
                "GRANT SELECT ON default.names TO owner",
                "CREATE MATERIALIZED VIEW v TO out DEFINER = owner AS SELECT block, k, name,"
                        + " k IN (SELECT k FROM names) AS isKnown FROM raw LEFT JOIN names USING k");
    }

    private static String insert() {
        return "INSERT INTO raw SELECT " + ++blockCount + ", number + 1 FROM numbers(3)";
    }

    /** The names of the keys 1 to 3 in a new block, with a dash for a key that is not in the set. */
    private static String nextBlock() throws Exception {
        node.run(insert());
        return node.ask("SELECT arrayStringConcat(groupArray(name || if(isKnown, '', '-')))"
                + " FROM (SELECT * FROM out WHERE block = " + blockCount + " ORDER BY k)");
    }

    private static void after(String statement, String names) throws Exception {
        nextBlock();
        node.run(statement.split(";", -1));
        assertThat(nextBlock()).as(statement).isEqualTo(names);
    }

    private static double metric(String name) throws Exception {
        return node.page("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", 2)[1]))
                .findFirst()
                .orElseThrow();
    }

    private static void assertBuiltOnce(String names) throws Exception {
        double builds = metric(BUILDS);
        for (int block = 0; block < 3; block++) {
            assertThat(nextBlock()).isEqualTo(names);
        }
        assertThat(metric(BUILDS) - builds).as("one table and one set").isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MergeTree ORDER BY k", "Memory"})
    void seesChangesOfRowsAndTables(String engine) throws Exception {
        createView(engine);
        assertBuiltOnce("a--");
        after("INSERT INTO names VALUES (2, 'b')", "ab-");
        after("TRUNCATE TABLE names", "---");
        after("CREATE TABLE other AS names; INSERT INTO other VALUES (3, 'c'); EXCHANGE TABLES names AND other", "--c");
        after("DROP TABLE names; CREATE TABLE names AS other; INSERT INTO names VALUES (2, 'd')", "-d-");
        assertThat(metric(BYTES)).isPositive();
        node.run("DROP TABLE v");
        assertThat(metric(BYTES)).isZero();
    }

    @Test
    void seesMutations() throws Exception {
        createView("MergeTree ORDER BY k");
        after("INSERT INTO names VALUES (2, 'b'), (3, 'c')", "abc");
        after("ALTER TABLE names UPDATE name = 'x' WHERE k = 2 SETTINGS mutations_sync = 2", "axc");
        after("DELETE FROM names WHERE k = 3", "ax-");
        // The part stays as it is, and only the list of mutations changes.
        after("SYSTEM STOP MERGES names; DELETE FROM names WHERE k = 1 SETTINGS lightweight_deletes_sync = 0;"
                + " SYSTEM SYNC REPLICA names", "-x-");
    }

    @Test
    void seesPoliciesAndGrants() throws Exception {
        createView("MergeTree ORDER BY k");
        node.run("TRUNCATE TABLE names", "INSERT INTO names VALUES (1, 'a'), (2, 'b')");
        after("CREATE ROW POLICY p ON names USING k = 2 TO owner", "-b-");
        node.run("ALTER ROW POLICY p ON names USING k = 1");
        assertBuiltOnce("a--");
        after("DROP ROW POLICY p ON names", "ab-");
        node.run("REVOKE SELECT ON default.names FROM owner");
        assertThat(node.send("", insert()).body()).contains("Code: 497");
        node.run("GRANT SELECT ON default.names TO owner");
        assertThat(nextBlock()).isEqualTo("ab-");
    }
}
