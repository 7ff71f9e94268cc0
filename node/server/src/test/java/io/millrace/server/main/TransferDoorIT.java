package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.transfer.CallAcceptor;
import io.millrace.storage.transfer.CallClient;
import io.millrace.storage.transfer.ClientGuard;
import io.millrace.storage.transfer.ClusterSecret;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.PeerAuthenticationException;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.storage.transfer.TransferGuard;
import io.millrace.storage.transfer.TransferServer;
import io.millrace.storage.transfer.TransferSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets parts from whom, in more cases than {@link DoorsIT} has. */
final class TransferDoorIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final TableState STATE = new TableState(7, "hash", List.of(new byte[100_000]));

    @TempDir
    static Path directory;

    private static TestAuthority authority;
    private static TestAuthority other;

    private static final TransferSource SOURCE = new TransferSource() {
        @Override
        public Optional<ServedFile> part(PartId part) {
            return Optional.empty();
        }

        @Override
        public Optional<TableState> state(UUID tableId) {
            return Optional.of(STATE);
        }
    };

    @BeforeAll
    static void makeCertificates() throws Exception {
        authority = new TestAuthority(directory.resolve("ours"), "ours");
        authority.issue("good", Duration.ofDays(30));
        authority.issue("short", Duration.ofSeconds(2));
        other = new TestAuthority(directory.resolve("others"), "others");
        other.issue("good", Duration.ofDays(30));
    }

    /** {@code user/password}, several with commas, the current one first; with {@code ?} also who knows none; {@code -} is no section. */
    private static ClusterSecret secret(String text) {
        return text.equals("-") ? ClusterSecret.NONE
                : new ClusterSecret(Stream.of(text.replace("?", "").split(",", -1))
                        .map(each -> new Credentials(each.replaceAll("/.*", ""), each.replaceAll(".*/", "")))
                        .toList(), text.endsWith("?"));
    }

    private static Supplier<ClusterSecret> known(String text) {
        ClusterSecret secret = secret(text);
        return () -> secret;
    }

    private static Optional<TlsFiles> tls(TestAuthority signedBy, TestAuthority believed, String name) {
        return tls(signedBy, believed, name, InstantSource.system());
    }

    private static Optional<TlsFiles> tls(TestAuthority signedBy, TestAuthority believed, String name,
            InstantSource clock) {
        return Optional.of(TlsFiles.load(new TlsSettings(new Names("certificateFile", "privateKeyFile", "caConfig"),
                signedBy.file(name + ".crt"), signedBy.file(name + ".key"), null, believed.file("authority.crt"),
                Check.STRICT, List.of()), clock));
    }

    private static TableState ask(TransferGuard server, ClientGuard client) throws Exception {
        try (TransferServer started = TransferServer.start("127.0.0.1", 0, "c", SOURCE, TIMEOUT, server)) {
            return new TransferClient("c", TIMEOUT, TIMEOUT, client).fetchState(
                    new PeerAddress("127.0.0.1", started.port(), server.tls().isPresent()), UUID.randomUUID());
        }
    }

    @ParameterizedTest(name = "{0} from {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            # who asks      | who is asked    | what comes of it
            -               | -               | parts
            a/1             | a/1             | parts
            a/1             | a/2             | has another secret
            b/1             | a/1             | has another secret
            -               | a/1             | sends no secret
            a/1             | -               | has no cluster secret
            -               | a/1?            | parts
            a/1?            | -               | parts
            a/1?            | a/2             | has another secret
            b/2,a/1         | a/1             | parts
            a/1             | b/2,a/1         | parts
            b/2,a/1         | c/3,b/2         | parts
            b/2             | a/1             | has another secret
            """)
    void partsAreForWhoKnowsTheSecret(String client, String server, String expected) throws Exception {
        TransferGuard door = new TransferGuard(known(server), Optional.empty());
        ClientGuard guest = new ClientGuard(known(client), Optional.empty(), true);
        if (expected.equals("parts")) {
            assertThat(ask(door, guest).parts().getFirst()).hasSize(100_000);
        } else {
            assertThatThrownBy(() -> ask(door, guest)).isInstanceOf(PeerAuthenticationException.class)
                    .hasMessageContaining(expected);
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # who asks shows               | what comes of it
            a good certificate             | parts
            one of another authority       | do not accept each other's certificates
            an expired one                 | do not accept each other's certificates
            none                           | do not accept each other's certificates
            a good one, the server another | do not accept each other's certificates
            """)
    void partsOverTlsAreForWhoHasACertificate(String shown, String expected) throws Exception {
        boolean isServerForeign = shown.contains("the server another");
        TransferGuard door = new TransferGuard(known("a/1"),
                tls(isServerForeign ? other : authority, authority, "good"));
        Optional<TlsFiles> own = switch (shown) {
            case "one of another authority" -> tls(other, authority, "good");
            case "an expired one" -> {
                // Its end is cut to a whole second, which may have passed by the time that it is loaded.
                InstantSource whileValid = InstantSource.fixed(InstantSource.system().instant());
                authority.issue("short", Duration.ofSeconds(1));
                Optional<TlsFiles> loaded = tls(authority, authority, "short", whileValid);
                Thread.sleep(1100);
                yield loaded;
            }
            case "none" -> Optional.of(TlsFiles.load(new TlsSettings(new Names("", "", ""), null, null, null,
                    authority.file("authority.crt"), Check.STRICT, List.of()), InstantSource.system()));
            default -> tls(authority, authority, "good");
        };
        ClientGuard guest = new ClientGuard(known("a/1"), own, false);
        if (expected.equals("parts")) {
            assertThat(ask(door, guest).parts().getFirst()).hasSize(100_000);
        } else {
            assertThatThrownBy(() -> ask(door, guest)).isInstanceOf(PeerAuthenticationException.class)
                    .hasMessageContaining(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutASecretAClientsCertificateIsNotANodes(boolean namesHost) throws Exception {
        authority.issueToClient("user", namesHost);
        Optional<TlsFiles> node = tls(authority, authority, "good");
        Optional<TlsFiles> user = tls(authority, authority, "user");
        TransferGuard door = new TransferGuard(known("a/1?"), node, Optional.empty(), node);
        assertThatThrownBy(() -> ask(door, new ClientGuard(known("-"), user, false)))
                .isInstanceOf(PeerAuthenticationException.class)
                .hasMessageContaining("a client's certificate");
        assertThat(ask(door, new ClientGuard(known("-"), node, false)).parts()).isNotEmpty();
        assertThat(ask(door, new ClientGuard(known("a/1"), user, false)).parts()).isNotEmpty();
        assertThat(ask(new TransferGuard(known("-"), node, Optional.empty(), user),
                new ClientGuard(known("-"), user, false)).parts()).as("nodes whose own look alike").isNotEmpty();
    }

    /** A busy client is still writing its handshake when it is refused. A reset would take the reason from it. */
    @Test
    void aRefusedClientMayGoOnWritingForAMoment() throws Exception {
        TransferGuard door = new TransferGuard(known("a/1"), tls(authority, authority, "good"));
        try (TransferServer server = TransferServer.start("127.0.0.1", 0, "c", SOURCE, TIMEOUT, door)) {
            // The server lingers for a second, which a loaded machine can miss now and then.
            assertThat(IntStream.range(0, 20).anyMatch(_ -> takesWritesAfterItsAlert(server.port()))).isTrue();
        }
    }

    private static boolean takesWritesAfterItsAlert(int port) {
        byte[] emptyClientHello = {22, 3, 3, 0, 4, 1, 0, 0, 0};
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(emptyClientHello);
            assertThat(socket.getInputStream().readAllBytes()).as("the alert").isNotEmpty();
            for (int i = 0; i < 5; i++) {
                Thread.sleep(50);
                socket.getOutputStream().write(0);
            }
            return true;
        } catch (IOException reset) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** In TLS 1.3 the client is refused when its handshake is over, and must hear why before it writes to who has hung up. */
    @Test
    void whyACertificateIsRefusedArrivesEveryTime() throws Exception {
        TransferGuard door = new TransferGuard(known("a/1"), tls(authority, authority, "good"));
        ClientGuard guest = new ClientGuard(known("a/1"), tls(other, authority, "good"), false);
        try (TransferServer server = TransferServer.start("127.0.0.1", 0, "c", SOURCE, TIMEOUT, door)) {
            PeerAddress peer = new PeerAddress("127.0.0.1", server.port(), true);
            TransferClient client = new TransferClient("c", TIMEOUT, TIMEOUT, guest);
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> client.fetchState(peer, UUID.randomUUID()))
                        .isInstanceOf(PeerAuthenticationException.class);
            }
        }
    }

    @Test
    void questionsShareOneHandshakeUntilThePeerRestarts() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        TransferGuard door = new TransferGuard(() -> {
            connections.incrementAndGet();
            return secret("a/1");
        }, tls(authority, authority, "good"));
        TransferClient client = new TransferClient("c", TIMEOUT, TIMEOUT,
                new ClientGuard(known("a/1"), tls(authority, authority, "good"), false));
        int port = 0;
        for (int start = 1; start <= 2; start++) {
            try (TransferServer server = TransferServer.start("127.0.0.1", port, "c", SOURCE, TIMEOUT, door)) {
                port = server.port();
                for (int i = 0; i < 3; i++) {
                    assertThat(client.fetchState(new PeerAddress("127.0.0.1", port, true), UUID.randomUUID())
                            .parts()
                            .getFirst()).hasSize(100_000);
                }
                assertThat(connections).hasValue(start);
            }
        }
    }

    /** The peer takes its time to look up its secret, so the connection opens as slowly as one to another region. */
    @Test
    void aPlainConnectionThatOpenedSlowlyServesFurtherQuestionsAlsoAfterAMissingPart() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        TransferGuard door = new TransferGuard(() -> {
            connections.incrementAndGet();
            assertThat(Deadline.after(Ticker.SYSTEM, TIMEOUT).sleep(Duration.ofMillis(50))).isTrue();
            return secret("a/1");
        }, Optional.empty());
        TransferClient client = new TransferClient("c", TIMEOUT, TIMEOUT,
                new ClientGuard(known("a/1"), Optional.empty(), true));
        try (TransferServer server = TransferServer.start("127.0.0.1", 0, "c", SOURCE, TIMEOUT, door)) {
            PeerAddress peer = new PeerAddress("127.0.0.1", server.port(), false);
            for (int i = 0; i < 3; i++) {
                assertThat(client.fetchState(peer, UUID.randomUUID()).parts().getFirst()).hasSize(100_000);
                assertThatThrownBy(() -> client.fetchHoldings(peer, UUID.randomUUID()))
                        .isInstanceOfSatisfying(RefusedException.class,
                                e -> assertThat(e.reason()).isEqualTo(RefusedException.Reason.NOT_HERE));
            }
            assertThat(connections).hasValue(1);
        }
    }

    @Test
    void whoOnlyConnectsIsCutOffAndHoldsNobodyUp() throws IOException, Exception {
        TransferGuard door = new TransferGuard(known("a/1"), tls(authority, authority, "good"));
        try (TransferServer server = TransferServer.start("127.0.0.1", 0, "c", SOURCE, Duration.ofSeconds(1), door);
                Socket silent = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            ClientGuard guest = new ClientGuard(known("a/1"), tls(authority, authority, "good"), false);
            assertThat(new TransferClient("c", TIMEOUT, TIMEOUT, guest)
                    .fetchState(new PeerAddress("127.0.0.1", server.port(), true), UUID.randomUUID())
                    .appliedIndex()).isEqualTo(7);
            silent.setSoTimeout(20_000);
            assertThat(silent.getInputStream().read()).as("the end").isEqualTo(-1);
        }
    }

    @Test
    void callsTravelInsideTls() throws Exception {
        NodeCalls callee = NodeCalls.alone("b");
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        callee.serve("echo", call -> call.send(call.receive(deadline)));
        TransferGuard door = new TransferGuard(known("a/1"), tls(authority, authority, "good"),
                Optional.of(new CallAcceptor("i", callee, Optional.empty())));
        try (TransferServer server = TransferServer.start("127.0.0.1", 0, "c", SOURCE, TIMEOUT, door);
                CallClient client = new CallClient("c",
                        new ClientGuard(known("a/1"), tls(authority, authority, "good"), false));
                PeerCall call = new NodeCalls("a", client, Threads.PLATFORM, Ticker.SYSTEM).open(
                        NodeInfo.of("b", "b", "i", "test", 0, Map.of(PeerAddress.SECURE, "127.0.0.1:" + server.port()),
                                Map.of()),
                        "echo", deadline)) {
            call.send(new byte[2 << 20]);
            assertThat(call.receive(deadline)).hasSize(2 << 20);
        }
    }
}
