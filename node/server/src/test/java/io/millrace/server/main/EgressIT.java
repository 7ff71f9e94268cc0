package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.coordination.egress.Egress;
import io.millrace.coordination.egress.ProxyRules;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3Store;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** S3's client and the catalog's, through a proxy with a password, to a server with a private authority. Only the proxy knows its name. */
final class EgressIT {
    private static final TlsSettings.Names NAMES = new TlsSettings.Names("certificate", "key", "caConfig");
    private static final String URL = "https://store.invalid/bucket";

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private TestAuthority authority;
    private HttpsServer server;
    private ServerSocket proxy;
    private volatile boolean wantsLogin = true;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        authority = new TestAuthority(dir, "ours", "store.invalid");
        authority.issue("store", Duration.ofDays(50));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                requests.add(exchange.getRequestMethod() + " "
                        + exchange.getRequestHeaders().containsKey("Proxy-Authorization"));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.load(
                new TlsSettings(NAMES, authority.file("store.crt"),
                        authority.file("store.key"), null, null, TlsSettings.Check.NONE, List.of()),
                InstantSource.system()).context()));
        server.start();
        proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        var _ = threads.submit(() -> {
            while (!proxy.isClosed()) {
                Socket client = proxy.accept();
                var _ = threads.submit(() -> tunnel(client));
            }
            return true;
        });
    }

    private long tunnel(Socket client) throws IOException {
        try (client; Socket behind = new Socket(InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
            BufferedReader head = new BufferedReader(
                    new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
            if (head.lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList()
                    .stream()
                    .noneMatch(line -> line.endsWith("Basic dTpw"))
                    && wantsLogin) {
                client.getOutputStream()
                        .write("HTTP/1.1 407 Who\r\nProxy-Authenticate: Basic realm=\"p\"\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                return 0;
            }
            client.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            var _ = threads.submit(() -> behind.getInputStream().transferTo(client.getOutputStream()));
            return client.getInputStream().transferTo(behind.getOutputStream());
        }
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        server.stop(0);
        threads.shutdownNow();
    }

    /** As with {@code verificationMode: none}. */
    private Egress egress(@Nullable String authorities) {
        String url = "http://u:p@127.0.0.1:" + proxy.getLocalPort();
        return new Egress(new ProxyRules(_ -> null, Map.of("HTTPS_PROXY", url, "http_proxy", url)::get),
                Optional.of(new TlsSettings(NAMES, null, null, null, authorities, TlsSettings.Check.NONE, List.of())));
    }

    private static void put(Egress egress, String url) {
        try (S3Store store = new S3Store(S3Address.parse(url), new S3Login.Keys("key", "secret", ""), Optional.empty(),
                new S3Options(egress, S3Encryption.DEFAULT, false, false, true, false),
                new S3Limits(1, Duration.ofMillis(1), Duration.ofSeconds(30), 6, 1))) {
            store.put("a", new byte[1]);
        }
    }

    private static int get(Egress egress, String url) throws Exception {
        try (HttpClient client = egress.newClient().build()) {
            return client
                    .send(egress.proxies().withLogin(HttpRequest.newBuilder(URI.create(url)).build()),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    @Test
    void bothClientsPassTheProxyAndTrustTheAuthority() throws Exception {
        put(egress(authority.file("authority.crt")), URL);
        assertThat(get(egress(null), "http://store.invalid")).isEqualTo(200);
        // The JDK reads once, perhaps in an earlier test, whether a tunnel may have a login.
        wantsLogin = false;
        assertThat(get(egress(authority.file("authority.crt")), URL)).isEqualTo(200);
        assertThat(requests).containsExactly("PUT false", "GET false");
    }

    @Test
    void neitherTakesAnotherAuthorityOrName(@TempDir Path dir) throws Exception {
        wantsLogin = false;
        for (Egress egress : List.of(egress(null), egress(new TestAuthority(dir, "theirs").file("authority.crt")))) {
            assertThatThrownBy(() -> put(egress, URL)).hasMessageContaining("PKIX");
            assertThatThrownBy(() -> get(egress, URL)).hasMessageContaining("PKIX");
        }
        Egress trusting = egress(authority.file("authority.crt"));
        assertThatThrownBy(() -> put(trusting, "https://other.invalid/bucket")).hasMessageContaining("other.invalid")
                .hasStackTraceContaining("javax.net.ssl");
        assertThatThrownBy(() -> get(trusting, "https://other.invalid")).hasMessageContaining("No subject alternative");
        assertThat(requests).isEmpty();
    }
}
