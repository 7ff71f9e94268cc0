package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.FutureTask;

/** Statements that change something are no way around a column grant or a row policy. */
record ChangeCases(RightsRig rig) {
    void aMutationTouchesOnlyTheRowsOfItsAuthor() throws Exception {
        rig.admin("CREATE DATABASE shared",
                "CREATE TABLE shared.t (tenant String, n Int32) ENGINE = MergeTree ORDER BY tenant",
                "CREATE TABLE shared.members (name String, tenant String) ENGINE = MergeTree ORDER BY name");
        String user = rig.newUser("ALL ON shared.t", "CLUSTER ON *.*", "CREATE TABLE ON shared.copy",
                "INSERT ON shared.copy");
        for (String node : List.of("s1r1", "s2r1")) {
            rig.cluster()
                    .node(node)
                    .run("INSERT INTO shared.t VALUES ('mine', 1), ('mine', 2), ('theirs', 1), ('theirs', 99)",
                            "INSERT INTO shared.members VALUES ('" + user + "', 'mine')");
        }
        rig.admin(
                "CREATE ROW POLICY own ON shared.t USING tenant IN (SELECT tenant FROM members WHERE name = currentUser()) TO "
                        + user);
        RightsRig.Caller tenant = rig.as(user);

        assertThat(tenant.http(
                "ALTER TABLE shared.t ON CLUSTER default UPDATE n = n + 10 WHERE NOT throwIf(n = 99) SETTINGS mutations_sync = 2"))
                .doesNotContain("Code:");
        assertThat(
                tenant.http("DELETE FROM shared.t WHERE n < 12 AND ('mine' AS tenant) != '' AND NOT throwIf(n = 99)"))
                .isEmpty();
        String rows = "SELECT arraySort(groupArray(n)) FROM shared.t";
        assertThat(rig.as("default").http(rows)).isEqualTo("[1,12,99]");
        assertThat(rig.as("default", "s2r1").http(rows)).isEqualTo("[1,11,12,99]");

        for (String statement : List.of("TRUNCATE shared.t", "ALTER TABLE shared.t DROP PARTITION tuple()",
                "ALTER TABLE shared.t CLEAR COLUMN n",
                "ALTER TABLE shared.t MODIFY TTL toDate(0)", "ALTER TABLE shared.t FREEZE",
                "ALTER TABLE shared.t RENAME COLUMN n TO m",
                "ALTER TABLE shared.t ADD INDEX i throwIf(n = 99) TYPE minmax",
                "OPTIMIZE TABLE shared.t DEDUPLICATE BY tenant",
                "RENAME TABLE shared.t TO shared.copy",
                "ALTER TABLE shared.t MOVE PARTITION tuple() TO TABLE shared.copy")) {
            assertThat(tenant.http(statement)).as(statement).contains("Code: 497", "a row policy limits the user");
        }
        assertThat(tenant.rpc("tables").text()).contains("shared").doesNotContain("members");
    }

    void hiddenRowsGoOnlyWithTheRightToDropTheirPolicy() throws Exception {
        String user = rig.newUser("DROP DATABASE, DROP TABLE, CREATE VIEW ON lost.*");
        rig.admin("CREATE DATABASE lost", "CREATE TABLE lost.t (n UInt8) ENGINE = Memory",
                "CREATE VIEW lost.v AS SELECT 1 AS n", "CREATE ROW POLICY one ON lost.* USING n = 1 TO " + user);
        RightsRig.Caller tenant = rig.as(user);

        for (String statement : List.of("DROP TABLE lost.t", "DETACH TABLE lost.t", "DROP DATABASE lost",
                "CREATE OR REPLACE VIEW lost.t AS SELECT 1")) {
            assertThat(tenant.http(statement)).as(statement).contains("Code: 497", "a row policy limits the user");
        }
        assertThat(tenant.http("DROP VIEW lost.v")).isEmpty();
        rig.admin("GRANT DROP ROW POLICY ON lost.* TO " + user);
        assertThat(tenant.http("DROP DATABASE lost")).isEmpty();
    }

    void aHiddenColumnIsNotCopiedIntoAnother() throws Exception {
        rig.admin("CREATE DATABASE pay",
                "CREATE TABLE pay.t (id UInt8, note String, salary Tuple(net UInt32)) ENGINE = MergeTree ORDER BY id",
                "CREATE TABLE pay.keyed (id UInt8, note String, salary UInt32) ENGINE = EmbeddedRocksDB PRIMARY KEY id",
                "INSERT INTO pay.keyed VALUES (1, '', 5)",
                "CREATE FUNCTION pay_of AS x -> dictGet('pay.salaries', 'net', x)");
        String user = rig.newUser("SELECT, ALTER ON pay.*");
        rig.admin("REVOKE SELECT(salary) ON pay.t FROM " + user, "REVOKE SELECT(salary) ON pay.keyed FROM " + user);
        RightsRig.Caller clerk = rig.as(user);
        for (String command : List.of("UPDATE note = toString(pay.t.salary.net) WHERE 1",
                "DELETE WHERE t.salary.net > 9", "ADD COLUMN s ALIAS salary",
                "MODIFY COLUMN note DEFAULT toString(salary)", "RENAME COLUMN salary TO s",
                "MODIFY TTL toDate(0) WHERE salary.net > 9")) {
            denied(clerk.http("ALTER TABLE pay.t " + command), "SELECT(salary) ON pay.t");
        }
        denied(clerk.http("ALTER TABLE pay.keyed UPDATE note = (SELECT toString(salary)) WHERE 1"),
                "SELECT(salary) ON pay.keyed");
        denied(clerk.http("ALTER TABLE pay.t ADD COLUMN s UInt32 DEFAULT pay_of(id)"), "dictGet ON pay.salaries");
        assertThat(
                clerk.http("ALTER TABLE pay.keyed UPDATE note = toString(id) WHERE id IN (SELECT id FROM pay.keyed)"))
                .isEmpty();
        assertThat(rig.as("default").http("SELECT note, salary FROM pay.keyed")).isEqualTo("1\t5");
    }

    void aHiddenColumnShowsInNoDefaultErrorOrNameOfAPart() throws Exception {
        rig.admin("CREATE DATABASE staff",
                "CREATE TABLE staff.t (pin String, grade UInt16, note String DEFAULT pin) ENGINE = MergeTree"
                        + " PARTITION BY grade ORDER BY tuple()",
                "INSERT INTO staff.t VALUES ('hush', 4711, '')");
        RightsRig.Caller clerk = rig.as(rig.newUser("SELECT(note), ALTER, CHECK ON staff.t"));
        assertThat(List.of(clerk.http("ALTER TABLE staff.t MODIFY COLUMN pin UInt8"),
                clerk.http("ALTER TABLE staff.t CLEAR COLUMN note"), clerk.http("CHECK TABLE staff.t"),
                clerk.http("CHECK TABLE staff.t PART '4711_0_0_0' SETTINGS check_query_single_value_result = 1")))
                .allSatisfy(answer -> denied(answer, "SELECT"));
        assertThat(clerk.http("CHECK TABLE staff.t SETTINGS check_query_single_value_result = 1")).isEqualTo("1");
    }

    void anExternalTableUncoversNoNamesake() throws Exception {
        rig.admin("CREATE TABLE default.namesake (covered UInt8) ENGINE = Null");
        RightsRig.Caller guest = rig.as(rig.newUser("CREATE TEMPORARY TABLE ON *.*"));
        assertThat(withExternalTable(guest, "DESCRIBE+namesake")).startsWith("own\tUInt8");
        assertThat(List.of(withExternalTable(guest, "SHOW+CREATE+TABLE+namesake"),
                withExternalTable(guest, "CREATE+TEMPORARY+TABLE+copy+AS+namesake")))
                .allSatisfy(answer -> denied(answer, "SHOW COLUMNS ON default.namesake"));
        rig.admin("DROP TABLE default.namesake");
    }

    private static String withExternalTable(RightsRig.Caller caller, String statement) throws Exception {
        String form = String.join("\r\n", "--b", "Content-Disposition: form-data; name=\"namesake\"; filename=\"rows\"",
                "", "1", "--b--", "");
        HttpRequest request = caller.node()
                .request("user=" + caller.user() + "&namesake_structure=own+UInt8&query=" + statement)
                .header("Content-Type", "multipart/form-data; boundary=b")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        return caller.node().client().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Neither table has a view, so no broker is asked. */
    void aRenamedTableGetsNoGroupOfAnother() throws Exception {
        String create = "CREATE TABLE %s (a UInt8) ENGINE = Kafka('127.0.0.1:1', 'topic', '%s', 'CSV')";
        rig.admin("CREATE DATABASE theirs", "CREATE DATABASE movers", create.formatted("theirs.k", "taken"));
        RightsRig.Caller mover = rig.as(rig.newUser("ALL ON movers.*", "KAFKA ON *.*"));
        assertThat(mover.http(create.formatted("movers.a", "{table}"))).isEmpty();
        for (String renames : List.of("movers.a TO movers.taken", "movers.a TO movers.b, movers.b TO movers.taken")) {
            denied(mover.http("RENAME TABLE " + renames), "SYSTEM SEEK CONSUMERS ON another table");
        }
        assertThat(mover.http("RENAME TABLE movers.a TO movers.b")).isEmpty();
        rig.admin("DROP DATABASE theirs", "DROP DATABASE movers");
    }

    void aTableGetsNoPathOfAnother() throws Exception {
        rig.admin("CREATE DATABASE owned", "CREATE DATABASE guest",
                "CREATE TABLE owned.t (a UInt8) ENGINE = ReplicatedMergeTree('/paths/{shard}/{database}/{table}', '{replica}') ORDER BY a");
        RightsRig.Caller guest = rig.as(rig.newUser("ALL ON guest.*"));
        String create = "CREATE TABLE guest.t (a UInt8) ENGINE = ReplicatedMergeTree('%s', 'other{replica}') ORDER BY a";
        for (String path : List.of("/paths/{shard}/owned/t", "/paths/02/owned/{table}", "/paths/{shard}/owned",
                "/paths/{shard}/owned/t/log")) {
            denied(guest.http(create.formatted(path)), "SELECT, INSERT, DROP TABLE ON another table");
        }
        assertThat(guest.http(create.formatted("/paths/{shard}/{database}/{table}"))).isEmpty();
    }

    void theQueryOfAnotherIsKilledOnlyWithTheGrant() throws Exception {
        RightsRig.Caller victim = rig.as(rig.newUser("SELECT ON system.numbers"), "s2r1");
        FutureTask<String> endless = new FutureTask<>(
                () -> victim.http("SELECT count() FROM system.numbers WHERE sleep(0.01) SETTINGS max_block_size = 1"));
        Thread.ofVirtual().start(endless);
        String where = " WHERE user = '" + victim.user() + "'";
        victim.node().await("SELECT count() FROM system.processes" + where, "1");

        String kill = "KILL QUERY ON CLUSTER default" + where;
        assertThat(rig.as(rig.newUser("CLUSTER ON *.*")).http(kill)).isEmpty();
        denied(rig.as(rig.newUser("SELECT ON system.processes"), "s2r1").http("KILL QUERY" + where),
                "KILL QUERY ON *.*");
        assertThat(endless).isNotDone();
        assertThat(rig.as(rig.newUser("CLUSTER, KILL QUERY ON *.*")).http(kill)).contains("waiting");
        assertThat(endless.get()).contains("Code: 394");
    }

    void callsAreInTheAuditTrail() throws Exception {
        String user = rig.newUser("SYSTEM STREAMING ENGINES ON calls.k");
        assertThat(rig.as(user).rpc("rebalance", "stop").text()).contains("Code: 497");
        rig.admin("GRANT SYSTEM REBALANCE ON *.* TO " + user);
        var _ = rig.as(user).rpc("rebalance", "stop");
        assertThat(rig.as("default")
                .http("SELECT type FROM system.audit_log WHERE action = 'StopRebalance' AND user = '" + user + "'"))
                .containsIgnoringCase("denial")
                .containsIgnoringCase("change");
    }
}
