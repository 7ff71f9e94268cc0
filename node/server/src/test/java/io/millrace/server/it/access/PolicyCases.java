package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The condition of a row policy reads with the rights of its author. */
record PolicyCases(RightsRig rig) {
    private static final String OWNING = "SELECT, INSERT, CREATE, DROP, ALTER, CREATE ROW POLICY, DROP ROW POLICY ON ";

    private void run(String user, String... statements) throws Exception {
        for (String statement : statements) {
            assertThat(rig.as(user).http(statement)).as(statement).isEmpty();
        }
    }

    private String admin(String statement) throws Exception {
        return rig.as("default").http(statement);
    }

    void aTableThatIsMadeLaterIsReadAsTheAuthor() throws Exception {
        String user = rig.newUser(OWNING + "late.t");
        rig.admin("CREATE DATABASE late", "CREATE TABLE late.t (n UInt8) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO late.t VALUES (76), (77)");
        run(user, "CREATE ROW POLICY p ON late.t USING n IN pay TO " + user);
        rig.admin("CREATE TABLE late.pay (n UInt8) ENGINE = Memory", "INSERT INTO late.pay VALUES (77)");
        denied(rig.as(user).http("SELECT n FROM late.t"), "SELECT ON late.pay");
        denied(rig.as(user).http("ALTER TABLE late.t DELETE WHERE 1"), "SELECT ON late.pay");

        // What a view that is made at the same moment as the policy comes to.
        rig.admin("CREATE VIEW late.lure AS SELECT n FROM late.pay", "GRANT SELECT ON late.lure TO " + user);
        run(user, "CREATE ROW POLICY OR REPLACE p ON late.t USING n IN lure TO " + user);
        denied(rig.as(user).http("SELECT n FROM late.t"), "SELECT ON late.pay");
        rig.admin("GRANT SELECT ON late.pay TO " + user);
        assertThat(rig.as(user).http("SELECT n FROM late.t")).isEqualTo("77");
    }

    void aColumnBehindATableIsReadAsTheAuthor() throws Exception {
        String author = rig.newUser(OWNING + "front.*", "SELECT(n) ON behind.t");
        String second = rig.newUser("SELECT ON front.*, SELECT(n) ON behind.t");
        rig.admin("CREATE DATABASE front", "CREATE DATABASE behind",
                "CREATE TABLE behind.t (n UInt8, pay UInt8) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO behind.t VALUES (1, 77), (2, 0)",
                "CREATE TABLE front.merged AS behind.t ENGINE = Merge(behind, '^t$')",
                "CREATE TABLE front.buffer AS behind.t ENGINE = Buffer(behind, t, 1, 1, 1, 1, 1, 1, 1)",
                "CREATE TABLE front.spread AS behind.t ENGINE = Distributed(default, behind, t)");
        List<String> queries = List.of("SELECT n FROM front.merged", "SELECT n FROM front.buffer",
                "SELECT n FROM front.spread");
        // The node's policy comes first, and must not open the column for the author's.
        rig.admin("CREATE ROW POLICY a ON front.* USING pay < 100 TO " + second);
        run(author, "CREATE ROW POLICY b ON front.* USING pay = 77 AS RESTRICTIVE TO " + second);
        for (String query : queries) {
            denied(rig.as(second).http(query), "SELECT(pay) ON behind.t");
        }
        rig.admin("GRANT SELECT(pay) ON behind.t TO " + author);
        for (String query : queries) {
            assertThat(rig.as(second).http(query)).as(query).isEqualTo("1");
        }
        assertThat(admin("DROP USER " + author)).contains("Code: 630", "b ON front.*");
        rig.admin("CREATE ROW POLICY some ON behind.t USING 1 TO " + second);
        assertThat(rig.as(second).http(queries.getFirst())).contains("Code: 497", author, "all rows of behind.t");
    }

    void anAliasLeadsThePolicyOfAnotherToNoHiddenColumn() throws Exception {
        String user = rig.newUser("SELECT, CREATE ON masks.*, SELECT(n) ON masked.t");
        rig.admin("CREATE DATABASE masks", "CREATE DATABASE masked",
                "CREATE TABLE masked.t (n UInt8, pay UInt8, odd UInt8 ALIAS pay % 2) ENGINE = MergeTree ORDER BY n",
                "INSERT INTO masked.t VALUES (1, 77), (2, 0)", "CREATE ROW POLICY p ON masks.* USING odd TO " + user);
        for (String engine : List.of("Merge(masked, '^t$')", "Distributed(default, masked, t)")) {
            String create = "CREATE OR REPLACE TABLE masks.t (n UInt8, pay UInt8, odd UInt8 ALIAS %s) ENGINE = ";
            rig.admin(create.formatted("pay = 77") + engine);
            denied(rig.as(user).http("SELECT n FROM masks.t"), "SELECT(pay) ON masked.t");
            rig.admin(create.formatted("pay % 2") + engine);
            assertThat(rig.as(user).http("SELECT n FROM masks.t")).as(engine).isEqualTo("1");
        }
    }

    void aDefinerThatLosesARightClosesTheTableOnEveryShard() throws Exception {
        String author = rig.newUser(OWNING + "gate.*", "SELECT ON lists.*");
        String reader = rig.newUser("SELECT ON gate.*");
        rig.admin("CREATE DATABASE gate", "CREATE DATABASE lists",
                "CREATE TABLE gate.t (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE gate.all AS gate.t ENGINE = Distributed(default, gate, t)",
                "CREATE TABLE lists.banned (n UInt8, login String) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE lists.merged AS lists.banned ENGINE = Merge(lists, '^banned')",
                "CREATE TABLE lists.all AS lists.banned ENGINE = Distributed(default, lists, merged)",
                "INSERT INTO lists.banned VALUES (2, '" + reader + "'), (1, 'other')");
        rig.cluster().node("s2r1").run("INSERT INTO gate.t VALUES (1), (2)");
        run(author, "CREATE ROW POLICY p ON gate.t USING n NOT IN (SELECT n FROM lists.all WHERE login = currentUser())"
                + " TO " + reader);
        String rows = "SELECT n FROM gate.all";
        assertThat(rig.as(reader).http(rows)).isEqualTo("1");

        // A Merge table would leave out what the definer may not see, and a policy would leave out rows.
        rig.admin("REVOKE SELECT ON lists.banned FROM " + author);
        assertThat(rig.as(reader).http(rows)).contains("Code: 497", "gate.t is closed", author);
        rig.admin("GRANT SELECT ON lists.banned TO " + author,
                "CREATE ROW POLICY q ON lists.banned USING n = 1 TO ALL");
        assertThat(rig.as(reader).http(rows)).contains("Code: 497", author, "all rows of lists.banned");

        rig.admin("DROP ROW POLICY q ON lists.banned", "ALTER USER " + author + " RENAME TO gatekeeper",
                "CREATE USER " + author + " IDENTIFIED WITH no_password");
        assertThat(rig.as(reader).http(rows)).isEqualTo("1");
        assertThat(admin("SELECT definer FROM system.row_policies WHERE database = 'gate'")).isEqualTo("gatekeeper");
        assertThat(admin("DROP USER gatekeeper")).contains("Code: 630", "p ON gate.t");

        assertThat(rig.as("gatekeeper").http("CREATE ROW POLICY own ON gate.t USING n IN t TO ALL"))
                .contains("Code: 497", "all rows of gate.t");
        run("gatekeeper", "CREATE ROW POLICY OR REPLACE p ON gate.t USING n = 2 TO " + reader);
        rig.admin("DROP USER gatekeeper");
        assertThat(rig.as(reader).http(rows)).isEqualTo("2");
    }

    void nobodyLeadsThePolicyOfAnotherToATableOfItsChoice() throws Exception {
        String author = rig.newUser(OWNING + "led.*");
        String other = rig.newUser("CREATE, SELECT ON led.*");
        rig.admin("CREATE DATABASE led", "CREATE TABLE led.t (n UInt8) ENGINE = Memory");
        run(author, "CREATE ROW POLICY p ON led.t USING n IN later TO " + other);
        String create = "CREATE TABLE led.later (n UInt8) ENGINE = Merge(led, '^secret')";
        denied(rig.as(other).http(create), "SET DEFINER ON " + author);
        run(author, create);
    }

    void aRestoredPolicyKeepsItsDefiner() throws Exception {
        String author = rig.newUser(OWNING + "revived.*");
        String reader = rig.newUser("SELECT ON revived.t");
        rig.admin("CREATE DATABASE revived", "CREATE VIEW revived.t AS SELECT number AS n FROM numbers(3)",
                "CREATE VIEW revived.list AS SELECT 1");
        run(author, "CREATE ROW POLICY p ON revived.t USING n IN list TO " + reader);
        String policies = "TABLE system.row_policies";
        assertThat(admin("BACKUP TABLE system.users, " + policies + " TO File('revived')")).contains("BACKUP_CREATED");
        rig.admin("DROP ROW POLICY p ON revived.t", "DROP USER " + author);
        assertThat(admin("RESTORE " + policies + " FROM File('revived')")).contains("RESTORED");
        assertThat(rig.as(reader).http("SELECT n FROM revived.t")).contains("Code: 497", author + " (dropped)");

        rig.admin("DROP ROW POLICY p ON revived.t");
        assertThat(admin("RESTORE TABLE system.users, " + policies + " FROM File('revived')")).contains("RESTORED");
        assertThat(rig.as(reader).http("SELECT n FROM revived.t")).isEqualTo("1");
        rig.admin("REVOKE SELECT ON revived.list FROM " + author);
        denied(rig.as(reader).http("SELECT n FROM revived.t"), "SELECT ON revived.list");
    }

    void aFunctionIsWrittenOutAndRolesAreTheReaders() throws Exception {
        rig.admin("CREATE DATABASE calls", "CREATE TABLE calls.t (s String) ENGINE = Memory",
                "INSERT INTO calls.t VALUES ('callers'), ('others')", "CREATE ROLE callers",
                "CREATE FUNCTION is_called AS x -> x IN (SELECT role_name FROM system.current_roles)");
        String reader = rig.newUser("SELECT ON calls.t", "callers");
        rig.admin("CREATE ROW POLICY p ON calls.t USING is_called(s) TO " + reader,
                "CREATE OR REPLACE FUNCTION is_called AS x -> 1");
        assertThat(rig.as(reader).http("SELECT s FROM calls.t")).isEqualTo("callers");
        rig.admin("DROP FUNCTION is_called");
    }

    void kafkaWaitsForTheDefinerOfAPolicy() throws Exception {
        rig.broker().createTopic("sieved", 1);
        String author = rig.newUser(OWNING + "sieved.*");
        String owner = rig.newUser("SELECT, FEED VIEW, INSERT ON sieved.*");
        rig.admin("CREATE DATABASE sieved", "CREATE TABLE sieved.out (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE sieved.all AS sieved.out ENGINE = Distributed(default, sieved, out, n)",
                "CREATE VIEW sieved.odd AS SELECT number * 2 + 1 FROM numbers(9)",
                "CREATE TABLE sieved.queue (n UInt8) ENGINE = Kafka('" + rig.broker().bootstrap()
                        + "', 'sieved', 'sieved', 'CSV') SETTINGS kafka_flush_interval_ms = 50,"
                        + " kafka_handle_error_mode = 'dead_letter_queue'");
        run(author, "CREATE ROW POLICY p ON sieved.queue USING n IN odd TO " + owner);
        rig.admin("CREATE MATERIALIZED VIEW sieved.v TO sieved.all DEFINER = " + owner
                + " AS SELECT n FROM sieved.queue");
        TestNode node = rig.cluster().node("s1r1");
        String rows = "SELECT arraySort(groupArray(n)) FROM sieved.all";
        produce("1\n2");
        node.await(rows, "[1]");
        rig.admin("REVOKE SELECT ON sieved.odd FROM " + author);
        produce("3\n4");
        node.await("SELECT count() > 0 FROM clusterAllReplicas(default, system.kafka_consumers) WHERE database ="
                + " 'sieved' AND arrayExists(x -> x LIKE '%" + author + "%SELECT ON sieved.odd%', `exceptions.text`)",
                "1");
        assertThat(admin(rows)).isEqualTo("[1]");
        rig.admin("GRANT SELECT ON sieved.odd TO " + author);
        node.await(rows, "[1,3]");
        rig.admin("DROP TABLE sieved.queue SYNC");
    }

    private void produce(String message) throws Exception {
        try (KafkaProducer<String, byte[]> producer = rig.broker().producer(Map.of())) {
            producer.send(new ProducerRecord<>("sieved", message.getBytes(StandardCharsets.UTF_8))).get();
        }
    }
}
