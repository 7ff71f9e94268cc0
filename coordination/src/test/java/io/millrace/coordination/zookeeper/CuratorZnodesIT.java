package io.millrace.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.failure.NotConnectedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.SessionState;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.znode.ZnodesContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CuratorZnodesIT extends ZnodesContract {
    private static final AtomicInteger BASES = new AtomicInteger();
    private static TestingServer server;
    private final List<CuratorZnodes> clients = new ArrayList<>();
    private ZooKeeperConfig config;

    @BeforeAll
    static void startServer() throws Exception {
        server = new TestingServer(true);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @BeforeEach
    void freshBase() {
        config = ZooKeeperConfig.of(server.getConnectString())
                .withBasePath("/it/" + BASES.incrementAndGet())
                .withTimeouts(Duration.ofSeconds(30), Duration.ofMinutes(1));
    }

    @AfterEach
    void closeClients() {
        clients.forEach(CuratorZnodes::close);
    }

    @Override
    protected Znodes connect() {
        return connect(config);
    }

    private CuratorZnodes connect(ZooKeeperConfig to) {
        CuratorZnodes client = CuratorZnodes.connect(to, Ticker.SYSTEM);
        clients.add(client);
        return client;
    }

    @Override
    protected void expire(Znodes client) {
        SessionEnder.end((CuratorZnodes) client, server.getConnectString());
    }

    private static List<ZnodeOp> create(String path) {
        return List.of(new ZnodeOp.Create(path, "", CreateMode.PERSISTENT));
    }

    @Test
    void aLostReplyIsAnUnknownOutcomeThatWasApplied() throws Exception {
        try (ReplyDroppingProxy proxy = new ReplyDroppingProxy(server.getPort())) {
            CuratorZnodes far = connect(throughProxy(proxy));
            far.multi(create("/a"));
            proxy.dropReplies();
            assertThatThrownBy(() -> far.multi(create("/b"))).isInstanceOf(UnknownOutcomeException.class);
            proxy.heal();
            await(() -> far.sessionState() == SessionState.RECONNECTED);
            assertThat(far.exists("/b")).isTrue();
        }
    }

    @Test
    void aLostRequestIsAnUnknownOutcomeThatWasNotApplied() throws Exception {
        try (ReplyDroppingProxy proxy = new ReplyDroppingProxy(server.getPort())) {
            CuratorZnodes far = connect(throughProxy(proxy));
            far.multi(create("/a"));
            proxy.dropRequests();
            assertThatThrownBy(() -> far.multi(create("/b"))).isInstanceOf(UnknownOutcomeException.class);
            proxy.heal();
            await(() -> far.sessionState() == SessionState.RECONNECTED);
            assertThat(far.exists("/b")).isFalse();
            far.multi(create("/b"));
        }
    }

    private ZooKeeperConfig throughProxy(ReplyDroppingProxy proxy) {
        return ZooKeeperConfig.of("127.0.0.1:" + proxy.port())
                .withBasePath(config.basePath())
                .withTimeouts(Duration.ofSeconds(3), Duration.ofSeconds(10));
    }

    @Test
    void withoutAServerNothingIsSentAndTheCallerHearsSoInTime() throws Exception {
        TestingServer gone = new TestingServer(true);
        String address = gone.getConnectString();
        gone.close();
        CuratorZnodes client = connect(
                ZooKeeperConfig.of(address).withTimeouts(Duration.ofSeconds(2), Duration.ofMillis(500)));
        long startNs = System.nanoTime();
        assertThatThrownBy(() -> client.multi(create("/a"))).isInstanceOf(RetriableException.class);
        assertThatThrownBy(() -> client.read("/a")).isInstanceOf(RetriableException.class)
                .hasMessageContaining(address);
        assertThatThrownBy(() -> client.ensurePath("/a")).isInstanceOf(RetriableException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isLessThan(Duration.ofSeconds(30));
        assertThat(client.sessionState()).isEqualTo(SessionState.CONNECTING);
    }

    @Test
    void aProcessThatEndsWaitsForNoConnection() throws Exception {
        TestingServer gone = new TestingServer(true);
        String address = gone.getConnectString();
        gone.close();
        try (CuratorZnodes client = CuratorZnodes.connect(
                ZooKeeperConfig.of(address).withTimeouts(Duration.ofSeconds(2), Duration.ofMinutes(10)), Ticker.SYSTEM,
                () -> true, new RescueMode())) {
            assertTimeout(Duration.ofMinutes(1), () -> assertThatThrownBy(() -> client.read("/a"))
                    .isInstanceOf(NotConnectedException.class));
        }
    }

    @Test
    void aServerThatComesLaterOrComesBackIsFound(@TempDir Path directory) throws Exception {
        EmbeddedZooKeeper first = EmbeddedZooKeeper.start(directory, "127.0.0.1", 0);
        int port = first.port();
        first.close();
        CuratorZnodes client = connect(ZooKeeperConfig.of("127.0.0.1:" + port)
                .withTimeouts(Duration.ofSeconds(15),
                        Duration.ofMinutes(1)));
        assertThat(client.sessionId()).isZero();
        try (EmbeddedZooKeeper late = EmbeddedZooKeeper.start(directory, "127.0.0.1", port)) {
            client.multi(create("/late"));
            assertThat(late.isRunning()).isTrue();
        }
        await(() -> !client.sessionState().isConnected());
        try (EmbeddedZooKeeper again = EmbeddedZooKeeper.start(directory, "127.0.0.1", port)) {
            assertThat(client.exists("/late")).isTrue();
            assertThat(again.isRunning()).isTrue();
            client.close();
        }
    }

    @Test
    void closedZnodesAreForTheirIdentityAlone() {
        ZooKeeperConfig closing = config.withAccess(as("millrace:secret", true));
        assertThat(closing.toString()).doesNotContain("secret");
        connect(closing).multi(create("/mine"));
        for (ZooKeeperConfig other : List.of(config, config.withAccess(as("millrace:wrong", true)))) {
            assertThatThrownBy(() -> connect(other).read("/mine")).isInstanceOf(RetriableException.class)
                    .hasMessageContaining("zookeeper.identity");
        }
        assertThat(connect(config.withAccess(as("millrace:secret", false))).exists("/mine")).isTrue();
    }

    @Test
    void znodesThatExistAreClosedAndOpened() throws Exception {
        CuratorZnodes stranger = connect(config);
        CuratorZnodes owner = connect(config.withAccess(as("millrace:secret", true)));
        for (int i = 0; i < 300; i++) {
            stranger.ensurePath("/a/" + i + "/b");
        }
        stranger.multi(List.of(new ZnodeOp.Create("/a/ephemeral", "", ZnodeOp.CreateMode.EPHEMERAL)));
        List<Long> progress = new ArrayList<>();
        assertThat(owner.changeAccess(progress::add)).isEqualTo(603);
        assertThat(progress).isSorted().endsWith(603L).hasSizeGreaterThan(1);
        assertThat(owner.read("/a/299/b")).isPresent();
        for (String path : List.of("/", "/a/0", "/a/299/b", "/a/ephemeral")) {
            assertThatThrownBy(() -> stranger.read(path)).hasMessageContaining("zookeeper.identity");
        }
        CuratorZnodes opening = connect(config.withAccess(as("millrace:secret", false)));
        assertThat(opening.changeAccess(_ -> {})).isEqualTo(603);
        assertThat(stranger.read("/a/299/b")).isPresent();
    }

    private static ZooKeeperAccess as(String identity, boolean closesZnodes) {
        return new ZooKeeperAccess(Optional.of(identity), closesZnodes, Optional.empty());
    }

    @Test
    void aClosedClientSaysSo() {
        CuratorZnodes client = connect(config);
        client.multi(create("/a"));
        client.close();
        client.close();
        assertThatThrownBy(() -> client.read("/a")).isInstanceOf(RetriableException.class)
                .hasMessageContaining("closed");
    }
}
