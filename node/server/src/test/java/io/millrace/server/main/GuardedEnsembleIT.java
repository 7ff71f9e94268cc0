package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ensemble.EnsembleRole;
import io.millrace.coordination.ensemble.EnsembleSettings;
import io.millrace.coordination.ensemble.ServerSupervisor;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.KeyStoreFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.EnsembleSecret;
import io.millrace.coordination.zookeeper.ZooKeeperAccess;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.server.health.ProcessEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes' ZooKeeper servers with TLS and a secret. */
final class GuardedEnsembleIT {
    private static final EnsembleSecret SECRET = new EnsembleSecret(List.of("right"), false);

    @TempDir(factory = BelowBuildDirectory.class)
    private Path directory;
    private TestAuthority own;
    private TestAuthority foreign;

    @BeforeEach
    void issueCertificates() throws Exception {
        own = new TestAuthority(directory.resolve("own"), "own");
        own.issue("node", Duration.ofDays(60));
        foreign = new TestAuthority(directory.resolve("foreign"), "foreign");
        foreign.issue("node", Duration.ofDays(60));
    }

    private TlsSettings certificateOf(TestAuthority issuer) {
        return new TlsSettings(new TlsSettings.Names("certificate", "key", "authorities"), issuer.file("node.crt"),
                issuer.file("node.key"), null, own.file("authority.crt"), TlsSettings.Check.RELAXED, List.of());
    }

    private ServerSupervisor server(EnsembleNodes ports, int id, EnsembleSecret secret, TestAuthority issuer)
            throws IOException {
        return ServerSupervisor.start(new EnsembleSettings(id,
                List.of("localhost:" + ports.clientPort(1), "localhost:" + ports.clientPort(2)), "127.0.0.1",
                directory.resolve("server" + id), 64L << 20, true, secret,
                Optional.of(new EnsembleSettings.Certificates(certificateOf(own), certificateOf(issuer)))),
                new Loops(Threads.PLATFORM, InstantSource.system(), new ProcessEnd()), Meters.NONE);
    }

    private CuratorZnodes client(int port, EnsembleSecret secret, TestAuthority issuer) {
        KeyStoreFiles stores = KeyStoreFiles.in(directory.resolve("stores"), certificateOf(issuer),
                InstantSource.system());
        return CuratorZnodes.connect(ZooKeeperConfig.of("localhost:" + port)
                .withTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(1))
                .withAccess(new ZooKeeperAccess(Optional.empty(), false, Optional.of(stores), () -> secret, false)),
                Ticker.SYSTEM);
    }

    private static String tryToRead(CuratorZnodes client) {
        try {
            return "has read " + client.exists("/");
        } catch (RetriableException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void aStrangerNeitherJoinsNorReads() throws Exception {
        try (EnsembleNodes ports = new EnsembleNodes(directory);
                ServerSupervisor first = server(ports, 1, SECRET, own)) {
            // Both strangers would accept the first server, so it is that one which refuses.
            try (ServerSupervisor stranger = server(ports, 2, new EnsembleSecret(List.of("wrong"), true), own)) {
                EnsembleNodes.await(() -> stranger.status().waitsFor(), "different interserver_http_credentials");
            }
            try (ServerSupervisor stranger = server(ports, 2, SECRET, foreign)) {
                EnsembleNodes.await(() -> stranger.status().waitsFor(), "does not answer");
                assertThat(stranger.status().role()).isEqualTo(EnsembleRole.WAITING);
            }
            try (ServerSupervisor second = server(ports, 2, new EnsembleSecret(List.of("next", "right"), false), own)) {
                EnsembleNodes.await(() -> "serves " + (first.status().role().isServing()
                        && second.status().role().isServing()), "serves true");
                try (CuratorZnodes member = client(ports.clientPort(1), SECRET, own)) {
                    EnsembleNodes.await(() -> tryToRead(member), "has read");
                }
                try (CuratorZnodes stranger = client(ports.clientPort(1), new EnsembleSecret(List.of("wrong"), false),
                        own)) {
                    EnsembleNodes.await(() -> tryToRead(stranger), "ZooKeeper demands a login");
                    assertThatThrownBy(() -> stranger.exists("/")).isInstanceOf(RetriableException.class);
                }
                try (CuratorZnodes stranger = client(ports.clientPort(1), SECRET, foreign)) {
                    assertThatThrownBy(() -> stranger.exists("/")).isInstanceOf(RetriableException.class);
                }
            }
        }
    }

    private void configure(EnsembleNodes nodes, String credentials) throws IOException {
        String files = "{certificateFile: %s, privateKeyFile: %s, caConfig: %s}".formatted(own.file("node.crt"),
                own.file("node.key"), own.file("authority.crt"));
        for (int node = 1; node <= 2; node++) {
            nodes.configure(node, """
                    openSSL: {server: %s, client: %s}
                    interserver_http_credentials: %s
                    zookeeper: {%s secure: 1, identity: 'millrace:password', node: %s}
                    """.formatted(files, files, credentials, node == 1 ? "server_id: 1," : "", nodes.list(1)));
        }
    }

    @Test
    void oneServerAndAClientOutliveANewSecretAndAFailureOfTheServer() throws Exception {
        try (EnsembleNodes nodes = new EnsembleNodes(directory)) {
            configure(nodes, "{user: parts, password: first}");
            nodes.start(1, 2);
            nodes.awaitReady(1, 2);
            assertThat(nodes.node(2).ask("CREATE TABLE t (k UInt8) ENGINE = KeeperMap('/t') PRIMARY KEY k")).isEmpty();

            for (String credentials : List.of("{user: parts, password: second, old: {user: parts, password: first}}",
                    "{user: parts, password: second}")) {
                configure(nodes, credentials);
                assertThat(nodes.node(2).ask("SYSTEM RELOAD CONFIG")).doesNotContain("Code:");
                assertThat(nodes.node(1).ask("SYSTEM RELOAD CONFIG")).doesNotContain("Code:");
                nodes.awaitAnswer(1, "INSERT INTO t VALUES (1)", "<>");
            }
            nodes.awaitAnswer(2, "INSERT INTO t VALUES (2)", "<>");

            nodes.server(1).destroyForcibly();
            nodes.awaitPage(1, "/metrics", "millrace_zookeeper_server_restarts_total 1");
            nodes.awaitAnswer(1, "SELECT sum(k) FROM t", "<3>");
            nodes.awaitAnswer(1, "INSERT INTO t VALUES (3)", "<>");
            nodes.awaitPage(1, "/metrics", "millrace_zookeeper_server_role{role=\"leader\"} 1");
            nodes.awaitPage(1, "/metrics", "\nmillrace_zookeeper_server_fsync_seconds ");

            // A service manager signals both processes at once.
            ProcessHandle server = nodes.server(1);
            server.destroy();
            nodes.awaitAnswer(1, "INSERT INTO t VALUES (4)", "<>");
            nodes.node(1).process().destroy();
            assertThat(nodes.node(1).process().waitFor(Duration.ofMinutes(2))).isTrue();
            assertThat(server.isAlive()).isFalse();
            assertThat(nodes.node(1).log()).content().containsOnlyOnce("ZooKeeper server has failed");
        }
    }
}
