package io.millrace.server.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.server.login.token.MockIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The mock issuer with the authorization code flow. Whoever comes is ann. It also has a blank page of another origin. Thread-safe. */
final class SignOnSite implements AutoCloseable {
    private static final String CLIENT = "console";

    enum Fault {
        NONE, OTHER_STATE, OTHER_NONCE
    }

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            0);
    private final MockIssuer issuer = new MockIssuer("http://127.0.0.1:" + port());
    private final Map<String, Map<String, String>> askedByCode = new ConcurrentHashMap<>();
    private volatile Fault fault = Fault.NONE;

    SignOnSite() throws IOException {
        issuer.serveAt(server);
        server.createContext("/.well-known",
                exchange -> send(exchange, 200,
                        """
                {"issuer": "%1$s", "jwks_uri": "%1$s/keys", "authorization_endpoint": "%1$s/authorize", "token_endpoint": "%1$s/token"}"""
                                .formatted(issuer.address())));
        server.createContext("/authorize", this::authorize);
        server.createContext("/token", this::redeem);
        server.createContext("/blank", exchange -> send(exchange, 200, "<!doctype html><title>Another origin</title>"));
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** For the node's configuration. */
    String keys() {
        return "oidc: {issuer: '%s', audience: %s, client_id: %s}\n".formatted(issuer.address(), MockIssuer.AUDIENCE,
                CLIENT);
    }

    void fault(Fault next) {
        fault = next;
    }

    String expiredToken() {
        return issuer.sign(issuer.claims("ann", Instant.EPOCH));
    }

    private void authorize(HttpExchange exchange) throws IOException {
        Map<String, String> asked = fields(exchange.getRequestURI().getRawQuery());
        String code = UUID.randomUUID().toString();
        askedByCode.put(code, asked);
        exchange.getResponseHeaders()
                .set("Location", asked.get("redirect_uri") + "?code=" + code + "&state="
                        + (fault == Fault.OTHER_STATE ? "x" : asked.get("state")));
        send(exchange, 302, "Found");
    }

    private void redeem(HttpExchange exchange) throws IOException {
        Map<String, String> grant = fields(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        Map<String, String> asked = askedByCode.remove(grant.get("code"));
        if (asked == null || !challengeOf(grant.get("code_verifier")).equals(asked.get("code_challenge"))
                || !grant.get("redirect_uri").equals(asked.get("redirect_uri"))
                || !grant.get("client_id").equals(CLIENT)) {
            send(exchange, 400, "{\"error\": \"invalid_grant\"}");
            return;
        }
        Instant expiry = Instant.now().plusSeconds(3600);
        String idToken = issuer.sign(
                issuer.claims("ann", expiry)
                        .audience(CLIENT)
                        .claim("nonce", fault == Fault.OTHER_NONCE ? "x" : asked.get("nonce")));
        send(exchange, 200, "{\"id_token\": \"%s\", \"access_token\": \"%s\"}".formatted(idToken,
                issuer.sign(issuer.claims("ann", expiry))));
    }

    private static String challengeOf(String verifier) {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static Map<String, String> fields(String form) {
        return Stream.of(form.split("&", -1))
                .map(field -> field.split("=", 2))
                .collect(Collectors.toMap(field -> field[0], field -> URLDecoder.decode(field[1], UTF_8)));
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, text.length());
            exchange.getResponseBody().write(text.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
