package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node, and a ZooKeeper that wants certificates and keeps its znodes for an identity. */
final class SecureZooKeeperIT {
    @TempDir
    private Path dir;
    private TestAuthority authority;

    @BeforeEach
    void makeCertificates() throws Exception {
        authority = new TestAuthority(dir.resolve("certificates"), "ours");
        authority.issue("server", Duration.ofDays(30));
        authority.issue("node", Duration.ofDays(30));
    }

    private NodeProcess node(SecureZooKeeper zooKeeper) throws Exception {
        return new NodeProcess(dir, 256, """
                zookeeper:
                  identity: "millrace:s3cret"
                  session_timeout_ms: 4000
                  node: [{host: localhost, port: %d, secure: 1}]
                openSSL:
                  client: {certificateFile: %s, privateKeyFile: %s, caConfig: %s}
                """.formatted(zooKeeper.port(), authority.file("node.crt"), authority.file("node.key"),
                authority.file("authority.crt")));
    }

    @Test
    @Tag("slow")
    void certificatesOfAnotherAuthorityTakeOverWithoutARestart() throws Exception {
        int port;
        try (SecureZooKeeper zooKeeper = SecureZooKeeper.start(dir.resolve("zookeeper"), 0, authority, "server");
                NodeProcess node = node(zooKeeper)) {
            port = zooKeeper.port();
            assertThat(node.ask("CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a")).isEmpty();
            zooKeeper.close();

            makeCertificates(); // of a new authority of the same name, in the same files
            try (SecureZooKeeper _ = SecureZooKeeper.start(dir.resolve("zookeeper"), port, authority, "server")) {
                node.awaitLogged("(?s)is lost; retrying.*Connected to ZooKeeper");
                assertThat(node.ask("INSERT INTO t VALUES (1)")).isEmpty();
            }
        }
    }

    @Test
    void znodesOfAnOpenClusterAreClosedByACommand() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0)) {
            ZooKeeperConfig everyone = ZooKeeperConfig.of(zooKeeper.connectString());
            try (CuratorZnodes stranger = CuratorZnodes.connect(everyone, Ticker.SYSTEM)) {
                stranger.ensurePath("/tables/t");
                Path config = Files.writeString(dir.resolve("config.yaml"), """
                        path: %s
                        zookeeper: {identity: "millrace:s3cret", node: {host: 127.0.0.1, port: %d}}
                        """.formatted(dir.resolve("data"), zooKeeper.port()));
                // as Logback is in a process that has not set it up
                Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
                log.setLevel(Level.DEBUG);
                assertThat(ServerCommand.run(new String[] {"--config", config.toString(), "--apply-acl"})).isZero();
                assertThat(log.isInfoEnabled()).as("one line for the operator, not each request").isFalse();
                assertThatThrownBy(() -> stranger.read("/tables/t")).hasMessageContaining("zookeeper.identity");
                // What a node without the identity says at its start.
                assertThatThrownBy(
                        () -> WriterFence.open(stranger, Ticker.SYSTEM, "node2", "data", "run", Duration.ZERO))
                        .hasMessageContaining("zookeeper.identity");
            }
        }
    }
}
