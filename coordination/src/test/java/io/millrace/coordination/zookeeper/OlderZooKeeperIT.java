package io.millrace.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.SessionState;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.znode.ZnodesContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract on a server that knows no persistent watches. */
@Tag("slow")
class OlderZooKeeperIT extends ZnodesContract {
    private static final AtomicInteger BASES = new AtomicInteger();
    @TempDir
    static Path directory;
    private static OlderZooKeeper server;
    private final List<CuratorZnodes> clients = new ArrayList<>();
    /** Each client reconnects once, and pauses for a second when it has tried all servers. So the server is listed twice. */
    private final ZooKeeperConfig config = ZooKeeperConfig.of(server.connectString() + "," + server.connectString())
            .withBasePath("/it/" + BASES.incrementAndGet())
            .withTimeouts(Duration.ofSeconds(30), Duration.ofMinutes(1));

    @BeforeAll
    static void startServer() throws Exception {
        server = OlderZooKeeper.start(directory);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(CuratorZnodes::close);
    }

    @Override
    protected Znodes connect() {
        CuratorZnodes client = CuratorZnodes.connect(config, Ticker.SYSTEM);
        clients.add(client);
        return client;
    }

    @Override
    protected void expire(Znodes client) {
        SessionEnder.end((CuratorZnodes) client, server.connectString());
    }

    private static void write(Znodes client, String path, int children) {
        for (int i = 0; i < children; i++) {
            client.multi(List.of(new ZnodeOp.Create(path + "/n-", "", CreateMode.PERSISTENT_SEQUENTIAL)));
        }
    }

    @Test
    void theConnectionBreaksOnceAtMostAndEveryChangeIsToldAfterThat() {
        Znodes client = connect();
        List<SessionState> states = new CopyOnWriteArrayList<>();
        client.addSessionListener(states::add);
        client.ensurePath("/log");
        AtomicInteger seen = new AtomicInteger();
        try (Watch watch = client.watch("/log", () -> seen.set(client.sessionState().isConnected() ? 1 : 2))) {
            assertThat(watch).isNotNull();
            await(() -> states.contains(SessionState.RECONNECTED));
            long session = client.sessionId();
            Znodes writer = connect();
            for (int i = 0; i < 20; i++) {
                seen.set(0);
                write(writer, "/log", 1);
                await(() -> seen.get() != 0);
            }
            assertThat(client.sessionId()).isEqualTo(session);
            assertThat(states.stream().filter(state -> state == SessionState.SUSPENDED)).hasSizeLessThanOrEqualTo(1);
        }
    }
}
