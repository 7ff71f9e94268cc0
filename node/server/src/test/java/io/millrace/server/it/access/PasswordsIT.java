package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.Credentials;
import io.millrace.client.admin.AdminCli;
import io.millrace.client.sql.SqlClient;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.mock.MockRegistry;
import io.millrace.server.main.NodeProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users of a whole node, which logs all that it can. */
final class PasswordsIT {
    /** In every secret of this test, and nowhere else. */
    private static final String MARK = "hush";
    private static final String ADMIN = "user=default&password=hush-admin";

    @TempDir
    private static Path dir;

    private static EmbeddedZooKeeper zooKeeper;
    /** Never answers: the node's Kafka client goes on trying. */
    private static ServerSocket broker;
    private static NodeProcess node;
    private static String rpcPort;

    /** All that the node and its clients have said. */
    private final StringBuilder said = new StringBuilder();

    @BeforeAll
    static void start() throws Exception {
        broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
        Files.createDirectories(dir.resolve("conf.d"));
        Files.writeString(dir.resolve("conf.d/log.yaml"), "logger: {level: trace}");
        users("hush-reader");
        node = new NodeProcess(dir, 256, """
                zookeeper:
                  identity: "millrace:hush-zookeeper"
                  node: [{host: 127.0.0.1, port: %d}]
                interserver_http_credentials: {user: parts, password: hush-parts, allow_empty: true}
                kafka: {security_protocol: SASL_PLAINTEXT, sasl_mechanism: PLAIN, sasl_username: u, sasl_password: hush-kafka}
                """.formatted(zooKeeper.port()));
        node.awaitLogged("(?s)Nodes without the secret.*allow_empty.*Ready");
        Matcher port = Pattern.compile("admin RPC at 127.0.0.1:(\\d+)").matcher(Files.readString(node.log()));
        assertThat(port.find()).isTrue();
        rpcPort = port.group(1);
    }

    private static void users(String readersPassword) throws IOException {
        Files.writeString(dir.resolve("conf.d/users.yaml"), """
                users:
                  default: {password: hush-admin}
                  reader: {password: %s, profile: looks}
                  viewer: {password: hush-viewer, profile: looks}
                profiles: {looks: {readonly: 1}}
                """.formatted(readersPassword));
    }

    @AfterAll
    static void stop() throws Exception {
        try (ServerSocket _ = broker; EmbeddedZooKeeper _ = zooKeeper; NodeProcess _ = node) {
            // closed in this order's reverse
        }
    }

    private HttpResponse<String> ask(String parameters, String statement) throws Exception {
        HttpResponse<String> response = node.send(parameters, statement);
        said.append(response.headers().map()).append(response.body()).append('\n');
        return response;
    }

    private int admin(String... command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        String[] args = Stream.concat(Stream.of(command), Stream.of("--port", rpcPort)).toArray(String[]::new);
        int status = AdminCli.run(args, stream, stream);
        said.append(out.toString(StandardCharsets.UTF_8));
        return status;
    }

    @Test
    void aRejectedWriteSaysWhereReadonlyIsSet() throws Exception {
        String write = "DROP TABLE IF EXISTS absent";
        assertThat(ask(ADMIN + "&readonly=1", write).body()).contains("Code: 164", "set for this query");
        assertThat(ask("user=viewer&password=hush-viewer&readonly=0", write).body()).contains("Code: 164",
                "set in the user's profile");
    }

    @Test
    void aReloadChangesAUsersPasswordAtEveryDoor() throws Exception {
        assertThat(ask("user=reader&password=hush-reader", "SELECT 1").body()).isEqualTo("1\n");
        assertThat(admin("tables", "--user", "reader", "--password", "hush-reader")).isZero();
        assertThat(admin("tables", "--database", "nowhere", "--user", "reader", "--password", "hush-reader"))
                .isEqualTo(1);
        assertThat(said).contains("Database nowhere does not exist");
        assertThat(admin("pause", "default.t", "--user", "reader", "--password", "hush-reader")).isEqualTo(1);
        assertThat(said).contains("readonly");

        users("hush-new");
        assertThat(ask(ADMIN, "SYSTEM RELOAD CONFIG").statusCode()).isEqualTo(200);

        assertThat(ask("user=reader&password=hush-reader", "SELECT 1").statusCode()).isEqualTo(403);
        assertThat(ask("user=reader&password=hush-new", "SELECT 1").body()).isEqualTo("1\n");
        assertThat(admin("tables", "--user", "reader", "--password", "hush-reader")).isEqualTo(1);
        assertThat(admin("tables", "--user", "reader", "--password", "hush-new")).isZero();
        assertThat(admin("tables")).as("without a password").isEqualTo(1);
    }

    @Test
    void theSqlClientSendsAnyNameAndPassword() throws Exception {
        for (Credentials login : List.of(new Credentials("jörg", "пароль + %41"), new Credentials("spaced", " x "))) {
            assertThat(ask(ADMIN, "CREATE USER `%s` IDENTIFIED WITH plaintext_password BY '%s'".formatted(login.user(),
                    login.password())).body()).isEmpty();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
            String[] args = {"--port", Integer.toString(node.port()), "--user", login.user(), "--password",
                login.password(), "SELECT currentUser()"};
            var _ = SqlClient.run(args, InputStream.nullInputStream(), stream, stream);
            assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(login.user() + "\n");
        }
    }

    @Test
    void aReadOnlyUserCannotMakeTheNodeCallAUrl() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            String settings = " SETTINGS readonly = 0, output_format_avro_confluent_subject = 's', format_avro_schema_registry_url = '"
                    + registry.url() + "'";
            String query = "SELECT 1 AS a" + settings + " FORMAT AvroConfluent";
            assertThat(ask("user=viewer&password=hush-viewer", query).body()).contains("READONLY");
            assertThat(registry.requests()).isEmpty();
            assertThat(ask(ADMIN, query).body()).isEqualTo("\0\0\0\0\1\2");
            assertThat(ask(ADMIN,
                    "SELECT value, getSetting('format_avro_schema_registry_url') FROM system.settings WHERE name LIKE '%registry_url'"
                            + settings)
                    .body())
                    .contains("key:[HIDDEN]@")
                    .doesNotContain(MockRegistry.PASSWORD);
        }
    }

    @Test
    void nobodyReadsASecretInWhatANodeSays() throws Exception {
        String kafka = "ENGINE = Kafka SETTINGS kafka_broker_list = '127.0.0.1:" + broker.getLocalPort()
                + "', kafka_topic_list = 't', kafka_group_name = 'g', kafka_format = 'JSONEachRow'"
                + ", kafka_security_protocol = 'sasl_plaintext', kafka_sasl_mechanism = 'PLAIN'"
                + ", format_avro_schema_registry_url = 'http://u:hush-registry@localhost'"
                + ", kafka_sasl_username = 'u', kafka_sasl_password = 'hush-table'";
        assertThat(ask(ADMIN, "CREATE TABLE q (a UInt8) " + kafka).body()).isEmpty();
        assertThat(ask(ADMIN, "CREATE TABLE t (a UInt8) ENGINE = Memory").body()).isEmpty();
        assertThat(ask(ADMIN,
                "CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM q SETTINGS format_avro_schema_registry_url = 'http://u:hush-view@localhost'")
                .body()).isEmpty();
        assertThat(ask(ADMIN, "SHOW CREATE TABLE q").body()).contains("kafka_sasl_password = \\'[HIDDEN]\\'");
        assertThat(ask(ADMIN, "ALTER TABLE q MODIFY SETTING kafka_sasl_password = 'hush-alter'").body()).isEmpty();
        String peek = "kafkaTopics('127.0.0.1:" + broker.getLocalPort()
                + "', kafka_security_protocol = 'sasl_plaintext',"
                + " kafka_sasl_mechanism = 'PLAIN', kafka_sasl_username = 'u', `kafka_sasl_password` = 'hush-peek')";
        for (String refused : List.of("SELECT odd FROM " + peek, "SELECT odd((SELECT 1 FROM " + peek + " LIMIT 0))",
                "INSERT INTO t SELECT partitions FROM " + peek + " SETTINGS max_execution_time = 0.1",
                "CREATE TABLE r ENGINE = Memory AS SELECT odd FROM " + peek, "CREATE VIEW r AS SELECT * FROM " + peek,
                "SELECT * FROM " + peek.replace("Topics", "Topic"), "SELECT " + peek,
                "SELECT * FROM " + peek.replace("'hush-peek'", "concat('hush-', 'joined'), odd = 1"),
                "SELECT * FROM " + peek.replace("`kafka_sasl_password`", "kafka_password"),
                "CREATE TABLE q (a UInt8) " + kafka, "CREATE TABLE r (a Odd) " + kafka,
                "CREATE TABLE r (a UInt8) " + kafka + ", kafka_odd = 1", "CREATE TABLE r (a UInt8) " + kafka + " odd",
                "CREATE TABLE r (a UInt8) " + kafka.replace("'hush-table'", "'hush-table"),
                "CREATE TABLE r (a UInt8) " + kafka.replace("Kafka", "MergeTree"),
                "CREATE TABLE r (a UInt8) " + kafka.replace("hush-table", "hush-{odd}"),
                "CREATE TABLE r (a UInt8) " + kafka.replace("hush-registry", "hush-{odd}"),
                "SET kafka_sasl_password = 'hush-set'")) {
            assertThat(ask(ADMIN, refused).statusCode()).as(refused).isNotEqualTo(200);
        }
        String basic = new Credentials("default", "hush-basic").toBasic();
        said.append(node.send("", HttpRequest.newBuilder()
                .header("Authorization", basic)
                .POST(BodyPublishers.ofString("SELECT 1"))).body());
        for (String parameters : List.of("password=hush-wrong", ADMIN + "&kafka_sasl_password=hush-parameter",
                ADMIN + "&pasword=hush-misspelt")) {
            assertThat(ask(parameters, "SELECT 1").statusCode()).as(parameters).isNotEqualTo(200);
        }
        for (String table : ask(ADMIN, "SELECT name FROM system.tables WHERE database = 'system'").body().split("\n")) {
            String where = table.equals("zookeeper") ? " WHERE path = '/'" : "";
            assertThat(ask(ADMIN, "SELECT * FROM system." + table + where + " LIMIT 2000").statusCode()).as(table)
                    .isEqualTo(200);
        }
        for (String command : List.of("members", "tables", "consumers")) {
            assertThat(admin(command, "--json", "--password", "hush-admin")).as(command).isZero();
        }
        assertThat(admin("members", "--user", "reader", "--password", "hush-wrong")).isEqualTo(1);

        try (HttpClient client = HttpClient.newHttpClient()) {
            URI metrics = URI.create("http://127.0.0.1:" + node.port() + "/metrics");
            said.append(client.send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString()).body());
        }

        assertThat(said).contains("kafka_sasl_password", "millrace_wrong_passwords_total ");
        assertSilent(said.toString());
        assertSilent(Files.readString(dir.resolve("output")));
        String log = Files.readString(node.log());
        assertThat(log).contains("<DEBUG>", "Consuming default.q");
        assertSilent(log);
        assertThat(log).doesNotContain(basic.substring("Basic ".length()));
    }

    private static void assertSilent(String text) {
        assertThat(text.lines().filter(line -> line.contains(MARK))).isEmpty();
    }
}
