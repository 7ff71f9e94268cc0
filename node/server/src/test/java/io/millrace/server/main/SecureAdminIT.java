package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.rpc.CurrentSslContext;
import io.millrace.client.admin.AdminCli;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import io.millrace.server.login.ConfiguredLogins;
import io.millrace.server.rpc.AdminServer;
import io.millrace.server.rpc.FakeAdminSource;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace admin} and an admin RPC over TLS. */
final class SecureAdminIT {
    @TempDir
    private Path dir;
    private TestAuthority ours;
    private TestAuthority others;
    private TestAuthority elsewhere;

    @BeforeEach
    void makeCertificates() throws Exception {
        ours = new TestAuthority(dir.resolve("ours"), "ours");
        ours.issue("node", Duration.ofDays(30));
        others = new TestAuthority(dir.resolve("others"), "others");
        elsewhere = new TestAuthority(dir.resolve("elsewhere"), "elsewhere", "node1.example");
        elsewhere.issue("node", Duration.ofDays(30));
    }

    private TlsFiles load(TestAuthority authority) {
        return TlsFiles.load(new TlsSettings(new Names("certificateFile", "privateKeyFile", "caConfig"),
                authority.file("node.crt"), authority.file("node.key"), null, authority.file("authority.crt"),
                Check.STRICT, List.of()), InstantSource.system());
    }

    private static AdminServer start(Optional<TlsFiles> tls, Check clients) {
        return new FakeAdminSource("node1", 0).serve("127.0.0.1", 0, ConfiguredLogins.ofThisMachine(),
                tls.map(files -> CurrentSslContext.ofServer(files, clients)), Optional.empty());
    }

    private static String members(AdminServer server, String... options) {
        return members(server.port(), options);
    }

    private static String members(int port, String... options) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        AdminCli.run(Stream.concat(Stream.of("members", "--port", Integer.toString(port)), Stream.of(options))
                .toArray(String[]::new), printed, printed);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void whoBelievesTheAuthorityIsAnsweredAlsoWhenTheCertificateHasChanged() throws Exception {
        TlsFiles tls = load(ours);
        try (AdminServer server = start(Optional.of(tls), Check.NONE)) {
            assertThat(members(server, "--secure", "--ca-certificate", ours.file("authority.crt"))).contains("node1");
            assertThat(members(server, "--secure", "--accept-invalid-certificate")).contains("node1");
            makeCertificates();
            tls.look();
            assertThat(members(server, "--secure", "--ca-certificate", ours.file("authority.crt"))).contains("node1");
        }
    }

    @Test
    void othersHearWhatToDo() throws Exception {
        try (AdminServer server = start(Optional.of(load(ours)), Check.NONE)) {
            assertThat(members(server)).contains("a node with rpc_secure needs --secure").hasLineCount(1);
            assertThat(members(server, "--secure")).contains("not signed by a trusted authority");
            assertThat(members(server, "--secure", "--ca-certificate", others.file("authority.crt")))
                    .contains("not signed by a trusted authority");
        }
        try (AdminServer server = start(Optional.of(load(elsewhere)), Check.NONE)) {
            assertThat(members(server, "--secure", "--ca-certificate", elsewhere.file("authority.crt")))
                    .contains("its certificate is not valid for this host name");
        }
        try (AdminServer server = start(Optional.of(load(ours)), Check.STRICT)) {
            assertThat(members(server, "--secure", "--ca-certificate", ours.file("authority.crt")))
                    .contains("requires a client certificate");
        }
        try (AdminServer server = start(Optional.empty(), Check.NONE)) {
            assertThat(members(server, "--secure", "--ca-certificate", ours.file("authority.crt")))
                    .contains("that port does not speak TLS");
        }
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closing.setSoTimeout(30_000);
            CompletableFuture<String> printed = CompletableFuture
                    .supplyAsync(() -> members(closing.getLocalPort(), "--secure"));
            try (Socket socket = closing.accept()) {
                socket.shutdownOutput();
                assertThat(printed.get()).contains("rpc_port").doesNotContain("Pipeline").hasLineCount(1);
            }
        }
    }
}
