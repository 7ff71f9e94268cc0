package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.util.ArrayList;
import java.util.List;

/** What {@link RestoreIT} checks of rows, on the nodes s1r1, s1r2 and s2r1. Each method has a database of its own. */
record RestoredRows(ShardedCluster cluster) {
    private TestNode first() {
        return cluster.node("s1r1");
    }

    private TestNode other() {
        return cluster.node("s2r1");
    }

    private void backUp(String database) throws Exception {
        assertThat(first().ask("BACKUP DATABASE " + database + " TO File('" + database + "')"))
                .contains("BACKUP_CREATED");
    }

    private String restore(String what, String backup, String settings) throws Exception {
        return first().ask("RESTORE " + what + " FROM File('" + backup + "')"
                + (settings.isEmpty() ? "" : " SETTINGS " + settings));
    }

    /** Of each node, without waiting. */
    private List<String> answers(String query) throws Exception {
        List<String> answers = new ArrayList<>();
        for (String node : List.of("s1r1", "s1r2", "s2r1")) {
            answers.add(cluster.node(node).ask(query));
        }
        return answers;
    }

    void partsOfOlderSchemasComeWithTheirMutations() throws Exception {
        first().run("CREATE DATABASE older",
                "CREATE TABLE older.t (k UInt8, old UInt8, gone String, INDEX i k TYPE minmax,"
                        + " PROJECTION p (SELECT k % 2, count() GROUP BY k % 2)) ENGINE = MergeTree ORDER BY k"
                        + " SETTINGS lightweight_mutation_projection_mode = 'rebuild'");
        for (TestNode node : cluster.nodes()) {
            node.run("SYSTEM STOP MERGES older.t");
        }
        first().run("INSERT INTO older.t VALUES (1, 10, 'x'), (2, 20, 'y')", "INSERT INTO older.t VALUES (3, 30, 'z')");
        other().run("INSERT INTO older.t VALUES (2, 21, 'x')");
        first().run("ALTER TABLE older.t RENAME COLUMN old TO v",
                "ALTER TABLE older.t DROP COLUMN gone SETTINGS alter_sync = 0",
                "ALTER TABLE older.t ADD COLUMN twice UInt16 DEFAULT k * 2",
                "ALTER TABLE older.t MODIFY COLUMN v String SETTINGS alter_sync = 0",
                "DELETE FROM older.t WHERE k IN (SELECT 2) SETTINGS lightweight_deletes_sync = 0",
                "ALTER TABLE older.t UPDATE v = concat(v, '!') WHERE k = 3");
        backUp("older");

        assertThat(restore("TABLE older.t AS older.u", "older", "")).contains("RESTORED");

        assertThat(answers("SELECT * FROM older.u ORDER BY k"))
                .containsExactly("1\t10\t2\n3\t30!\t6", "1\t10\t2\n3\t30!\t6", "2\t21\t4");
        assertThat(answers("SELECT k % 2, count() FROM older.u GROUP BY k % 2")).containsExactly("1\t2", "1\t2",
                "0\t1");

        first().run(
                "ALTER TABLE older.u DROP COLUMN twice, ADD COLUMN later UInt8 DEFAULT 9, MODIFY COLUMN v Nullable(String)");
        assertThat(restore("TABLE older.t AS older.u", "older",
                "allow_non_empty_tables = 1, allow_different_table_def = 1"))
                .contains("RESTORED");
        assertThat(other().ask("SELECT * FROM older.u")).isEqualTo("2\t21\t9\n2\t21\t9");
    }

    void smallEnginesAndOneLogKeepTheirRows() throws Exception {
        first().run("CREATE DATABASE small", "CREATE TABLE small.log (k UInt8) ENGINE = Log",
                "CREATE TABLE small.kv (k UInt8, v String) ENGINE = EmbeddedRocksDB(3600) PRIMARY KEY k",
                "CREATE TABLE small.map (k UInt8, v String) ENGINE = KeeperMap('/small') PRIMARY KEY k",
                "CREATE TABLE small.one (k UInt8) ENGINE = ReplicatedMergeTree('/small/one', '{replica}') ORDER BY k",
                "INSERT INTO small.log VALUES (3)", "INSERT INTO small.log VALUES (1), (2)",
                "INSERT INTO small.kv VALUES (1, 'old')", "INSERT INTO small.kv VALUES (1, 'new')",
                "INSERT INTO small.map VALUES (1, 'a')", "INSERT INTO small.one VALUES (7)");
        backUp("small");
        first().run("INSERT INTO small.map VALUES (1, 'b'), (2, 'c')", "INSERT INTO small.kv VALUES (1, 'later')");
        String rows = "SELECT (SELECT groupArray(k) FROM %1$s.log), (SELECT groupArray(v) FROM %1$s.kv),"
                + " (SELECT arraySort(groupArray(v)) FROM %1$s.map), (SELECT groupArray(k) FROM %1$s.one)";

        assertThat(restore("DATABASE small AS copied", "small", "")).contains("RESTORED");
        assertThat(answers(rows.formatted("copied"))).containsExactly("[3,1,2]\t['new']\t['a']\t[7]",
                "[3,1,2]\t['new']\t['a']\t[7]", "[]\t[]\t['a']\t[7]");

        assertThat(restore("DATABASE small", "small", "allow_non_empty_tables = 1")).contains("RESTORED");
        assertThat(answers(rows.formatted("small"))).containsExactly("[3,1,2,3,1,2]\t['new']\t['a','c']\t[7,7]",
                "[3,1,2,3,1,2]\t['new']\t['a','c']\t[7,7]", "[]\t[]\t['a','c']\t[7,7]");
    }

    void laterRowsOfAKeyFindTheRestoredOnes() throws Exception {
        first().run("CREATE DATABASE keyed",
                "CREATE TABLE keyed.t (k UInt64, v UInt8) ENGINE = ReplacingMergeTree ORDER BY k",
                "CREATE TABLE keyed.d AS keyed.t ENGINE = Distributed(default, keyed, t, k)",
                "INSERT INTO keyed.d SELECT number, 1 FROM numbers(10)",
                "INSERT INTO keyed.d SELECT number, 2 FROM numbers(6)");
        backUp("keyed");

        assertThat(restore("DATABASE keyed", "keyed", "replace_existing_tables = 1")).contains("RESTORED");
        other().run("INSERT INTO keyed.d SELECT number, 3 FROM numbers(2)");

        assertThat(first().ask("SELECT groupArray(v) FROM (SELECT v FROM keyed.d FINAL ORDER BY k)"))
                .isEqualTo("[3,3,2,2,2,2,1,1,1,1]");

        // Here the Null table has the placement.
        first().run("CREATE DATABASE behind", "CREATE TABLE behind.t AS keyed.t",
                "CREATE TABLE behind.n AS keyed.t ENGINE = Null",
                "CREATE MATERIALIZED VIEW behind.v TO behind.t AS SELECT k, v FROM behind.n",
                "CREATE TABLE behind.d AS keyed.t ENGINE = Distributed(default, behind, n, k)",
                "INSERT INTO behind.d SELECT number, 1 FROM numbers(4)");
        backUp("behind");

        assertThat(restore("DATABASE behind AS beside", "behind", "")).contains("RESTORED");
        other().run("INSERT INTO beside.d SELECT number, 2 FROM numbers(2)");

        assertThat(first().ask("SELECT groupArray(v) FROM (SELECT v FROM cluster(default, beside.t) FINAL ORDER BY k)"))
                .isEqualTo("[2,2,1,1]");
    }

    void partitionsAreReplacedOnAllShardsOrNone() throws Exception {
        first().run("CREATE DATABASE cut",
                "CREATE TABLE cut.t (p UInt8, v UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY v",
                "INSERT INTO cut.t VALUES (1, 1), (2, 2), (3, 3)", "INSERT INTO cut.t VALUES (1, 4)");
        other().run("INSERT INTO cut.t VALUES (2, 5)");
        backUp("cut");
        first().run("INSERT INTO cut.t VALUES (1, 6), (3, 7)");
        other().run("INSERT INTO cut.t VALUES (1, 8), (2, 9)");
        String rows = "SELECT arraySort(groupArray(v)) FROM cut.t";
        String partitions = "TABLE cut.t PARTITIONS 1, 2";

        assertThat(cluster.admin("s2r1", "failpoint", "arm", "load.6.before=error").status()).isZero();
        assertThat(restore(partitions, "cut", "replace_existing_tables = 1")).contains("Code: 236", "s2r1");
        assertThat(cluster.admin("s2r1", "failpoint", "disarm", "load.6.before").status()).isZero();
        assertThat(List.of(first().ask(rows), other().ask(rows))).containsExactly("[1,2,3,4,6,7]", "[5,8,9]");

        assertThat(restore(partitions, "cut", "replace_existing_tables = 1")).contains("RESTORED");
        assertThat(answers(rows)).containsExactly("[1,2,3,4,7]", "[1,2,3,4,7]", "[5]");
    }
}
