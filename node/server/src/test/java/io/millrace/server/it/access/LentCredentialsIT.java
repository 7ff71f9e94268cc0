package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a user made by SQL can have the node's Kafka password sent. Nothing listens at these addresses. */
final class LentCredentialsIT {
    private static final String LISTED = "127.0.0.1:1";
    private static final String FOREIGN = "127.0.0.1:2";
    private static final String REST = "kafka_topic_list = 't', kafka_group_name = '{table}', kafka_format = 'CSV'";
    private static final String OWN_LOGIN = " SETTINGS kafka_sasl_username = 'olga', kafka_sasl_password = 'hers'";

    @TempDir
    private static Path dir;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.alone(dir.resolve("data"), """
                kafka: {security_protocol: sasl_plaintext, sasl_mechanism: PLAIN, sasl_username: node, sasl_password: hush}
                remote_url_allow_hosts: {host: '127.0.0.1:1'}
                named_collections: {chosen: {kafka_broker_list: '127.0.0.1:3'}}
                test: {failpoints: true}
                """);
        node.run("CREATE USER olga IDENTIFIED WITH no_password", "GRANT ALL ON *.* TO olga");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String create(String table, String brokers) {
        return "CREATE TABLE " + table + " (a UInt8) ENGINE = Kafka('" + brokers + "', 't', '{table}', 'CSV')";
    }

    private static String createOf(String table, String collection) {
        return "CREATE TABLE " + table + " (a UInt8) ENGINE = Kafka(" + collection + ", " + REST + ")";
    }

    private static void allowed(String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(node.ask("user=olga", statement)).as(statement).isEmpty();
        }
    }

    private static void denied(String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(node.ask("user=olga", statement)).as(statement).contains("Code: 497", "remote_url_allow_hosts");
        }
    }

    @Test
    void thePasswordGoesOnlyToListedBrokers() throws Exception {
        allowed(create("listed", "SASL_PLAINTEXT://" + LISTED + ", " + LISTED));
        denied(create("foreign", FOREIGN), create("foreign", LISTED + "," + FOREIGN),
                create("foreign", FOREIGN) + " SETTINGS kafka_sasl_username = 'olga'");
        allowed(create("own", FOREIGN) + OWN_LOGIN);
        denied("ALTER TABLE own RESET SETTING kafka_sasl_password");
        allowed(create("plain", FOREIGN) + " SETTINGS kafka_security_protocol = 'plaintext'");
        denied("ALTER TABLE plain RESET SETTING kafka_security_protocol");
        denied(create("`1`", "127.0.0.1:{table}"));
        node.run(create("`1`", "127.0.0.1:{table}"));
        denied("RENAME TABLE `1` TO `2`");
    }

    @Test
    void aLookIntoTopicsGetsThePasswordOnlyWhereATableWould() throws Exception {
        denied("SELECT * FROM kafkaTopics('" + FOREIGN + "')", "SELECT * FROM proposePipeline('" + FOREIGN + "', 't')",
                "CREATE TABLE inferred ENGINE = Kafka('" + FOREIGN + "', 't', 'g', 'CSV')");
        assertThat(node.ask("user=olga", "SELECT * FROM kafkaTopics('" + LISTED + "')")).contains("Code: 210");
        node.run("CREATE USER piet IDENTIFIED WITH no_password", "GRANT KAFKA ON *.* TO piet");
        assertThat(node.ask("user=piet", "SELECT * FROM kafkaTopics(chosen)")).contains("NAMED COLLECTION ON chosen");
        node.run("GRANT NAMED COLLECTION ON chosen TO piet");
        assertThat(node.ask("user=piet", "SELECT * FROM kafkaTopics(chosen)")).contains("Code: 210")
                .doesNotContain("127.0.0.1:3");
        assertThat(node.ask("user=piet",
                "SELECT * FROM kafkaSample(chosen, 't', format_avro_schema_registry_url = 'http://127.0.0.1:4')"))
                .contains("READ ON URL");
    }

    @Test
    void aTableOfAnUnrestrictedUserKeepsItsBrokers() throws Exception {
        node.run(create("kept", FOREIGN));
        allowed("ALTER TABLE kept MODIFY SETTING kafka_max_block_size = 9", "RENAME TABLE kept TO moved",
                "DROP TABLE moved", "UNDROP TABLE moved");
        denied("CREATE TABLE copied AS moved");
    }

    @Test
    void onlyACollectionOfTheConfigurationChoosesBrokers() throws Exception {
        allowed(createOf("of_chosen", "chosen"));
        denied(createOf("foreign", "chosen, kafka_broker_list = '" + FOREIGN + "'"),
                "ALTER TABLE of_chosen MODIFY SETTING kafka_broker_list = '" + FOREIGN + "'");
        allowed("CREATE NAMED COLLECTION hers AS kafka_broker_list = '" + FOREIGN + "'");
        denied(createOf("of_hers", "hers"));
        allowed("ALTER NAMED COLLECTION hers SET kafka.security_protocol = 'sasl_plaintext',"
                + " kafka.sasl_mechanism = 'PLAIN', kafka.sasl_username = 'olga'", createOf("of_hers", "hers"));
        String toSectionOfNode = "ALTER NAMED COLLECTION hers DELETE kafka.security_protocol, kafka.sasl_mechanism,"
                + " kafka.sasl_username";
        denied(toSectionOfNode);
        allowed("DROP TABLE of_hers", toSectionOfNode.replace(", kafka.sasl_mechanism, kafka.sasl_username", ""));
        denied("ALTER NAMED COLLECTION hers DELETE kafka.sasl_mechanism, kafka.sasl_username");
    }

    @Test
    void aCollectionMovesAnIcebergTableOnlyForWhoCouldCreateItThere() throws Exception {
        node.run("CREATE NAMED COLLECTION pond AS path = 'pond'",
                "CREATE TABLE pond (n Int32) ENGINE = IcebergLocal(pond)",
                "CREATE USER ida IDENTIFIED WITH no_password",
                "GRANT NAMED COLLECTION ADMIN ON pond TO ida");
        String move = "ALTER NAMED COLLECTION pond SET path = 'others'";
        assertThat(node.ask("user=ida", move)).contains("Code: 497", "READ ON FILE");
        assertThat(node.ask("user=ida", "ALTER NAMED COLLECTION pond SET format = 'Parquet'")).isEmpty();

        node.run("DROP TABLE pond", "DROP NAMED COLLECTION pond"); // UNDROP can bring the table back
        String create = "CREATE NAMED COLLECTION pond AS path = 'pond'";
        assertThat(node.ask("user=ida", create)).contains("Code: 497", "READ ON FILE");
        node.run("GRANT READ, WRITE ON FILE TO ida");
        assertThat(node.ask("user=ida", create) + node.ask("user=ida", move)).isEmpty();
    }

    @Test
    void aCollectionsOwnPasswordGoesElsewhereOnlyForWhoMaySeeIt() throws Exception {
        node.run("CREATE NAMED COLLECTION locked AS kafka_broker_list = '127.0.0.1:4', kafka_sasl_username = 'u',"
                + " kafka_sasl_password = 'p'", "CREATE USER otto IDENTIFIED WITH no_password",
                "GRANT ALL ON default.* TO otto", "GRANT KAFKA ON *.* TO otto",
                "GRANT NAMED COLLECTION ON locked TO otto");
        assertThat(node.ask("user=otto", createOf("of_locked", "locked"))).isEmpty();
        String elsewhere = "kafka_broker_list = '" + FOREIGN + "'";
        for (String statement : List.of(createOf("leak", "locked, " + elsewhere),
                createOf("leak", "locked") + " SETTINGS " + elsewhere,
                "CREATE TABLE leak AS of_locked SETTINGS " + elsewhere,
                "ALTER TABLE of_locked MODIFY SETTING " + elsewhere)) {
            RightsRig.denied(node.ask("user=otto", statement), "SHOW NAMED COLLECTIONS SECRETS ON locked");
        }
    }

    @Test
    void statementsAtTheSameMomentAreNoWayAround() throws Exception {
        allowed("CREATE NAMED COLLECTION raced AS kafka_broker_list = '" + FOREIGN
                + "', kafka.security_protocol = 'plaintext'", "CREATE TABLE there (a UInt8) ENGINE = Null");

        assertThat(overtaken(createOf("early", "raced"), "CREATE TABLE unrelated (a UInt8) ENGINE = Null")).isEmpty();
        allowed("DROP TABLE early SYNC");
        assertThat(overtaken(createOf("late", "raced"), "ALTER NAMED COLLECTION raced DELETE kafka.security_protocol"))
                .contains("Code: 497", "remote_url_allow_hosts");
        assertThat(overtaken(create("IF NOT EXISTS there", FOREIGN), "DROP TABLE there"))
                .contains("Code: 497", "remote_url_allow_hosts");
    }

    /** The answer to a statement that is checked before another, and logged after it. */
    private static String overtaken(String statement, String other) throws Exception {
        FutureTask<String> answer = new FutureTask<>(() -> node.ask("user=olga", statement));
        failpoint("arm", DdlFailpoints.BEFORE_APPEND + "=pause:60000");
        String before = failpoint("list");
        Thread.ofVirtual().start(answer);
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
        while (failpoint("list").equals(before)) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))).as("it pauses").isTrue();
        }
        allowed(other);
        failpoint("disarm", DdlFailpoints.BEFORE_APPEND);
        return answer.get();
    }

    /** Returns what it prints about the failpoint before an append. */
    private static String failpoint(String... arguments) {
        AdminRun run = AdminRun.of(node,
                Stream.concat(Stream.of("failpoint"), Stream.of(arguments)).toArray(String[]::new));
        run.expect(0);
        return run.text().lines().filter(line -> line.contains(DdlFailpoints.BEFORE_APPEND)).toList().toString();
    }

    @Test
    void aBackupIsNoWayAround() throws Exception {
        node.run(create("saved", FOREIGN));
        assertThat(node.ask("BACKUP TABLE saved TO File('saved') SETTINGS structure_only = 1")).contains("CREATED");
        node.run("DROP TABLE saved SYNC");
        denied("RESTORE TABLE saved FROM File('saved') SETTINGS restore_kafka_offsets = 0");
    }
}
