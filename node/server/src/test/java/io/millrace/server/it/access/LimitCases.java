package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.tcp.WireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.SoftAssertions;

/** Settings profiles, limits per user and quotas, for {@link RightsIT}. */
record LimitCases(RightsRig rig) {
    private static final String ROWS = "SELECT getSetting('max_rows_to_read')";

    void constraintsHoldOnEveryWay() throws Exception {
        String user = rig.newUser("SELECT ON bounded.*");
        rig.admin("CREATE DATABASE bounded",
                "CREATE VIEW bounded.v AS SELECT sum(number) AS s FROM numbers(50000) SETTINGS max_rows_to_read = 0",
                "CREATE SETTINGS PROFILE bounded SETTINGS max_rows_to_read = 5000 MAX 9000, SQL_tenant = '007' CONST TO "
                        + user,
                "CREATE SETTINGS PROFILE boundless SETTINGS max_rows_to_read = 0");
        RightsRig.Caller caller = rig.as(user);

        assertThat(caller.http(ROWS + ", getSetting('SQL_tenant'), currentProfiles()"))
                .isEqualTo("5000\t007\t['default','bounded']");
        for (String way : List.of("SET max_rows_to_read = 9001", "SET profile = 'boundless'", "SET SQL_tenant = 7",
                ROWS + " SETTINGS max_rows_to_read = DEFAULT", "SELECT (SELECT 1 SETTINGS max_rows_to_read = 9001)")) {
            assertThat(caller.tcp(way)).as(way).contains("Code: 452");
        }
        assertThat(ask(user, "SQL_tenant=other", "SELECT 1")).contains("SQL_tenant should not be changed");
        assertThat(ask(user, "profile=none", "SELECT 1")).contains("Code: 180");
        assertThat(caller.http("SELECT s FROM bounded.v")).contains("Code: 158");
        assertThat(caller.http("SELECT value, max, readonly FROM system.settings WHERE name = 'max_rows_to_read'"))
                .isEqualTo("5000\t9000\t0");
        assertThat(rig.as("default").http("ALTER USER " + user + " SETTINGS max_rows_to_red = 1"))
                .contains("Code: 115");
        assertThat(rig.as("default")
                .http("SELECT setting_name, value, max, writability FROM system.settings_profile_elements"
                        + " WHERE profile_name = 'bounded' ORDER BY index FORMAT Values"))
                .isEqualTo("('max_rows_to_read','5000','9000',NULL),('SQL_tenant','\\'007\\'',NULL,'CONST')");
    }

    void constraintsHoldInTheSettingsOfEveryStatement() throws Exception {
        String user = rig.newUser("ALL ON clauses.*");
        rig.admin("CREATE DATABASE clauses", "CREATE TABLE clauses.t (a UInt64) ENGINE = MergeTree ORDER BY a",
                "CREATE SETTINGS PROFILE clauses SETTINGS max_rows_to_read = 0",
                "ALTER USER " + user + " SETTINGS max_rows_to_read MAX 9000");
        SoftAssertions all = new SoftAssertions();
        for (String statement : """
                INSERT INTO clauses.t % VALUES (1)
                INSERT INTO clauses.t % SELECT 1
                INSERT INTO clauses.t SELECT 1 %
                INSERT INTO clauses.t (SELECT 1 %) UNION ALL SELECT 2
                BACKUP TABLE clauses.t TO File('clauses') %
                RESTORE TABLE clauses.t FROM File('clauses') %
                ALTER TABLE clauses.t DELETE WHERE a = 1 %
                ALTER TABLE clauses.t UPDATE a = 1 WHERE a IN (SELECT 1 %)
                DELETE FROM clauses.t WHERE a = 1 %
                UPDATE clauses.t SET a = 1 WHERE a = 1 %
                CREATE TABLE clauses.u ENGINE = Memory AS SELECT 1 AS a %
                CREATE TABLE clauses.u ENGINE = MergeTree ORDER BY a % AS SELECT 1 AS a
                CREATE VIEW clauses.v AS SELECT 1 %
                EXPLAIN SELECT 1 %
                DESCRIBE (SELECT 1 %)
                SELECT * FROM view(SELECT 1 %)
                SELECT 1 FORMAT Null %""".lines().toList()) {
            all.assertThat(rig.as(user).http(statement.replace("%", "SETTINGS max_rows_to_read = 9001")))
                    .as(statement)
                    .contains("Code: 452");
            // Taken for the statement, and so checked, or else refused.
            all.assertThat(rig.as(user).http(statement.replace("%", "SETTINGS profile = 'clauses'")))
                    .as(statement)
                    .containsPattern(statement.matches(".*(%\\)|VIEW.*%)") ? "Code: 48.*setting profile" : "Code: 452");
        }
        all.assertAll();
    }

    void aChangeHoldsForAnOpenConnection() throws Exception {
        String user = rig.newUser("CREATE DATABASE ON *.*");
        try (WireClient client = connect()) {
            assertThat(client.hello("", user, "")).startsWith("hello");
            client.run("SET max_rows_to_read = 90");
            rig.admin("ALTER USER " + user + " SETTINGS max_rows_to_read MAX 10, allow_ddl = 0");
            assertThat(String.join("", client.run(ROWS))).contains("(10)");
            assertThat(client.run("CREATE DATABASE never").getLast()).isEqualTo("error 392");
            assertThat(client.run("SET allow_ddl = 1").getLast()).isEqualTo("error 392");
            rig.admin("ALTER USER " + user + " SETTINGS readonly = 1");
            assertThat(client.run("CREATE DATABASE never").getLast()).isEqualTo("error 164");
        }
        rig.admin("GRANT SYSTEM STREAMING ENGINES ON *.* TO " + user);
        assertThat(rig.as(user).rpc("pause", "no.table").text()).contains("Code: 164");
    }

    void aTenantIsFixedOnAllShards() throws Exception {
        String user = rig.newUser("SELECT ON tenancy.*");
        rig.admin("CREATE DATABASE tenancy",
                "CREATE TABLE tenancy.t (tenant String) ENGINE = MergeTree ORDER BY tenant",
                "CREATE TABLE tenancy.d AS tenancy.t ENGINE = Distributed(default, tenancy, t)",
                "CREATE ROW POLICY p ON tenancy.t USING tenant = getSetting('SQL_tenant') TO " + user,
                "ALTER USER " + user + " SETTINGS SQL_tenant = 'a' CONST, max_concurrent_queries_for_user = 1",
                "CREATE QUOTA tenancy FOR INTERVAL 10 YEAR TRACKING ONLY TO " + user,
                "INSERT INTO tenancy.t VALUES ('a'), ('b')");
        rig.cluster().node("s2r1").run("INSERT INTO tenancy.t VALUES ('a'), ('c')");

        assertThat(rig.as(user).http("SELECT groupArray(tenant) FROM tenancy.d")).isEqualTo("['a','a']");
        assertThat(rig.as(user).http("SELECT queries, read_rows FROM system.quota_usage")).isEqualTo("1\t4");
        assertThat(rig.as(user, "s2r1").http("SELECT queries, read_rows FROM system.quota_usage")).isEqualTo("0\t0");
    }

    void placesAreLimitedAndGivenBack() throws Exception {
        String user = rig.newUser();
        RightsRig.Caller caller = rig.as(user);
        rig.admin("ALTER USER " + user + " SETTINGS max_sessions_for_user = 1");
        try (WireClient first = connect(); WireClient second = connect()) {
            assertThat(first.hello("", user, "")).startsWith("hello");
            assertThat(second.hello("", user, "")).isEqualTo("error 700");
            assertThat(ask(user, "max_sessions_for_user=9", "SELECT 1")).contains("Code: 700");
        }
        awaitPlace(caller);

        rig.admin("ALTER USER " + user + " SETTINGS max_concurrent_queries_for_user = 1 CONST");
        FutureTask<String> slow = new FutureTask<>(() -> ask(user, "query_id=in_the_way&max_block_size=1",
                "SELECT sum(sleepEachRow(0.01)) FROM numbers(10000)"));
        Thread.startVirtualThread(slow);
        caller.node().await("SELECT count() FROM system.processes WHERE query_id = 'in_the_way'", "1");
        assertThat(caller.http("SELECT 1")).contains("Code: 202", "for user " + user);
        assertThat(caller.http("SHOW PROCESSLIST")).contains("in_the_way");
        assertThat(caller.http("KILL QUERY WHERE query_id = 'in_the_way' SYNC")).contains("finished");
        assertThat(slow.get()).contains("Code: 394");
        assertThat(caller.http("SELECT 1")).isEqualTo("1");
    }

    void placesAreGivenBackAfterErrorsAndBrokenConnections() throws Exception {
        String user = rig.newUser();
        RightsRig.Caller caller = rig.as(user);
        rig.admin("ALTER USER " + user + " SETTINGS max_sessions_for_user = 1, max_concurrent_queries_for_user = 1");
        for (String failing : List.of("SELECT 1 +", "SELECT 1 SETTINGS max_rows_to_red = 1", "CREATE DATABASE never",
                "SELECT throwIf(number = 100000) FROM numbers(200000) FORMAT Null")) {
            assertThat(caller.http(failing)).contains("Code: ");
            assertThat(caller.http("SELECT 1")).as("after " + failing).isEqualTo("1");
        }

        String endless = "SELECT number FROM numbers(1000000000000)";
        try (WireClient client = connect()) {
            assertThat(client.hello("", user, "")).startsWith("hello");
            client.sendQuery(endless);
            assertThat(client.next()).doesNotStartWith("error");
        }
        awaitPlace(caller);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), caller.node().httpPort())) {
            socket.getOutputStream()
                    .write("GET /?user=%s&query=%s HTTP/1.1\r\nHost: x\r\n\r\n"
                            .formatted(user, endless.replace(' ', '+'))
                            .getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }
        awaitPlace(caller);
    }

    private static void awaitPlace(RightsRig.Caller caller) throws Exception {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
        while (!caller.http("SELECT 1").equals("1")) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(10))).as("a free place").isTrue();
        }
    }

    void aQuotaStopsQueriesUntilItIsAltered() throws Exception {
        String user = rig.newUser("ALTER QUOTA ON *.*");
        rig.admin("CREATE QUOTA metered KEYED BY client_key FOR INTERVAL 10 YEAR MAX read_rows = 1000 TO " + user);
        String small = "SELECT sum(number) FROM numbers(10)";

        assertThat(rig.as(user).http(small)).contains("Code: 496");
        assertThat(ask(user, "quota_key=a", "SELECT sum(number) FROM numbers(1000000000000)")).contains("Code: 201",
                "Quota for user `" + user + "`", "has been exceeded: read_rows = ", "/1000. Interval will end at 20");
        assertThat(ask(user, "quota_key=a", small)).contains("Code: 201");
        assertThat(ask(user, "quota_key=b", small)).isEqualTo("45");
        assertThat(ask(user, "quota_key=b", "SHOW QUOTA")).startsWith("metered\tb\t");
        RightsRig.denied(rig.as(user).http("SELECT * FROM system.quotas_usage"), "SHOW QUOTAS ON *.*");
        assertThat(rig.as("default")
                .http("SELECT quota_key, queries, max_read_rows FROM system.quotas_usage WHERE quota_name = 'metered'"))
                .isEqualTo("a\t2\t1000\nb\t1\t1000");
        assertThat(ask(user, "quota_key=a", "ALTER QUOTA metered FOR INTERVAL 10 YEAR MAX query_selects = 3"))
                .isEmpty();
        assertThat(ask(user, "quota_key=a", small)).isEqualTo("45");
        assertThat(ask(user, "quota_key=a", small)).contains("query_selects = 4/3");
        assertThat(rig.as("default")
                .http("SELECT keys, max_query_selects FROM system.quotas JOIN system.quota_limits ON name = quota_name"
                        + " WHERE name = 'metered'"))
                .isEqualTo("['client_key']\t3");
    }

    void whatIsWrittenCountsOnEveryWay() throws Exception {
        String user = rig.newUser("ALL ON written.*");
        RightsRig.Caller caller = rig.as(user);
        rig.admin("CREATE DATABASE written", "CREATE TABLE written.t (a UInt64) ENGINE = MergeTree ORDER BY a",
                "GRANT TABLE ENGINE ON Memory TO " + user,
                "CREATE QUOTA written FOR INTERVAL 10 YEAR MAX written_bytes = 63 TO " + user);
        String usage = "SELECT query_inserts, written_bytes FROM system.quota_usage";
        assertThat(caller.tcp("INSERT INTO written.t SELECT 1")).doesNotContain("Code:");
        assertThat(caller.http("INSERT INTO written.t VALUES (2)")).isEmpty();
        assertThat(ask(user, "async_insert=1&async_insert_busy_timeout_max_ms=1", "INSERT INTO written.t VALUES (3)"))
                .isEmpty();
        assertThat(caller.http(usage)).isEqualTo("3\t24");
        String copy = "CREATE TABLE written.%s ENGINE = Memory AS SELECT a FROM written.t";
        assertThat(caller.http(copy.formatted("u"))).isEmpty();
        assertThat(caller.http(usage)).isEqualTo("3\t48");
        String view = "CREATE MATERIALIZED VIEW written.%s ENGINE = Memory POPULATE AS SELECT a FROM written.t";
        assertThat(caller.http(view.formatted("v"))).isEmpty();
        for (String more : List.of("INSERT INTO written.t VALUES (4)", copy.formatted("w"), view.formatted("w"))) {
            assertThat(caller.http(more)).as(more).contains("written_bytes = 72/63");
        }
    }

    void theAdminRpcCounts() throws Exception {
        String user = rig.newUser("ALL ON *.*");
        rig.admin("CREATE QUOTA called FOR INTERVAL 10 YEAR MAX queries = 1 TO " + user);
        assertThat(rig.as(user).http("SELECT count() FROM numbers(1)")).isEqualTo("1");
        assertThat(rig.as(user).rpc("backup", "list").text()).contains("Code: 201");
    }

    private String ask(String user, String parameters, String statement) throws IOException, InterruptedException {
        return rig.as(user).node().ask("user=" + user + "&" + parameters, statement);
    }

    private WireClient connect() throws IOException {
        return new WireClient(new Socket(InetAddress.getLoopbackAddress(), rig.cluster().node("s1r1").tcpPort()));
    }
}
