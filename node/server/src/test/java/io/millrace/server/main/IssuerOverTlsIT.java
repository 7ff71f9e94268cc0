package io.millrace.server.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.server.config.OidcSection;
import io.millrace.server.login.token.CodeFlow;
import io.millrace.server.login.token.IssuedTokens;
import io.millrace.server.login.token.IssuerPages;
import io.millrace.server.login.token.MockIssuer;
import io.millrace.server.outbound.RareRequests;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node's requests to an issuer with a certificate, without a node. */
final class IssuerOverTlsIT {
    private static final TlsSettings.Names NAMES = new TlsSettings.Names("certificate", "key", "caConfig");
    private static final String CLIENT = "console";

    private TestAuthority authority;
    private HttpsServer server;
    private MockIssuer issuer;
    private volatile String idToken = "";
    private volatile String lastForm = "";
    private String moreKeys = "";

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        authority = new TestAuthority(dir, "ours");
        authority.issue("issuer", Duration.ofDays(50));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsFiles.load(new TlsSettings(NAMES,
                authority.file("issuer.crt"), authority.file("issuer.key"), null, null, TlsSettings.Check.NONE,
                List.of()),
                InstantSource.system()).context()));
        issuer = new MockIssuer("https://127.0.0.1:" + server.getAddress().getPort());
        issuer.serveAt(server);
        serve("/.well-known", () -> """
                {"issuer": "%1$s", "jwks_uri": "%1$s/keys", "token_endpoint": "%1$s/token"}"""
                .formatted(issuer.address()));
        serve("/token",
                () -> "{\"id_token\": \"%s\", \"access_token\": \"%s\"}".formatted(idToken, issuer.sign(ann())));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void serve(String path, Supplier<String> text) {
        server.createContext(path, exchange -> {
            try (exchange) {
                if (exchange.getRequestMethod().equals("POST")) {
                    lastForm = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                }
                byte[] page = text.get().getBytes(UTF_8);
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
    }

    private JWTClaimsSet.Builder ann() {
        return issuer.claims("ann", Instant.now().plusSeconds(3600));
    }

    private Optional<OidcSection> section() {
        return OidcSection.parse(ConfigFiles.ofYaml("oidc: {issuer: '%s', audience: %s, client_id: %s%s}"
                .formatted(issuer.address(), MockIssuer.AUDIENCE, CLIENT, moreKeys)));
    }

    /** As with {@code verificationMode: none} or AcceptCertificateHandler in {@code openSSL.client}. */
    private static TlsSettings believingAll(@Nullable String authorities) {
        return new TlsSettings(NAMES, null, null, null, authorities, TlsSettings.Check.NONE, List.of());
    }

    private IssuedTokens tokens(TlsSettings tls) {
        return new IssuedTokens(this::section, IssuerPages.overHttp(tls), InstantSource.system());
    }

    private String signOn(TlsSettings tls) throws Exception {
        return new CodeFlow(this::section, IssuerPages.overHttp(tls), new RareRequests(tls), tokens(tls))
                .redeem("code", "verifier", "https://127.0.0.1/ui/", "nonce");
    }

    @Test
    void itsCertificateIsCheckedEvenIfNoOtherIs() {
        String token = issuer.sign(ann());
        assertThat(tokens(believingAll(authority.file("authority.crt"))).verify(token).name()).isEqualTo("ann");
        assertThatThrownBy(() -> tokens(believingAll(null)).verify(token))
                .hasMessageContaining("cannot read the issuer's keys");
        assertThatThrownBy(() -> signOn(believingAll(null))).isInstanceOf(SSLHandshakeException.class);
    }

    /** OpenID Connect Core 1.0, section 3.1.3.7. */
    @Test
    void anIdTokenThatWasIssuedToAnotherClientEndsASignOn() throws Exception {
        TlsSettings tls = believingAll(authority.file("authority.crt"));
        JWTClaimsSet.Builder claims = ann().audience(List.of(CLIENT, "other")).claim("nonce", "nonce");
        idToken = issuer.sign(claims.claim("azp", CLIENT));
        assertThat(tokens(tls).verify(signOn(tls)).name()).isEqualTo("ann");
        idToken = issuer.sign(claims.claim("azp", "other"));
        assertThatThrownBy(() -> signOn(tls)).hasMessageContaining("for another client");
    }

    @Test
    void theSecretOfTheClientGoesToTheTokenEndpoint() throws Exception {
        TlsSettings tls = believingAll(authority.file("authority.crt"));
        idToken = issuer.sign(ann().audience(CLIENT).claim("nonce", "nonce"));
        signOn(tls);
        assertThat(lastForm).contains("code_verifier=verifier").doesNotContain("client_secret");
        moreKeys = ", client_secret: 'hush&+'";
        signOn(tls);
        assertThat(lastForm.split("&", -1)).contains("code_verifier=verifier", "client_secret=hush%26%2B");
        assertThat(section().toString()).doesNotContain("hush");
    }
}
