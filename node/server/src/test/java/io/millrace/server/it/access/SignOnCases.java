package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.clickhouse.client.api.Client;
import com.clickhouse.client.api.query.QuerySettings;
import com.clickhouse.jdbc.Driver;
import com.nimbusds.jwt.PlainJWT;
import com.sun.net.httpserver.HttpServer;
import io.millrace.client.sql.SqlClient;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.login.token.MockIssuer;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.NativeClientsIT;
import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Tokens of an issuer on loopback, and the audit trail. */
public final class SignOnCases implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0);
    private final MockIssuer issuer = new MockIssuer("http://127.0.0.1:" + server.getAddress().getPort());

    public SignOnCases() throws IOException {
        issuer.serveAt(server);
        server.start();
    }

    /** For the nodes' configuration. */
    public String keys() {
        return "oidc: {issuer: '" + issuer.address() + "', audience: " + MockIssuer.AUDIENCE
                + ", groups: [{name: /data, roles: [sso_reader]}]}\n";
    }

    private static String ask(RightsRig rig, String token, String statement) throws IOException, InterruptedException {
        TestNode node = rig.cluster().node("s1r1");
        return node.client()
                .send(node.request("")
                        .header("Authorization", "Bearer " + token)
                        .POST(HttpRequest.BodyPublishers.ofString(statement))
                        .build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .strip();
    }

    void tokens(RightsRig rig) throws Exception {
        rig.admin("CREATE DATABASE sso", "CREATE TABLE sso.t (who String) ENGINE = MergeTree ORDER BY who",
                "CREATE TABLE sso.whole AS sso.t ENGINE = Distributed(default, sso, t)", "CREATE ROLE sso_reader",
                "GRANT SELECT ON sso.* TO sso_reader",
                "CREATE ROW POLICY own ON sso.t USING who = currentUser() TO sso_reader",
                "CREATE USER sso_password IDENTIFIED WITH no_password", "CREATE USER sso_stored IDENTIFIED WITH jwt");
        rig.cluster().node("s2r1").run("INSERT INTO sso.t VALUES ('ann'), ('sso_stored')");
        Instant later = Instant.now().plus(Duration.ofHours(1));
        String query = "SELECT who FROM sso.whole";
        String ann = issuer.sign(issuer.claims("ann", later, "/data"));
        assertThat(ask(rig, ann, query)).isEqualTo("ann");
        assertThat(ask(rig, issuer.sign(issuer.claims("sso_stored", later, "/data")), query)).isEqualTo("sso_stored");
        RightsRig.denied(ask(rig, issuer.sign(issuer.claims("ann", later, "sso_reader")), query), "SELECT");

        TestNode node = rig.cluster().node("s1r1");
        AdminRun.of(node, "tables", "--jwt", ann).expect(0, "sso");
        assertThat(AdminRun.of(node, "tables", "--jwt", "a.b.c").text()).contains("Code: 516");
        try (WireClient open = new WireClient(new Socket(InetAddress.getLoopbackAddress(), node.tcpPort()))) {
            assertThat(open.hello("", " JWT AUTHENTICATION ", ann)).startsWith("hello");
            assertThat(open.run(query).toString()).contains("ann");
            rotate(rig, later, query);
            assertThat(open.run(query)).containsExactly("error 516");
        }
        // Last and side by side, because each refusal makes the next one wait longer.
        List<String> refused = List.of(ann, issuer.sign(issuer.claims("ann", Instant.now().minusSeconds(1), "/data")),
                new MockIssuer(issuer.address()).sign(issuer.claims("ann", later, "/data")),
                issuer.sign(issuer.claims("ann", later, "/data").issuer("https://other.example")),
                new PlainJWT(issuer.claims("ann", later, "/data").build()).serialize(),
                issuer.sign(issuer.claims("default", later)), issuer.sign(issuer.claims("sso_password", later)));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<?> check : refused.stream()
                    .map(token -> threads.submit(
                            () -> assertThat(ask(rig, token, query)).startsWith("Code: 516").doesNotContain(token)))
                    .toList()) {
                check.get();
            }
        }
    }

    /** @param file for a token */
    public void clients(TestNode node, Path file) throws Exception {
        node.run("CREATE ROLE sso_reader, `sso other`", "CREATE USER sso_app IDENTIFIED WITH jwt",
                "GRANT `sso other` TO sso_app");
        Instant later = Instant.now().plus(Duration.ofHours(1));
        // As long as one of Entra ID with the most groups that it lists.
        String ann = issuer.sign(issuer.claims("ann", later, "/data").claim("more", "x".repeat(10_000)));
        String app = issuer.sign(issuer.claims("sso_app", later, "/data"));
        String expired = issuer.sign(issuer.claims("ann", Instant.EPOCH));
        String who = "SELECT currentUser() || ': ' || arrayStringConcat(arraySort(currentRoles()), ', ') AS who";

        Files.writeString(file, ann + "\n");
        assertThat(sql(node, who, "--jwt", app)).isEqualTo("sso_app: sso other, sso_reader");
        assertThat(sql(node, who, "--jwt-file", file.toString())).isEqualTo("ann: sso_reader");
        assertThat(sql(node, "SET ROLE sso_reader; " + who, "--jwt", app)).isEqualTo("sso_app: sso_reader");
        assertThat(sql(node, who, "--jwt", expired)).contains("Code: 516", "expired").doesNotContain(expired);
        AdminRun.of(node, "tables", "--jwt-file", file.toString()).expect(0);
        assertThat(AdminRun.of(node, "members", "--jwt", ann).text()).contains("ann: Not enough privileges");

        String url = "http://127.0.0.1:" + node.httpPort();
        try (Client client = new Client.Builder().addEndpoint(url).useBearerTokenAuth(app).build()) {
            assertThat(client.queryAll(who).getFirst().getString(1)).isEqualTo("sso_app: sso other, sso_reader");
            assertThat(client.queryAll(who, new QuerySettings().setDBRoles(List.of("sso other")))
                    .getFirst()
                    .getString(1)).isEqualTo("sso_app: sso other");
            client.updateBearerToken(ann);
            assertThat(client.queryAll(who).getFirst().getString(1)).isEqualTo("ann: sso_reader");
            client.updateBearerToken(expired);
            assertThatThrownBy(() -> client.queryAll(who)).hasStackTraceContaining("expired");
        }
        Properties properties = new Properties();
        properties.setProperty("bearer_token", app);
        try (Connection jdbc = new Driver().connect("jdbc:clickhouse:" + url + "/default", properties);
                Statement statement = jdbc.createStatement()) {
            assertThat(NativeClientsIT.column(statement.executeQuery(who), "who"))
                    .containsExactly("sso_app: sso other, sso_reader");
            statement.execute("SET ROLE sso_reader");
            assertThat(NativeClientsIT.column(statement.executeQuery(who), "who"))
                    .containsExactly("sso_app: sso_reader");
        }
    }

    private static String sql(TestNode node, String statements, String option, String value) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        SqlClient.run(new String[] {statements, "--port", Integer.toString(node.httpPort()), option, value},
                InputStream.nullInputStream(), out, out);
        return printed.toString(StandardCharsets.UTF_8).strip();
    }

    private void rotate(RightsRig rig, Instant later, String query) throws Exception {
        issuer.rotate();
        String next = issuer.sign(issuer.claims("ann", later, "/data"));
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(60));
        while (!ask(rig, next, query).equals("ann")) {
            assertThat(deadline.sleep(Duration.ofMillis(200)) && !deadline.isPassed()).as("the new key counts")
                    .isTrue();
        }
    }

    public static void audit(RightsRig rig) throws Exception {
        rig.admin("CREATE DATABASE audited");
        String user = rig.newUser("CREATE TABLE ON audited.*", "CREATE USER ON *.*", "SELECT ON system.audit_log");
        RightsRig.Caller caller = rig.as(user);
        String create = "CREATE TABLE audited.t (a UInt8) ENGINE = Memory";
        TestNode node = caller.node();
        assertThat(node.ask("log_queries=0&user=" + user, "/* password */ " + create)).isEmpty();
        assertThat(caller.http(create)).startsWith("Code: 57");
        RightsRig.denied(caller.tcp("DROP TABLE audited.t"), "DROP TABLE");
        assertThat(caller.http("CREATE USER audited IDENTIFIED BY 'hunter2'")).isEmpty();
        assertThat(node.ask("user=audited&password=wrong", "SELECT 1")).startsWith("Code: 516");

        String events = caller.http("SELECT user, type, interface, action, substring(reason, 1, 9)"
                + " FROM system.audit_log ORDER BY event_time_microseconds");
        assertThat(events.lines()).as("its own rows only").allMatch(line -> line.startsWith(user + "\t"));
        assertThat(events).containsSubsequence("Change\tHTTP\tCREATE TABLE audited.t", "ChangeFailure", "Code: 57",
                "Denial\tTCP\tDROP TABLE audited.t\tCode: 497", "Change\tHTTP\tCREATE USER audited")
                .doesNotContain("hunter2");
        RightsRig.denied(caller.http("SELECT * FROM system.session_log"), "SELECT ON system.session_log");
        node.await(
                "SELECT DISTINCT user = 'audited', type, interface FROM system.session_log WHERE user IN ('audited', '"
                        + user + "') ORDER BY ALL",
                """
                        0\tLoginSuccess\tHTTP
                        0\tLoginSuccess\tTCP
                        0\tLogout\tTCP
                        1\tLoginFailure\tHTTP""");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
