package io.millrace.server.formatschema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.server.config.RegistryLogin;
import io.millrace.server.config.RegistryLogin.ClientCredentials;
import io.millrace.server.config.RegistryLogin.FixedToken;
import io.millrace.server.config.RegistryLogin.TokenFile;
import io.millrace.server.formatschema.RegistryFailure.Kind;
import io.millrace.server.outbound.RareRequests;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tokens that the section {@code schema_registries} gives the node. No failure shows a token or secret. Any thread. */
final class BearerTokens {
    private static final int MAX_FILE_BYTES = 64 << 10;
    /** For a token that does not say how long it lasts. */
    private static final long USUAL_LIFE_SECONDS = 300;
    private static final long LONGEST_LIFE_SECONDS = 86_400;

    private record Granted(ClientCredentials client, String token, long renewAtNs) {}

    private final Supplier<List<RegistryLogin>> logins;
    private final RareRequests http;
    /** By the URL of the login. */
    private final Map<String, Granted> granted = new ConcurrentHashMap<>();

    BearerTokens(Supplier<List<RegistryLogin>> logins, RareRequests http) {
        this.logins = logins;
        this.http = http;
    }

    /** The headers of a request to that registry; none if it has no login. */
    Map<String, String> headers(RegistryAddress address, RegistryLimits limits)
            throws RegistryFailure, InterruptedException {
        RegistryLogin login = find(address);
        if (login == null) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>(login.headers());
        headers.put("Authorization", "Bearer " + switch (login.source()) {
            case FixedToken fixed -> fixed.token();
            case TokenFile file -> read(file.path());
            case ClientCredentials client -> tokenOf(login.url(), client, limits);
        });
        return headers;
    }

    /** The registry has refused the token. Returns whether the next request gets a new one. */
    boolean forget(RegistryAddress address) {
        RegistryLogin login = find(address);
        return login != null && granted.remove(login.url()) != null;
    }

    private @Nullable RegistryLogin find(RegistryAddress address) {
        return logins.get().stream().filter(login -> login.covers(address.base())).findFirst().orElse(null);
    }

    /** Requests are rare, so the file is read for each. Windows may have saved it as UTF-16, or with a byte order mark. */
    private static String read(Path file) throws RegistryFailure {
        String named = "The schema registry's bearer_token_file " + file;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            boolean isWide = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe;
            String token = new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
            if (bytes.length > MAX_FILE_BYTES || !RegistryLogin.isToken(token)) {
                throw new RegistryFailure(Kind.REFUSED,
                        named + " must have the token alone, as one word of ASCII characters");
            }
            return token;
        } catch (IOException e) {
            throw new RegistryFailure(Kind.REFUSED, named + " cannot be read: " + e);
        }
    }

    private String tokenOf(String registry, ClientCredentials client, RegistryLimits limits)
            throws RegistryFailure, InterruptedException {
        long nowNs = System.nanoTime();
        Granted last = granted.get(registry);
        if (last != null && last.client().equals(client) && nowNs - last.renewAtNs() < 0) {
            return last.token();
        }
        JsonNode answer = request(client, limits);
        String token = answer.path("access_token").asText("");
        if (!RegistryLogin.isToken(token)) {
            throw failure(Kind.REFUSED, client, "gave no usable access_token");
        }
        long lifeSeconds = Math.clamp(answer.path("expires_in").asLong(USUAL_LIFE_SECONDS), 0, LONGEST_LIFE_SECONDS);
        granted.put(registry, new Granted(client, token, nowNs + TimeUnit.SECONDS.toNanos(lifeSeconds) / 5 * 4));
        return token;
    }

    /** RFC 6749, sections 4.4 and 2.3.1. */
    private JsonNode request(ClientCredentials client, RegistryLimits limits)
            throws RegistryFailure, InterruptedException {
        String user = encoded(client.clientId()) + ":" + encoded(client.secret());
        HttpRequest request = HttpRequest.newBuilder(client.tokenUrl())
                .header("Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "grant_type=client_credentials"
                                + (client.scope().isEmpty() ? "" : "&scope=" + encoded(client.scope()))))
                .build();
        try {
            HttpResponse<String> response = http.send(request, limits.connect(), limits.request());
            int status = response.statusCode();
            if (status != 200) {
                boolean isAway = status >= 500 || status == 429;
                throw failure(isAway ? Kind.AWAY : Kind.REFUSED, client,
                        "answered with HTTP " + status
                                + (isAway ? "" : ". Check token_url, client_id, client_secret and scope"));
            }
            return RegistryApi.JSON.readTree(response.body());
        } catch (JsonProcessingException _) {
            throw failure(Kind.REFUSED, client, "answered without JSON. Check token_url");
        } catch (IOException e) {
            throw failure(Kind.AWAY, client,
                    "cannot be reached: " + Objects.requireNonNullElse(e.getMessage(), "no connection"));
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static RegistryFailure failure(Kind kind, ClientCredentials client, String what) {
        return new RegistryFailure(kind, "The schema registry's OAuth server (" + client + ") " + what);
    }
}
