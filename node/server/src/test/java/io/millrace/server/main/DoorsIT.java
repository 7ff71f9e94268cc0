package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.client.admin.AdminCli;
import io.millrace.client.sql.SqlClient;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.initial.InitialStatement;
import io.millrace.server.tcp.WireClient;
import io.millrace.storage.transfer.ClientGuard;
import io.millrace.storage.transfer.ClusterSecret;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import io.millrace.storage.transfer.PeerAuthenticationException;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.values.error.UserException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.SocketFactory;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Who comes in by which port of a node, as its configuration says: every line of the table in docs/reference/access.md. */
@TestInstance(Lifecycle.PER_CLASS)
final class DoorsIT {
    private static final String TABLE = """
            | Port | Node configuration | Client | Result |
            |---|---|---|---|
            | `http_port` | no password | on the same machine | served |
            | `http_port` | a password | with the password | served |
            | `http_port` | a password | without the password | refused: Authentication failed |
            | `https_port` | a password | with the password | served |
            | `https_port` | a password | without the password | refused: Authentication failed |
            | `https_port` | a password | without TLS | refused: add --secure |
            | `https_port` | a password | trusting another authority | refused: not signed by a trusted authority |
            | `https_port` | `verificationMode: strict` | with the password | refused: requires a client certificate |
            | `https_port` | `verificationMode: strict` | with the password and a certificate | served |
            | `https_port` | `verificationMode: strict` | with a certificate | refused: Password required |
            | `https_port` | a user with `ssl_certificates` | as that user, with its certificate | served |
            | `https_port` | a user with `ssl_certificates` | as that user, with another name's certificate | refused: Authentication failed |
            | `https_port` | a user with `ssl_certificates` | as that user, with another authority's certificate | refused: requires a client certificate |
            | `https_port` | `verificationMode: none` | as that user, with its certificate | refused: needs a valid client certificate |
            | `tcp_port` | no password | on the same machine | served |
            | `tcp_port` | a password | with the password | served |
            | `tcp_port` | a password | without the password | refused: error 194 |
            | `tcp_port_secure` | a password | with the password | served |
            | `tcp_port_secure` | a password | without TLS | refused: no Hello |
            | `tcp_port_secure` | `verificationMode: strict` | with the password | refused: no Hello |
            | `tcp_port_secure` | `verificationMode: strict` | with the password and a certificate | served |
            | `tcp_port_secure` | a user with `ssl_certificates` | as that user, with its certificate | served |
            | `tcp_port_secure` | `verificationMode: none` | as that user, with its certificate | refused: error 516 |
            | `rpc_port` | no password | on the same machine | served |
            | `rpc_port` | a password | with the password | served |
            | `rpc_port` | a password | without the password | refused: Password required |
            | `rpc_port` | `rpc_secure` | with the password, over TLS | served |
            | `rpc_port` | `rpc_secure` | without TLS | refused: needs --secure |
            | `rpc_port` | a user with `ssl_certificates` | as that user, with its certificate | served |
            | `rpc_port` | a user with `ssl_certificates` | as that user, with another name's certificate | refused: Authentication failed |
            | `interserver_http_port` | no secret | a node without a secret | served |
            | `interserver_http_port` | no secret | a node with a secret | refused: has no cluster secret |
            | `interserver_http_port` | a secret | a node with the secret | served |
            | `interserver_http_port` | a secret | a node with another secret | refused: has another secret |
            | `interserver_http_port` | a secret | a node without a secret | refused: sends no secret |
            | `interserver_http_port` | a secret, `allow_empty` | a node without a secret | served |
            | `interserver_http_port` | another secret, this in `old` | a node with the secret | served |
            | `interserver_https_port` | a secret | a node with the secret and a certificate | served |
            | `interserver_https_port` | a secret | a node with a certificate | refused: sends no secret |
            | `interserver_https_port` | a secret | a node with the secret, trusting another authority | refused: do not accept each other's certificates |
            | `interserver_https_port` | a secret | a node with the secret and another authority's certificate | refused: do not accept each other's certificates |
            | `interserver_https_port` | a secret | a node without TLS | refused: serves parts only over TLS |
            """;
    private static final List<InitialStatement> INITIAL = List.of(
            new InitialStatement("users.sql", 1, "CREATE USER first IDENTIFIED BY 'one'"),
            new InitialStatement("users.sql", 2, "GRANT SELECT ON shop.* TO first"));
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String OURS = "interserver_http_credentials: {user: a, password: ours}";

    @TempDir
    static Path dir;

    private TestAuthority ours;
    private TestAuthority others;
    private EmbeddedZooKeeper zooKeeper;
    private final List<AutoCloseable> started = new ArrayList<>();
    private final Map<String, ConfigInForce> configurations = new HashMap<>();
    private final Map<String, Map<String, String>> addresses = new HashMap<>();
    private final Map<String, String> clusterIds = new HashMap<>();

    @BeforeAll
    void start() throws Exception {
        ours = new TestAuthority(dir.resolve("ours"), "ours");
        ours.issue("node", Duration.ofDays(30));
        ours.issue("other", Duration.ofDays(30));
        others = new TestAuthority(dir.resolve("others"), "others");
        others.issue("node", Duration.ofDays(30));
        zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
        started.add(zooKeeper);
        node("open", "");
        for (String name : List.of("guarded", "second")) {
            node(name, """
                https_port: 0
                interserver_https_port: 0
                rpc_secure: true
                tcp_port: 0
                tcp_port_secure: 0
                users: {default: {password: s3cret}, app: {ssl_certificates: {common_name: node}}}
                %s
                openSSL: {server: %s, client: %s}
                """.formatted(OURS, files(name.equals("second") ? "relaxed" : "none"), files("relaxed")));
        }
        node("strict", """
                https_port: 0
                tcp_port_secure: 0
                users: {default: {password: s3cret}}
                openSSL: {server: %s}
                """.formatted(files("strict")));
        node("certified", """
                https_port: 0
                tcp_port_secure: 0
                rpc_secure: true
                users: {app: {ssl_certificates: {subject_alt_name: 'DNS:elsewhere', common_name: node}}}
                openSSL: {server: %s}
                """.formatted(files("strict")));
        for (String name : configurations.keySet()) {
            try (CuratorZnodes znodes = CuratorZnodes.connect(
                    ZooKeeperConnection.of(configurations.get(name), zooKeeper.connectString(), TIMEOUT),
                    Ticker.SYSTEM)) {
                Members members = new Members(znodes, new Ephemerals(znodes, TIMEOUT));
                long endNs = System.nanoTime() + Duration.ofSeconds(60).toNanos();
                while (members.find(name).isEmpty() && System.nanoTime() < endNs) {
                    Thread.sleep(20);
                }
                addresses.put(name, members.find(name).orElseThrow().addresses());
                clusterIds.put(name, members.clusterId("none yet"));
            }
        }
    }

    private String files(String mode) {
        return "{certificateFile: %s, privateKeyFile: %s, caConfig: %s, verificationMode: %s}".formatted(
                ours.file("node.crt"), ours.file("node.key"), ours.file("authority.crt"), mode);
    }

    /** Nodes with different secrets cannot be of one cluster. */
    private static String rootOf(String node) {
        return node.equals("second") ? "/guarded" : "/" + node;
    }

    private void write(String name, String more) throws IOException {
        Files.writeString(dir.resolve(name + ".yaml"),
                """
                display_name: %s
                path: %s
                http_port: 0
                %s
                rpc_port: 0
                zookeeper: {node: {host: 127.0.0.1, port: %d}, root: %s}
                %s
                """.formatted(name, dir.resolve(name),
                        more.contains("interserver_https_port") ? "" : "interserver_http_port: 0",
                        zooKeeper.port(), rootOf(name), more));
    }

    private void node(String name, String more) throws IOException {
        write(name, more);
        ConfigInForce inForce = new ConfigInForce(() -> ConfigFiles.load(dir.resolve(name + ".yaml")));
        configurations.put(name, inForce);
        started.add(NodeServer.start(inForce, INITIAL, NodeFeatures.all(inForce), new ProcessEnd()));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : started.reversed()) {
            each.close();
        }
    }

    @Test
    void everyLineOfTheTableIsTrue() throws Exception {
        assertThat(Files.readString(Path.of(System.getProperty("basedir", "."), "../../docs/reference", "access.md")))
                .contains(TABLE);
        SoftAssertions lines = new SoftAssertions();
        for (String line : TABLE.lines().skip(2).toList()) {
            String[] cells = line.replace("`", "").split(" *\\| *", -1);
            String heard = switch (cells[1]) {
                case "http_port", "https_port" -> sql(cells[1].replace("_port", ""), cells[2], cells[3]);
                case "tcp_port", "tcp_port_secure" -> nativeSql(cells[1].replace("_port", ""), cells[2], cells[3]);
                case "rpc_port" -> admin(cells[2], cells[3]);
                default -> parts(cells[1], cells[2], cells[3]);
            };
            lines.assertThat(heard).as(line).contains(cells[4].replace("refused: ", ""));
        }
        lines.assertAll();
    }

    @Test
    void initialStatementsMakeUsersAndGrants() {
        assertThat(sql("second", "first", "one", "SELECT * FROM shop.t")).as("not denied").contains("does not exist");
    }

    /** The steps of the manual's "Locked out". */
    @Test
    void theConfigurationLetsALockedOutOperatorIn() throws Exception {
        assertThat(sql("guarded", "CREATE USER chief IDENTIFIED BY 'lost' HOST NONE")).isEmpty();
        Path file = dir.resolve("guarded.yaml");
        String before = Files.readString(file);
        Files.writeString(file, before.replace("users: {",
                "users: {rescue: {password: once, access_management: 1, networks: {ip: 127.0.0.1}}, "));
        configurations.get("guarded").reload();
        assertThat(sql("guarded", "rescue", "once", "ALTER USER chief IDENTIFIED BY 'new' HOST ANY")).isEmpty();
        Files.writeString(file, before);
        configurations.get("guarded").reload();

        assertThat(sql("second", "chief", "new", "SELECT currentUser()")).isEqualTo("chief\n");
        assertThat(sql("guarded", "rescue", "once", "SELECT 1")).contains("Code: 516");
    }

    @Test
    void aCertificateLogsNobodyInWhileItWouldPassForANodes() throws Exception {
        String[] arguments = {"SELECT currentUser()", "--port", Integer.toString(port("second", "https")), "--secure",
            "--ca-certificate", ours.file("authority.crt"), "--user", "app", "--client-certificate",
            ours.file("node.crt"), "--client-key", ours.file("node.key")};
        Command login = out -> SqlClient.run(arguments, InputStream.nullInputStream(), out, out);
        Path file = dir.resolve("second.yaml");
        String before = Files.readString(file);
        try {
            for (String weak : List.of("", OURS.replace("}", ", allow_empty: true}"))) {
                Files.writeString(file, before.replace(OURS, weak));
                configurations.get("second").reload();
                assertThat(printed(login)).contains("Code: 516", "interserver_http_credentials");
            }
        } finally {
            Files.writeString(file, before);
            configurations.get("second").reload();
        }
        assertThat(printed(login)).isEqualTo("app\n");
    }

    /** Neither of the two has a port for parts without TLS. */
    @Test
    void nodesFetchPartsOverTlsAlone() throws Exception {
        assertThat(sql("guarded", "CREATE TABLE t (a UInt32) ENGINE = MergeTree ORDER BY a")).isEmpty();
        assertThat(sql("guarded", "INSERT INTO t VALUES (42)")).isEmpty();
        long endNs = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        String rows = sql("second", "SELECT * FROM t");
        while (!rows.equals("42\n") && System.nanoTime() < endNs) {
            Thread.sleep(50);
            rows = sql("second", "SELECT * FROM t");
        }
        assertThat(rows).isEqualTo("42\n");
    }

    private String sql(String node, String statement) {
        return sql(node, "default", "s3cret", statement);
    }

    private String sql(String node, String user, String password, String statement) {
        return printed(out -> SqlClient.run(new String[] {statement, "--port", Integer.toString(port(node, "https")),
            "--user", user, "--password", password, "--secure", "--ca-certificate", ours.file("authority.crt")},
                InputStream.nullInputStream(), out, out));
    }

    private static String node(String has) {
        return switch (has) {
            case "no password" -> "open";
            case "verificationMode: strict" -> "strict";
            case "a user with ssl_certificates" -> "certified";
            default -> "guarded";
        };
    }

    private int port(String node, String service) {
        return Integer.parseInt(addresses.get(node).get(service).replaceFirst(".*:", ""));
    }

    private String sql(String scheme, String has, String who) throws Exception {
        int port = port(node(has), scheme);
        if (who.endsWith("a certificate")) {
            return sqlWithCertificate(port, who.contains("password"));
        }
        List<String> arguments = new ArrayList<>(List.of("SELECT 'ser' || 'ved'", "--port", Integer.toString(port)));
        if (who.startsWith("with the password")) {
            arguments.addAll(List.of("--password", "s3cret"));
        }
        if (scheme.equals("https") && !who.equals("without TLS")) {
            arguments.addAll(List.of("--secure", "--ca-certificate",
                    (who.equals("trusting another authority") ? others : ours).file("authority.crt")));
        }
        arguments.addAll(certificate(who));
        return printed(out -> SqlClient.run(arguments.toArray(String[]::new), InputStream.nullInputStream(), out, out));
    }

    private List<String> certificate(String who) {
        if (!who.startsWith("as that user")) {
            return List.of();
        }
        String files = (who.contains("another authority") ? others : ours)
                .file(who.contains("another name") ? "other" : "node");
        return List.of("--user", "app", "--client-certificate", files + ".crt", "--client-key", files + ".key");
    }

    private String sqlWithCertificate(int port, boolean hasPassword) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls(ours, ours).context()).build()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/"))
                    .POST(BodyPublishers.ofString("SELECT 'ser' || 'ved'"));
            if (hasPassword) {
                request.header("X-ClickHouse-Key", "s3cret");
            }
            return client.send(request.build(), BodyHandlers.ofString()).body();
        }
    }

    private String nativeSql(String service, String has, String who) throws Exception {
        SocketFactory sockets = service.equals("tcp") || who.equals("without TLS") ? SocketFactory.getDefault()
                : tls(who.endsWith("certificate") ? ours : others, ours).context().getSocketFactory();
        try (WireClient client = new WireClient(sockets.createSocket("localhost", port(node(has), service)))) {
            String hello = client.hello("", certificate(who).isEmpty() ? "" : "app",
                    who.startsWith("with the password") ? "s3cret" : "");
            return hello.startsWith("hello") ? client.run("SELECT 'ser' || 'ved'").toString() : "no Hello: " + hello;
        } catch (IOException | UserException e) {
            return "no Hello: " + e;
        }
    }

    private String admin(String has, String who) {
        String node = has.equals("a password") ? "strict" : node(has);
        List<String> arguments = new ArrayList<>(List.of("members", "--port", Integer.toString(port(node, "rpc"))));
        if (who.startsWith("with the password")) {
            arguments.addAll(List.of("--password", "s3cret"));
        }
        arguments.addAll(certificate(who));
        if (who.endsWith("over TLS") || !certificate(who).isEmpty()) {
            arguments.addAll(List.of("--secure", "--ca-certificate", ours.file("authority.crt")));
        }
        String heard = printed(out -> AdminCli.run(arguments.toArray(String[]::new), out, out));
        return heard.contains("* the node that answers") ? "served" : heard;
    }

    private interface Command {
        void run(PrintStream out) throws Exception;
    }

    private static String printed(Command command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            command.run(new PrintStream(out, true, StandardCharsets.UTF_8));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private static TlsFiles tls(TestAuthority signedBy, TestAuthority believed) {
        return TlsFiles.load(new TlsSettings(new Names("", "", ""), signedBy.file("node.crt"),
                signedBy.file("node.key"), null, believed.file("authority.crt"), Check.STRICT, List.of()),
                InstantSource.system());
    }

    /** The node "open" changes its secret while it runs. */
    private String parts(String port, String has, String who) throws Exception {
        boolean isSecure = port.equals("interserver_https_port");
        String node = isSecure ? "guarded" : "open";
        if (!isSecure) {
            write(node, switch (has) {
                case "no secret" -> "";
                case "a secret" -> OURS;
                case "a secret, allow_empty" -> OURS.replace("}", ", allow_empty: true}");
                default -> "interserver_http_credentials: {user: a, password: new, old: {user: a, password: ours}}";
            });
            configurations.get(node).reload();
        }
        ClusterSecret secret = who.contains("with another secret") ? secret("theirs")
                : who.contains("with the secret") || who.contains("with a secret") ? secret("ours")
                        : ClusterSecret.NONE;
        Optional<TlsFiles> tls = who.endsWith("without TLS") || !isSecure ? Optional.empty()
                : Optional.of(tls(who.contains("another authority's certificate") ? others : ours,
                        who.contains("trusting another authority") ? others : ours));
        ClientGuard guard = new ClientGuard(() -> secret, tls, true);
        try {
            TransferClient client = new TransferClient(clusterIds.get(node), TIMEOUT, TIMEOUT, guard);
            client.fetchState(client.address(addresses.get(node)).orElseThrow(), UUID.randomUUID());
            return "an answer for a table that is nowhere";
        } catch (PeerAuthenticationException e) {
            return String.valueOf(e.getMessage());
        } catch (RefusedException e) {
            return e.reason() == RefusedException.Reason.NOT_HERE ? "served" : String.valueOf(e.getMessage());
        }
    }

    private static ClusterSecret secret(String password) {
        return new ClusterSecret(List.of(new Credentials("a", password)), false);
    }
}
