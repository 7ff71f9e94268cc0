package io.millrace.storage.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.CallsContract;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CallsOverTcpIT extends CallsContract {
    private static final ClusterSecret SECRET = new ClusterSecret(List.of(new Credentials("parts", "secret")), false);
    private static final TransferSource NO_PARTS = new TransferSource() {
        @Override
        public Optional<ServedFile> part(PartId part) {
            return Optional.empty();
        }

        @Override
        public Optional<TableState> state(UUID tableId) {
            return Optional.empty();
        }
    };

    private final CallClient client = new CallClient("c", new ClientGuard(() -> SECRET, Optional.empty(), true));
    private final NodeCalls a = new NodeCalls("a", client, Threads.PLATFORM, Ticker.SYSTEM);
    private final NodeCalls b = new NodeCalls("b", client, Threads.PLATFORM, Ticker.SYSTEM);
    private final Map<String, TransferServer> servers = new HashMap<>();

    @BeforeEach
    void listen() throws IOException {
        listen("a", Optional.of(new CallAcceptor("a", a, Optional.empty())));
        listen("b", Optional.of(new CallAcceptor("b", b, Optional.empty())));
    }

    private void listen(String node, Optional<CallAcceptor> door) throws IOException {
        servers.put(node, TransferServer.start("127.0.0.1", 0, "c", NO_PARTS, Duration.ofSeconds(30),
                new TransferGuard(() -> SECRET, Optional.empty(), door)));
    }

    @AfterEach
    void stop() {
        client.close();
        servers.values().forEach(TransferServer::close);
    }

    @Override
    protected NodeCalls a() {
        return a;
    }

    @Override
    protected NodeCalls b() {
        return b;
    }

    @Override
    protected NodeInfo info(String node) {
        return info(node, node);
    }

    private NodeInfo info(String node, String instanceId) {
        return NodeInfo.of(node, node, instanceId, "test", 0,
                Map.of(PeerAddress.PLAIN, "127.0.0.1:" + servers.get(node).port()), Map.of());
    }

    @Override
    protected void killB() {
        servers.get("b").close();
    }

    @Test
    void callsInTurnShareAConnection() {
        b.serve("echo", CallsContract::echo);
        for (int round = 0; round < 10; round++) {
            try (PeerCall call = open("echo")) {
                call.send(new byte[1]);
                assertThat(call.receive(soon())).hasSize(1);
            }
        }
        assertThat(servers.get("b").connectionCount()).isOne();
    }

    @Test
    void strangersGetNothing() {
        try (CallClient plain = new CallClient("c", ClientGuard.NONE)) {
            NodeCalls stranger = new NodeCalls("s", plain, Threads.PLATFORM, Ticker.SYSTEM);
            assertThatThrownBy(() -> stranger.open(info("b"), "echo", soon())).isInstanceOf(PeerLostException.class)
                    .hasMessageContaining("sends no secret");
        }
        assertThatThrownBy(() -> a.open(info("b", "earlier"), "echo", soon())).isInstanceOf(PeerLostException.class)
                .hasMessageContaining("another process listens there now");
    }

    @Test
    void theRescueDoorWantsTheSecretAndAKey() throws IOException {
        try (NodeCalls rescue = NodeCalls.alone("r");
                CallClient trusted = new CallClient(RescueAcceptor.CLUSTER,
                        new ClientGuard(() -> SECRET, Optional.empty(), true));
                CallClient plain = new CallClient(RescueAcceptor.CLUSTER, ClientGuard.NONE)) {
            rescue.serve("hello", call -> call.send(new byte[] {7}));
            listen("r", Optional
                    .of(new CallAcceptor("instance", b, Optional.of(new RescueAcceptor("key"::equals, rescue)))));
            NodeCalls member = new NodeCalls("m", trusted, Threads.PLATFORM, Ticker.SYSTEM);
            NodeCalls stranger = new NodeCalls("s", plain, Threads.PLATFORM, Ticker.SYSTEM);
            NodeInfo withKey = info("r", RescueAcceptor.pass("r", List.of("another", "key")));

            try (PeerCall call = member.open(withKey, "hello", soon())) {
                assertThat(call.receive(soon())).containsExactly(7);
            }
            assertThatThrownBy(() -> stranger.open(withKey, "hello", soon())).hasMessageContaining("sends no secret");
            assertThatThrownBy(
                    () -> member.open(info("r", RescueAcceptor.pass("key", List.of("instance"))), "hello", soon()))
                    .hasMessageContaining("that of another cluster");
            assertThatThrownBy(() -> a.open(withKey, "hello", soon()))
                    .hasMessageContaining("another process listens there now");
        }
    }

    /** The last release answers all frames that it does not know in this way. */
    @Test
    void aPortWithoutCallsRefusesThem() throws IOException {
        listen("old", Optional.empty());
        assertThatThrownBy(() -> a.open(info("old"), "echo", soon())).isInstanceOf(PeerLostException.class)
                .hasMessageContaining("is not understood");
    }

    @Test
    void aHeaderHasTheDocumentedBytes() {
        assertThat(HexFormat.of().formatHex(new CallLink.Header(Frames.PIECE, 2, 300, 5).encode()))
                .isEqualTo("4d4c5452" + "01" + "21" + "0000000d" + "00000002" + "0000012c");
    }
}
