package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Views and dictionaries that run with the rights of a user. */
record DefinerCases(RightsRig rig) {
    private void run(String user, String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(rig.as(user).http(statement)).as(statement).isEmpty();
        }
    }

    private String admin(String statement) throws Exception {
        return rig.as("default").http(statement);
    }

    private String headersOf(String statement) throws Exception {
        return rig.cluster().node("s1r1").send("", statement).headers().toString();
    }

    void aViewNeedsItsDefinersGrantsAndNotTheInserters() throws Exception {
        rig.admin("CREATE DATABASE fed", "CREATE TABLE fed.raw (n UInt8, secret UInt8) ENGINE = Null",
                "CREATE TABLE fed.out (n UInt8) ENGINE = Memory");
        String owner = rig.newUser("CREATE VIEW ON fed.*", "SELECT(n) ON fed.raw");
        String writer = rig.newUser("INSERT ON fed.raw", "SELECT ON fed.v");
        String create = "CREATE MATERIALIZED VIEW fed.v TO fed.out AS SELECT n FROM fed.raw";
        denied(rig.as(owner).http(create), "FEED VIEW ON fed.raw");
        rig.admin("GRANT FEED VIEW ON fed.raw TO " + owner);
        denied(rig.as(owner).http(create), "INSERT ON fed.out");
        rig.admin("GRANT INSERT ON fed.out TO " + owner);
        denied(rig.as(owner).http(create.replace("SELECT n", "SELECT secret AS n")), "SELECT(secret) ON fed.raw");
        run(owner, create);
        assertThat(admin("SHOW CREATE fed.v")).contains("DEFINER = " + owner + " SQL SECURITY DEFINER");
        run(writer, "INSERT INTO fed.raw VALUES (1, 9)");

        // The target is lent only by a definer who may read it.
        denied(rig.as(writer).http("SELECT n FROM fed.v"), "SELECT ON fed.out");
        rig.admin("GRANT SELECT ON fed.out TO " + owner);
        assertThat(rig.as(writer).http("SELECT n FROM fed.v")).isEqualTo("1");

        assertThat(admin("CREATE ROW POLICY p ON fed.raw USING 1 TO " + writer)).contains("Code: 630", "fed.v");
        assertThat(headersOf("CREATE ROW POLICY p ON fed.raw USING secret = 0 TO " + owner)).contains("only the rows",
                "fed.v");
        run(writer, "INSERT INTO fed.raw VALUES (2, 9), (3, 0)");
        assertThat(headersOf("REVOKE INSERT ON fed.out FROM " + owner))
                .contains("View fed.v cannot run");
        assertThat(
                rig.as(writer).http("INSERT INTO fed.raw SETTINGS materialized_views_ignore_errors = 1 VALUES (4, 0)"))
                .contains("Code: 497", "fed.v")
                .doesNotContain("fed.out");
        assertThat(admin("INSERT INTO fed.raw VALUES (4, 0)")).contains("Code: 497", "fed.v", owner,
                "INSERT ON fed.out");
        rig.admin("DETACH TABLE fed.v");
        assertThat(admin("DROP USER " + owner)).contains("Code: 630", "fed.v");
        assertThat(admin("ALTER USER " + owner + " RENAME TO somebody")).contains("Code: 630");
        rig.admin("GRANT INSERT ON fed.out TO " + owner, "ATTACH TABLE fed.v",
                "ALTER TABLE fed.v MODIFY DEFINER = default",
                "DROP USER " + owner, "INSERT INTO fed.raw VALUES (5, 9)");
        assertThat(admin("SELECT arraySort(groupArray(n)) FROM fed.out")).isEqualTo("[1,3,5]");
    }

    void aRevokedDefinerPausesKafkaAndSkipsNothing() throws Exception {
        rig.broker().createTopic("definers", 1);
        String owner = rig.newUser("SELECT, FEED VIEW, INSERT ON paused.*");
        rig.admin("CREATE DATABASE paused", "CREATE TABLE paused.out (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE paused.everywhere AS paused.out ENGINE = Distributed(default, paused, out, n)",
                "CREATE TABLE paused.queue (n UInt8) ENGINE = Kafka('" + rig.broker().bootstrap()
                        + "', 'definers', 'definers', 'CSV') SETTINGS kafka_flush_interval_ms = 50,"
                        + " kafka_handle_error_mode = 'dead_letter_queue'",
                "CREATE MATERIALIZED VIEW paused.v TO paused.everywhere DEFINER = " + owner
                        + " AS SELECT n FROM paused.queue");
        TestNode node = rig.cluster().node("s1r1");
        String rows = "SELECT arraySort(groupArray(n)) FROM paused.everywhere";
        String letters = "SELECT count() FROM clusterAllReplicas(default, system.dead_letter_queue) WHERE database = 'paused'";
        produce("1", "2");
        node.await(rows, "[1,2]");
        rig.admin("REVOKE FEED VIEW ON paused.queue FROM " + owner);
        produce("3", "4");
        awaitError("paused.v%" + owner + "%FEED VIEW ON paused.queue");
        assertThat(admin(rows)).isEqualTo("[1,2]");
        rig.admin("GRANT FEED VIEW ON paused.queue TO " + owner);
        produce("5");
        node.await(rows, "[1,2,3,4,5]");

        // A view that writes to Kafka, and a restart of all nodes while the consumers wait.
        rig.broker().createTopic("definers-out", 1);
        rig.admin(
                "CREATE TABLE paused.onward (n UInt8) ENGINE = Kafka('" + rig.broker().bootstrap()
                        + "', 'definers-out', 'definers-out', 'CSV') SETTINGS kafka_flush_interval_ms = 50",
                "CREATE MATERIALIZED VIEW paused.sent TO paused.onward DEFINER = " + owner
                        + " AS SELECT n FROM paused.queue",
                "CREATE MATERIALIZED VIEW paused.back TO paused.everywhere DEFINER = " + owner
                        + " AS SELECT n + 10 AS n FROM paused.onward",
                "REVOKE INSERT ON paused.onward FROM " + owner);
        produce("6");
        node = rig.cluster().restart("s1r1");
        rig.cluster().restart("s2r1");
        awaitError(owner + "%INSERT ON paused.onward");
        assertThat(admin(rows)).isEqualTo("[1,2,3,4,5]");
        rig.admin("GRANT INSERT ON paused.onward TO " + owner);
        node.await(rows, "[1,2,3,4,5,6,16]");
        assertThat(admin(letters)).isEqualTo("0");
        rig.admin("DROP TABLE paused.queue SYNC", "DROP TABLE paused.onward SYNC");
    }

    private void awaitError(String pattern) throws Exception {
        rig.cluster()
                .node("s1r1")
                .await("SELECT count() > 0 FROM clusterAllReplicas(default, system.kafka_consumers) WHERE database = 'paused'"
                        + " AND arrayExists(x -> x LIKE '%" + pattern + "%', `exceptions.text`)", "1");
    }

    private void produce(String... messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = rig.broker().producer(Map.of())) {
            for (String message : messages) {
                producer.send(new ProducerRecord<>("definers", message.getBytes(StandardCharsets.UTF_8))).get();
            }
        }
    }

    void theReaderOfAViewReachesOnlyItsRows() throws Exception {
        String owner = rig.newUser("SELECT ON lent.*");
        String reader = rig.newUser("SELECT ON lent.v*", "CREATE TEMPORARY TABLE ON *.*");
        rig.admin("CREATE DATABASE lent", "CREATE TABLE lent.t (n UInt8, who String) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE lent.everywhere AS lent.t ENGINE = Distributed(default, lent, t, n)",
                "INSERT INTO lent.everywhere SELECT number, if(number < 6, '" + reader + "', 'other') FROM numbers(8)",
                "CREATE ROW POLICY p ON lent.t USING n > 1 AND currentUser() = '" + owner + "' TO " + owner,
                "CREATE VIEW lent.v DEFINER = " + owner + " AS SELECT n FROM lent.everywhere WHERE who = currentUser()",
                "CREATE VIEW lent.v_from DEFINER = " + owner
                        + " AS SELECT n FROM lent.everywhere WHERE n >= {least:UInt8} AND n < 4",
                "CREATE VIEW lent.v_steps DEFINER = " + owner + " AS WITH RECURSIVE r AS (SELECT 2 AS k UNION ALL"
                        + " SELECT k + 1 FROM r WHERE k IN (SELECT n FROM lent.everywhere)) SELECT max(k) FROM r",
                "CREATE VIEW lent.v_all SQL SECURITY NONE AS SELECT count() FROM lent.everywhere",
                "CREATE VIEW lent.v_plain AS SELECT n FROM lent.t");
        RightsRig.Caller caller = rig.as(reader);
        String rows = "SELECT arraySort(groupArray(n)) FROM lent.v";
        assertThat(caller.http(rows)).isEqualTo("[2,3,4,5]");
        assertThat(caller.http(rows + " WHERE NOT throwIf(n < 2 OR n > 5)")).isEqualTo("[2,3,4,5]");
        assertThat(caller.http(rows + " SETTINGS additional_table_filters = {'lent.everywhere': 'NOT throwIf(n = 7)'}"))
                .isEqualTo("[2,3,4,5]");
        assertThat(caller.http(rows + "_from(least = 0)")).isEqualTo("[2,3]");
        denied(caller.http(rows + "_from(least = (SELECT max(n) FROM lent.t))"), "SELECT ON lent.t");
        assertThat(caller.http("SELECT * FROM lent.v_steps")).isEqualTo("8");
        assertThat(caller.http("SELECT * FROM lent.v_all")).isEqualTo("8");
        denied(caller.http("SELECT * FROM lent.v_plain"), "SELECT ON lent.t");
        assertThat(caller.http(rows + " SETTINGS read_overflow_mode = 'break'")).contains("Code: 48");
        assertThat(caller.http("EXPLAIN " + rows)).contains("View").doesNotContain("who");
        rig.admin("CREATE MATERIALIZED VIEW lent.r REFRESH EVERY 1 YEAR ENGINE = Memory EMPTY DEFINER = " + owner
                + " AS SELECT n FROM lent.everywhere");
        assertThat(admin("ALTER ROW POLICY p ON lent.t TO " + reader)).contains("Code: 630", "lent.r");
        rig.admin("REVOKE SELECT ON lent.everywhere FROM " + owner);
        denied(caller.http(rows), "SELECT ON lent.everywhere");
    }

    void nobodyBorrowsTheRightsOfAnother() throws Exception {
        rig.admin("CREATE DATABASE mine", "CREATE DATABASE theirs", "CREATE TABLE theirs.t (n UInt8) ENGINE = Memory",
                "INSERT INTO theirs.t VALUES (77)", "CREATE TABLE mine.raw (n UInt8) ENGINE = Null",
                "CREATE TABLE mine.side (n UInt8) ENGINE = Memory",
                "CREATE MATERIALIZED VIEW mine.old ENGINE = Memory AS SELECT n FROM mine.raw WHERE n IN mine.side",
                "CREATE VIEW mine.v DEFINER = default AS SELECT 1");
        String user = rig.newUser("SELECT, INSERT, CREATE, DROP, ALTER, UNDROP TABLE, SHOW ON mine.*",
                "SELECT ON theirs.t");
        rig.admin("CREATE ROW POLICY p ON theirs.t USING n = 0 TO " + user);
        RightsRig.Caller caller = rig.as(user);
        String none = "ALLOW SQL SECURITY NONE";
        denied(caller.http("CREATE VIEW mine.w DEFINER = default AS SELECT 1"), "SET DEFINER ON default");
        denied(caller.http("CREATE VIEW mine.w SQL SECURITY NONE AS SELECT 1"), none);
        denied(rig.cluster()
                .node("s1r1")
                .ask("user=" + user + "&default_normal_view_sql_security=NONE",
                        "CREATE VIEW mine.w AS SELECT 1"),
                none);
        denied(rig.cluster()
                .node("s1r1")
                .ask("user=" + user + "&default_view_definer=default",
                        "CREATE VIEW mine.w SQL SECURITY DEFINER AS SELECT 1"),
                "SET DEFINER ON default");
        denied(caller.http("ALTER TABLE mine.old MODIFY QUERY SELECT n FROM mine.raw WHERE n IN theirs.t"), none);
        run(user, "DETACH TABLE mine.v", "DROP TABLE mine.side SYNC", "CREATE VIEW mine.w AS SELECT n FROM theirs.t");
        denied(caller.http("ATTACH TABLE mine.v"), "SET DEFINER ON default");
        denied(caller.http("CREATE VIEW mine.side AS SELECT n FROM theirs.t"), none);
        denied(caller.http("RENAME TABLE mine.w TO mine.side"), none);

        // Finding the columns of a view runs its scalar subqueries.
        run(user,
                "CREATE VIEW mine.x AS SELECT CAST('', 'FixedString(' || toString((SELECT max(n) + 1 FROM theirs.t)) || ')') AS c");
        assertThat(caller.http("SELECT type FROM system.columns WHERE database = 'mine' AND table = 'x'"))
                .isEqualTo("FixedString(1)");
        assertThat(caller.http("SHOW CREATE mine.x")).contains("FixedString(1)");

        rig.admin("GRANT SET DEFINER ON default TO " + user);
        run(user, "ATTACH TABLE mine.v");
        assertThat(
                admin("CREATE MATERIALIZED VIEW mine.y ENGINE = Null SQL SECURITY INVOKER AS SELECT n FROM mine.raw"))
                .contains("Code: 397");
        assertThat(admin("CREATE VIEW mine.y DEFINER = nobody AS SELECT 1")).contains("Code: 192");
    }

    void nobodyTakesThePlaceOfADroppedTable() throws Exception {
        String table = " UUID '5ca1ab1e-0000-4000-8000-000000000001' (n UInt8) ENGINE = Log";
        rig.admin("CREATE DATABASE kept", "CREATE DATABASE taker", "CREATE TABLE kept.t" + table,
                "INSERT INTO kept.t VALUES (55)", "DROP TABLE kept.t");
        denied(rig.as(rig.newUser("CREATE TABLE ON taker.*")).http("CREATE TABLE taker.t" + table), "DROP TABLE");
        rig.admin("UNDROP TABLE kept.t");
        assertThat(admin("SELECT n FROM kept.t")).isEqualTo("55");
    }

    /** The policy of an unrestricted author reads as the node. */
    void nobodyLeadsTheNodeToAnotherTable() throws Exception {
        rig.admin("CREATE DATABASE lure", "CREATE DATABASE safe",
                "CREATE TABLE safe.t (n UInt8, pay UInt8) ENGINE = Memory", "INSERT INTO safe.t VALUES (1, 77)");
        String user = rig.newUser("SELECT, INSERT, CREATE, DROP, CREATE ROW POLICY, DROP ROW POLICY ON lure.*",
                "SELECT(n) ON safe.t");
        RightsRig.Caller caller = rig.as(user);
        String none = "ALLOW SQL SECURITY NONE";
        run(user, "CREATE TABLE lure.t (n UInt8) ENGINE = Memory", "INSERT INTO lure.t VALUES (76), (77)");
        rig.admin("CREATE ROW POLICY p ON lure.t USING n IN later TO " + user);
        denied(caller.http("CREATE TABLE lure.later (pay UInt8) ENGINE = Merge('safe', '^t$')"), none);
    }

    void dictionariesRefreshesAndPopulateReadAsTheirDefiner() throws Exception {
        rig.admin("CREATE DATABASE loads", "CREATE DATABASE loaded",
                "CREATE TABLE loaded.t (k UInt64, v UInt8) ENGINE = Memory",
                "INSERT INTO loaded.t VALUES (1, 10), (2, 20)");
        String user = rig.newUser("SELECT, INSERT, CREATE, dictGet, SYSTEM VIEWS ON loads.*", "TABLE ENGINE ON Memory");
        RightsRig.Caller caller = rig.as(user);
        String dictionary = "CREATE DICTIONARY loads.d (k UInt64, v UInt8) PRIMARY KEY k LAYOUT(DIRECT()) SOURCE(";
        String query = dictionary + "CLICKHOUSE(QUERY 'SELECT k, v FROM loaded.t'))";
        denied(caller.http(query), "SELECT ON loaded.t");
        denied(caller.http(dictionary.replace("DIRECT())", "FLAT()) LIFETIME(0)") + "FILE(PATH 'a.csv' FORMAT 'CSV'))"),
                "READ ON FILE");
        rig.admin("GRANT SELECT, FEED VIEW ON loaded.t TO " + user,
                "CREATE ROW POLICY p ON loaded.t USING k = 1 TO " + user);
        run(user, query);
        String values = "SELECT dictGet('loads.d', 'v', 1), dictGet('loads.d', 'v', 2)";
        assertThat(admin(values)).isEqualTo("10\t0");
        rig.admin("CREATE MATERIALIZED VIEW loads.filled ENGINE = Memory POPULATE DEFINER = " + user
                + " AS SELECT v FROM loaded.t");
        assertThat(caller.http("SELECT v FROM loads.filled")).isEqualTo("10");
        run(user, "CREATE MATERIALIZED VIEW loads.r REFRESH EVERY 1 YEAR ENGINE = Memory AS SELECT v FROM loaded.t",
                "SYSTEM WAIT VIEW loads.r");
        assertThat(caller.http("SELECT v FROM loads.r")).isEqualTo("10");

        rig.admin("REVOKE SELECT ON loaded.t FROM " + user);
        denied(admin(values), "SELECT ON loaded.t");
        rig.admin("ALTER TABLE loads.d MODIFY DEFINER = default");
        assertThat(admin(values)).isEqualTo("10\t20");
    }

    void aJobReadsNoHiddenRowsBehindADistributedTable() throws Exception {
        rig.admin("CREATE DATABASE rolls", "CREATE DATABASE parts",
                "CREATE TABLE parts.t (k UInt8) ENGINE = MergeTree ORDER BY k",
                "INSERT INTO parts.t VALUES (1), (2)",
                "CREATE TABLE rolls.d AS parts.t ENGINE = Distributed(default, parts, t)");
        String user = rig.newUser("ALL ON rolls.*", "SELECT, FEED VIEW ON parts.t", "TABLE ENGINE ON MergeTree");
        rig.admin("CREATE ROW POLICY p ON parts.t USING k = 1 TO " + user,
                "CREATE ROW POLICY q ON parts.t USING 1 TO ALL EXCEPT " + user,
                "CREATE ROW POLICY p ON rolls.d USING 1 TO ALL");
        String view = "CREATE MATERIALIZED VIEW rolls.%s ENGINE = MergeTree ORDER BY k POPULATE %s AS SELECT k FROM %s";
        run(user, view.formatted("spread", "", "rolls.d"), view.formatted("own", "", "parts.t"));
        assertThat(admin("SELECT k FROM rolls.spread UNION ALL SELECT k FROM rolls.own")).isEqualTo("1\n1");
        assertThat(admin(view.formatted("lent", "DEFINER = " + user, "rolls.d"))).contains("Code: 497");
    }

    void aViewThatOnlyReadsATableDoesNotVetoItsChanges() throws Exception {
        rig.admin("CREATE DATABASE veto", "CREATE TABLE veto.raw (n UInt8) ENGINE = Null",
                "CREATE TABLE veto.side (n UInt8, a UInt8) ENGINE = MergeTree ORDER BY n");
        String user = rig.newUser("SELECT, FEED VIEW ON veto.*");
        rig.admin("CREATE MATERIALIZED VIEW veto.v ENGINE = Null DEFINER = " + user
                + " AS SELECT a FROM veto.raw JOIN veto.side USING n");
        assertThat(admin("ALTER TABLE veto.side DROP COLUMN a")).contains("would break materialized view veto.v");
        rig.admin("REVOKE FEED VIEW ON veto.side FROM " + user, "ALTER TABLE veto.side DROP COLUMN a");
    }

    /** The table {@code t} has the numbers 0 to 7 on both shards, which {@code everywhere} reads. */
    private void spread(String database) throws Exception {
        rig.admin("CREATE DATABASE " + database,
                "CREATE TABLE %s.t (n UInt8) ENGINE = MergeTree ORDER BY n".formatted(database),
                "CREATE TABLE %1$s.everywhere AS %1$s.t ENGINE = Distributed(default, %1$s, t, n)".formatted(database),
                "INSERT INTO %s.everywhere SELECT number FROM numbers(8)".formatted(database));
    }

    void storedWorkIsTheNodesOnOtherShardsToo() throws Exception {
        spread("far");
        String owner = rig.newUser("SELECT ON far.*");
        rig.admin("ALTER USER " + owner + " SETTINGS readonly = 1, max_rows_to_read = 1",
                "CREATE VIEW far.plain AS SELECT n FROM far.t",
                "CREATE TABLE far.views AS far.t ENGINE = Distributed(default, far, plain)",
                "CREATE DICTIONARY far.d (n UInt64) PRIMARY KEY n LAYOUT(COMPLEX_KEY_DIRECT())"
                        + " SOURCE(CLICKHOUSE(QUERY 'SELECT n FROM far.views')) DEFINER = " + owner);
        assertThat(admin("SELECT count() FROM far.d")).isEqualTo("8");
        rig.admin("CREATE ROW POLICY p ON far.t USING 1 TO " + rig.newUser());
        assertThat(admin("SELECT count() FROM far.d")).contains("Code: 497", "none of them names " + owner);
    }

    void aReaderStaysTheClientOnOtherShards() throws Exception {
        spread("asked");
        String owner = rig.newUser("SELECT ON asked.*");
        String reader = rig.newUser("SELECT ON asked.v*");
        rig.admin("ALTER USER " + owner + " SETTINGS readonly = 1, max_rows_to_read = 1",
                "CREATE VIEW asked.plain AS SELECT n, currentUser() AS who FROM asked.t",
                "CREATE TABLE asked.views (n UInt8, who String) ENGINE = Distributed(default, asked, plain)",
                "CREATE VIEW asked.v DEFINER = " + owner + " AS SELECT * FROM asked.views",
                "CREATE VIEW asked.v_none SQL SECURITY NONE AS SELECT * FROM asked.views");
        for (String view : List.of("asked.v", "asked.v_none")) {
            assertThat(rig.as(reader).http("SELECT who, count() FROM " + view + " GROUP BY who"))
                    .isEqualTo(reader + "\t8");
            assertThat(rig.as(reader).http("SELECT sum(n) FROM " + view + " SETTINGS max_rows_to_read_leaf = 1"))
                    .contains("Code: 158");
        }
        assertThat(rig.as("default", "s2r1")
                .http("SELECT user, count() FROM system.query_log WHERE type = 'QueryFinish'"
                        + " AND query LIKE 'SELECT who, count() FROM asked.%' GROUP BY user"))
                .isEqualTo(reader + "\t2");
    }

    void noNameLeadsAShardAstray() throws Exception {
        spread("named");
        String column = "`_on_shard (SELECT 77)`";
        rig.admin("CREATE TABLE named.odd (" + column + " UInt8) ENGINE = MergeTree ORDER BY ()",
                "CREATE TABLE named.odds AS named.odd ENGINE = Distributed(default, named, odd)",
                "INSERT INTO named.odd VALUES (1)",
                "CREATE TABLE named.wide (n UInt16) ENGINE = Distributed(default, named, t)",
                "CREATE DATABASE `own shard of named`",
                "CREATE VIEW `own shard of named`.wide AS SELECT toUInt16(77) AS n");
        assertThat(admin("SELECT (SELECT * FROM named.odds), (SELECT sum(n) FROM named.wide)")).isEqualTo("1\t28");
    }

    void aDetourWritesOnlyGrantedColumns() throws Exception {
        rig.admin("CREATE DATABASE detour", "CREATE TABLE detour.raw (n UInt8) ENGINE = Null",
                "CREATE TABLE detour.t (n UInt8, paid UInt8 DEFAULT 1) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE detour.own_alike AS detour.t ENGINE = Distributed(default, detour, t, n)",
                "CREATE TABLE detour.own_other (n UInt8, paid UInt8 DEFAULT 9) ENGINE = Distributed(default, detour, t, n)");
        String user = rig.newUser("INSERT(n) ON detour.t", "INSERT, CREATE VIEW ON detour.own*",
                "SELECT, FEED VIEW ON detour.raw");
        denied(rig.as(user).http("INSERT INTO detour.own_other (n) VALUES (1)"), "INSERT(paid) ON detour.t");
        String view = "CREATE MATERIALIZED VIEW detour.own_view TO detour.%s AS SELECT n FROM detour.raw";
        denied(rig.as(user).http(view.formatted("own_other")), "INSERT(paid) ON detour.t");
        run(user, view.formatted("own_alike"), "INSERT INTO detour.own_alike (n) VALUES (1)");
    }

    void whatStopsADictionaryOrANestedViewIsTold() throws Exception {
        String owner = rig.newUser("SELECT ON nest.*");
        rig.admin("CREATE DATABASE nest", "CREATE TABLE nest.raw (n UInt64) ENGINE = Null",
                "CREATE TABLE nest.a (n UInt64) ENGINE = Memory", "CREATE TABLE nest.b AS nest.a",
                "CREATE VIEW nest.inside DEFINER = " + owner + " AS SELECT n FROM nest.a",
                "CREATE MATERIALIZED VIEW nest.v ENGINE = Null AS SELECT n FROM nest.raw WHERE n IN nest.inside",
                "CREATE DICTIONARY nest.d (n UInt64) PRIMARY KEY n LAYOUT(DIRECT())"
                        + " SOURCE(CLICKHOUSE(TABLE 'b')) DEFINER = " + owner);
        assertThat(admin("CREATE ROW POLICY p ON nest.a USING 1 TO default")).contains("Code: 630", "nest.v");
        assertThat(admin("CREATE ROW POLICY p ON nest.b USING 1 TO default")).contains("Code: 630", "nest.d");
        assertThat(headersOf("REVOKE SELECT ON nest.* FROM " + owner)).contains("View nest.v", "Dictionary nest.d");
        assertThat(admin(
                "SELECT name FROM system.tables WHERE database = 'nest' AND reason_not_usable != '' ORDER BY name"))
                .isEqualTo("d\ninside");
    }

    void anInserterIsNotToldWhatTheViewOfAnotherHasRead() throws Exception {
        String owner = rig.newUser("SELECT, INSERT, FEED VIEW ON quoted.*");
        String writer = rig.newUser("INSERT ON quoted.raw");
        rig.admin("CREATE DATABASE quoted",
                "CREATE TABLE quoted.raw (n UInt8, CONSTRAINT small CHECK n < 9) ENGINE = Null",
                "CREATE TABLE quoted.side (n UInt8, s String) ENGINE = Memory",
                "INSERT INTO quoted.side VALUES (1, 'hush'), (2, 'hush')",
                "CREATE TABLE quoted.out (s String) ENGINE = MergeTree ORDER BY toUInt8(s)",
                "CREATE MATERIALIZED VIEW quoted.v TO quoted.out DEFINER = " + owner
                        + " AS SELECT if(n = 1, toString(toUInt8(s)), s) AS s FROM quoted.raw JOIN quoted.side USING n");
        // The first fails in the view's query, the second in the key of its target.
        for (String insert : List.of("INSERT INTO quoted.raw VALUES (1)", "INSERT INTO quoted.raw VALUES (2)",
                "INSERT INTO quoted.raw SETTINGS async_insert = 1 VALUES (2)")) {
            assertThat(rig.as(writer).http(insert)).contains("Code: 6").doesNotContain("hush", "quoted.v");
            assertThat(rig.as(owner).http(insert)).contains("Code: 6", "hush");
        }
        assertThat(rig.as(writer).http("INSERT INTO quoted.raw VALUES (9)")).contains("small");
        rig.admin(
                "CREATE MATERIALIZED VIEW quoted.r REFRESH EVERY 1 YEAR SETTINGS refresh_retries = 0 APPEND TO quoted.raw DEFINER = "
                        + writer + " AS SELECT 1 AS n");
        assertThat(admin("SYSTEM WAIT VIEW quoted.r")).contains("A materialized view has failed")
                .doesNotContain("hush");
    }
}
