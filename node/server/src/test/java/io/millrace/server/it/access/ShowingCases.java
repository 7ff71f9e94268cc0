package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** What system tables, lists and errors tell a user. */
record ShowingCases(RightsRig rig) {
    void listsHaveOnlyWhatTheUserMaySee() throws Exception {
        rig.admin("CREATE DATABASE listed", "CREATE DATABASE unlisted",
                "CREATE TABLE listed.t (a UInt8, hushed String) ENGINE = MergeTree ORDER BY hushed",
                "CREATE TABLE listed.hushed (a UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW unlisted.hushed TO listed.hushed AS SELECT a FROM listed.t",
                "CREATE NAMED COLLECTION hushed AS k = 'v'");
        RightsRig.Caller user = rig.as(rig.newUser("SELECT(a) ON listed.t"));

        assertThat(user.http("SHOW DATABASES")).isEqualTo("listed");
        assertThat(user.http("SHOW TABLES FROM listed")).isEqualTo("t");
        assertThat(user.http("SELECT table_name, column_name FROM information_schema.columns")).isEqualTo("t\ta");
        assertThat(user.http("SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES")).isEqualTo("t");
        for (String query : List.of("SELECT * FROM system.tables", "SELECT * FROM system.columns",
                "SELECT * FROM system.completions", "SELECT * FROM system.named_collections",
                "SELECT * FROM system.warnings", "SHOW TABLES FROM unlisted", "SHOW TABLES FROM nowhere", "SHOW TABLES",
                "SHOW COLUMNS FROM listed.t", "SHOW INDEX FROM listed.t", "SHOW PROCESSLIST",
                "SELECT * FROM merge(system, '^tables$')")) {
            assertThat(user.http(query)).as(query).doesNotContain("hushed", "unlisted", "Code:");
        }
        denied(user.http("SELECT * FROM system.parts"), "SELECT ON system.parts");
    }

    void noSystemTableTellsOfHiddenTablesOrRows() throws Exception {
        rig.admin("CREATE DATABASE told",
                "CREATE TABLE told.t (a UInt8, b UInt32) ENGINE = MergeTree PARTITION BY b ORDER BY a",
                "CREATE TABLE told.untold (a UInt8) ENGINE = MergeTree ORDER BY a",
                "INSERT INTO told.untold VALUES (1)",
                "INSERT INTO told.t VALUES (1, 1), (2, 98765432)", "ALTER TABLE told.t DELETE WHERE b = 98765432 + 1");
        String ofColumn = rig.newUser("SELECT ON system.*", "SELECT(a) ON told.t", "REMOTE ON *.*");
        String filtered = rig.newUser("SELECT ON system.*", "SELECT ON told.t", "REMOTE ON *.*");
        rig.admin("CREATE ROW POLICY p ON told.t AS RESTRICTIVE USING a = 1 TO " + filtered);

        // With SELECT on those that are left out, a user gets the statements of all.
        List<String> tables = rig.as("default")
                .http("""
                SELECT name FROM system.tables WHERE database = 'system' AND NOT match(name,
                  '^((numbers|zeros)(_mt)?|zookeeper|query_log|errors|processes|audit_log|distributed_ddl_queue|completions|functions|.*metric_log)$')""")
                .lines()
                .toList();
        assertThat(tables).contains("parts", "mutations", "part_log", "replicas", "asynchronous_metrics");
        for (String table : tables) {
            for (String user : List.of(ofColumn, filtered)) {
                assertThat(rig.as(user).http("SELECT * FROM system." + table)).as(table)
                        .doesNotContain("untold", "\t98765432", "= 98765432", "98765432_");
            }
        }
        String parts = "SELECT sum(rows), max(partition) FROM clusterAllReplicas(default, system.parts) WHERE database = 'told' AND table = 't' AND active";
        assertThat(rig.as("default", "s2r1").http(parts)).isEqualTo("2\t98765432");
        assertThat(rig.as(ofColumn, "s2r1").http(parts).strip()).isEqualTo("2");
        assertThat(rig.as(filtered, "s2r1").http(parts).strip()).isEqualTo("0");
        assertThat(rig.as(filtered).http("SELECT total_rows FROM system.tables WHERE database = 'told'"))
                .isEqualTo("\\N");
        denied(rig.as(ofColumn).http("SELECT * FROM system.zookeeper WHERE path = '/'"), "SELECT ON *.*");
    }

    void theLogHasOthersStatementsOnlyWithAGrant() throws Exception {
        String user = rig.newUser();
        String others = "SELECT countIf(user = currentUser()) > 0, countIf(user != currentUser()) > 0 FROM system.query_log";
        assertThat(rig.as(user).http("SELECT 1")).isEqualTo("1");
        assertThat(rig.as(user).http(others)).isEqualTo("1\t0");

        rig.admin("GRANT SELECT ON system.query_log TO " + user);
        assertThat(rig.as(user).http(others)).isEqualTo("1\t1");
    }

    void deadLettersAreShownRowByRow() throws Exception {
        rig.admin("CREATE DATABASE letters", """
                CREATE TABLE letters.k (a UInt8) ENGINE = Kafka('127.0.0.1:1', 't', 'letters', 'CSV')
                SETTINGS kafka_handle_error_mode = 'dead_letter_queue'""",
                """
                INSERT INTO system.dead_letter_queue (database, table, raw_message)
                VALUES ('letters', 'k', 'a'), ('letters', 'k2', 'b'), ('letters', 'gone', 'c'), ('letters2', 'k', 'd')""");
        String read = "SELECT arrayStringConcat(arraySort(groupArray(raw_message))) FROM %s WHERE database LIKE 'letters%%'";
        String all = read.formatted("system.dead_letter_queue");

        denied(rig.as(rig.newUser()).http(all), "SELECT ON system.dead_letter_queue");
        assertThat(rig.as(rig.newUser("SELECT ON *.*")).http(all)).isEmpty();
        assertThat(rig.as(rig.newUser("READ DEAD LETTERS ON letters.k*")).http(all)).isEqualTo("ab");
        String user = rig.newUser("READ DEAD LETTERS ON letters.*", "REMOTE ON *.*");
        rig.admin("REVOKE READ DEAD LETTERS ON letters.k2 FROM " + user);
        assertThat(rig.as(user).http(all)).isEqualTo("ac");

        assertThat(rig.as(user, "s2r1").http(read.formatted("clusterAllReplicas(default, system.dead_letter_queue)")))
                .isEqualTo("ac");
    }

    void errorsNameNothingThatIsHidden() throws Exception {
        rig.admin("CREATE DATABASE erring", "CREATE DATABASE erring2",
                "CREATE TABLE erring.t (a UInt8, b UInt8) ENGINE = MergeTree ORDER BY a",
                "CREATE MATERIALIZED VIEW erring2.hushed ENGINE = Null AS SELECT b FROM erring.t",
                "CREATE NAMED COLLECTION erring AS kafka_broker_list = '127.0.0.1:1', kafka_topic_list = 't',"
                        + " kafka_group_name = 'erring', kafka_format = 'hushed'");
        RightsRig.Caller user = rig.as(rig.newUser("ALL ON erring.*", "KAFKA ON *.*", "NAMED COLLECTION ON erring"));

        for (String statement : List.of("ALTER TABLE erring.t DROP COLUMN b",
                "CREATE TABLE erring.k (a UInt8) ENGINE = Kafka(erring)")) {
            assertThat(rig.as("default").http(statement)).contains("Code:", "hushed");
            assertThat(user.http(statement)).contains("Code:").doesNotContain("hushed", "Code: 497");
        }
    }
}
