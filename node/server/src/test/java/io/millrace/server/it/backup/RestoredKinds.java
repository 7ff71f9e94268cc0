package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;

/** The tests of {@link RestoreIT} about definitions. */
record RestoredKinds(ShardedCluster cluster) {
    private static final String DONE = "\tRESTORED";

    private TestNode one() {
        return cluster.node("s1r1");
    }

    void comeBack() throws Exception {
        one().run("CREATE DATABASE kinds", "CREATE FUNCTION kinds_twice AS x -> x * 2",
                "CREATE TABLE kinds.t (k UInt64, gone UInt8) ENGINE = ReplicatedMergeTree('/kinds/{shard}/t', '{replica}') ORDER BY k",
                "ALTER TABLE kinds.t DROP COLUMN gone", "ALTER TABLE kinds.t ADD COLUMN s String",
                "CREATE TABLE kinds.spread AS kinds.t ENGINE = Distributed(default, kinds, t, k)",
                "CREATE TABLE kinds.buffer AS kinds.t ENGINE = Buffer(kinds, t, 1, 1, 1, 1, 1, 1, 1)",
                "CREATE TABLE kinds.merged AS kinds.t ENGINE = Merge(kinds, '^t$')",
                "CREATE TABLE kinds.sums (n UInt64) ENGINE = SummingMergeTree ORDER BY tuple()",
                "CREATE MATERIALIZED VIEW kinds.summing TO kinds.sums AS SELECT count() AS n FROM kinds.t",
                "CREATE MATERIALIZED VIEW kinds.own ENGINE = MergeTree ORDER BY k AS SELECT kinds_twice(t.k) AS k FROM kinds.t",
                "CREATE TABLE kinds.map (k UInt64, s String) ENGINE = KeeperMap('/kinds') PRIMARY KEY k",
                "CREATE DICTIONARY kinds.names (k UInt64, s String) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE 'map')) LAYOUT(DIRECT())",
                "CREATE TABLE kinds.named (k UInt64, s String DEFAULT dictGet('kinds.names', 's', k)) ENGINE = MergeTree ORDER BY k",
                "CREATE VIEW kinds.shown AS SELECT k, dictGet('kinds.names', 's', k) AS s FROM kinds.spread",
                "CREATE TABLE kinds.days (k UInt64) ENGINE = MergeTree ORDER BY k",
                "CREATE MATERIALIZED VIEW kinds.daily REFRESH EVERY 1 YEAR APPEND TO kinds.days EMPTY AS SELECT 1 AS k",
                "INSERT INTO kinds.spread SELECT number, 'row' FROM numbers(10)",
                "INSERT INTO kinds.map VALUES (1, 'one')",
                "INSERT INTO kinds.named (k) VALUES (1)");
        assertThat(one().ask("BACKUP DATABASE kinds, TABLE system.functions TO File('kinds')"))
                .endsWith("BACKUP_CREATED");

        assertThat(one().ask("RESTORE DATABASE kinds AS twin FROM File('kinds')")).endsWith(DONE);
        assertRows("twin", 10, "one");
        one().run("INSERT INTO twin.buffer VALUES (10, 'new')", "INSERT INTO twin.map VALUES (1, 'uno')");
        cluster.node("s1r2").await("SELECT count() FROM twin.spread", "11");
        assertThat(one().ask("SELECT count() FROM twin.merged")).isEqualTo(one().ask("SELECT count() FROM twin.t"));
        assertRows("twin", 11, "uno");
        assertRows("kinds", 10, "one");

        String definitions = "SELECT create_table_query FROM system.tables WHERE database = 'kinds' AND name NOT LIKE '.inner%'"
                + " AND name != 'own' ORDER BY name";
        String before = one().ask(definitions);
        one().run("DROP DATABASE twin", "DROP DATABASE kinds", "DROP FUNCTION kinds_twice");
        assertThat(one().ask("RESTORE ALL FROM File('kinds')")).endsWith(DONE);
        assertRows("kinds", 10, "one");
        assertThat(cluster.node("s2r1").ask(definitions)).isEqualTo(before);
        assertThat(cluster.node("s2r1").ask("SELECT kinds_twice(2)")).isEqualTo("4");

        one().run("DROP TABLE kinds.named",
                "CREATE OR REPLACE DICTIONARY kinds.names (k UInt64, n UInt8) PRIMARY KEY k SOURCE(CLICKHOUSE(QUERY 'SELECT 1, 1')) LIFETIME(0) LAYOUT(FLAT())",
                "CREATE TABLE kinds.newer (n UInt8 DEFAULT dictGet('kinds.names', 'n', 1)) ENGINE = Memory");
        assertThat(one().ask("RESTORE DICTIONARY kinds.names FROM File('kinds') SETTINGS replace_existing_tables = 1"))
                .contains("table kinds.newer would fail with the new one");
    }

    /** On every node, without waiting. */
    private void assertRows(String database, int count, String name) throws Exception {
        for (TestNode node : cluster.nodes()) {
            assertThat(node.ask("""
                    SELECT (SELECT count() FROM DB.spread), (SELECT sum(n) FROM cluster(default, DB.sums)),
                        (SELECT sum(k) FROM cluster(default, DB.own)), (SELECT s FROM DB.shown WHERE k = 1),
                        (SELECT s FROM cluster(default, DB.named)), (SELECT count() FROM cluster(default, DB.days))"""
                    .replace("DB", database)))
                    .isEqualTo(count + "\t" + count + "\t" + count * (count - 1) + "\t" + name + "\tone\t0");
        }
    }

    void meetExistingTables() throws Exception {
        one().run("CREATE DATABASE there",
                "CREATE TABLE there.t (k UInt8) ENGINE = ReplicatedMergeTree('/there/{shard}', '{replica}') PARTITION BY k ORDER BY k",
                "INSERT INTO there.t VALUES (1), (2)");
        assertThat(one().ask("BACKUP TABLE there.t TO File('there')")).endsWith("BACKUP_CREATED");
        String restore = "RESTORE TABLE there.t FROM File('there')";
        String replace = restore + " SETTINGS replace_existing_tables = 1";
        String rows = "SELECT arraySort(groupArray(k)) FROM cluster(default, there.t)";

        one().run("TRUNCATE TABLE there.t");
        cluster.node("s2r1").run("INSERT INTO there.t VALUES (3)");
        assertThat(one().ask(restore)).contains("Code: 608", "there.t already has 1 row");
        assertThat(one().ask(replace + ", max_table_size_to_drop = 1")).contains("Code: 359");
        assertThat(one().ask(replace + ", dry_run = 1")).contains(
                "info\ttable\tthere.t\tTable there.t, which has 1 row",
                "notice\tpath\tthere.t");
        assertThat(one().ask("RESTORE TABLE there.t PARTITION 2 FROM File('there')")).endsWith(DONE);
        assertThat(one().ask(rows)).isEqualTo("[2,3]");

        one().run("CREATE TABLE there.source (k UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW there.v TO there.t AS SELECT k FROM there.source");
        assertThat(one().ask(replace)).endsWith(DONE);
        cluster.node("s2r1").run("INSERT INTO there.source VALUES (4)");
        assertThat(one().ask(rows)).isEqualTo("[1,2,4]");

        one().run("ALTER TABLE there.t ADD COLUMN more UInt8",
                "ALTER TABLE there.v MODIFY QUERY SELECT k, k AS more FROM there.source");
        assertThat(one().ask(restore)).contains("Code: 608", "another definition");
        assertThat(one().ask(replace)).contains("Code: 608", "View there.v would not fit");

        one().run("DROP VIEW there.v", "DROP TABLE there.t");
        assertThat(one().ask(restore + " SETTINGS structure_only = 1")).endsWith(DONE);
        assertThat(one().ask(rows)).isEqualTo("[]");
        assertThat(one().ask(restore)).endsWith(DONE);
        assertThat(cluster.node("s1r2").ask("SELECT sum(k) FROM there.t")).isEqualTo("3");
    }
}
