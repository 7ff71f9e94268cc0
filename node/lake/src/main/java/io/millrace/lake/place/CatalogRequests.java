package io.millrace.lake.place;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakePlace;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Requests to a REST catalog, with its login. Not the library's client: that follows redirects, repeats commits, starts threads, and
 * goes to hosts that the catalog names without asking. Owned by one thread.
 */
final class CatalogRequests implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 64 << 20;
    private static final int SHOWN_CHARS = 500;
    private static final String DELEGATION = "X-Iceberg-Access-Delegation";
    /** Also for a token server that names no lifetime. */
    private static final long LONGEST_TOKEN_SECONDS = 86_400;
    private static final ObjectMapper JSON = new ObjectMapper();

    record Answer(int status, String body) {
        boolean isSuccess() {
            return status / 100 == 2;
        }
    }

    private final LakePlace.InCatalog place;
    private final LakeAccess access;
    private final HttpClient http;
    private String token;

    CatalogRequests(LakePlace.InCatalog place, LakeAccess access) {
        this.place = place;
        this.access = access;
        this.token = place.login() instanceof CatalogLogin.Bearer(String given) ? checked(given) : "";
        this.http = access.egress()
                .newClient()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(place.timeout())
                .build();
    }

    /** The JDK would refuse it too, with the token in the message. */
    private static String checked(String token) {
        if (!token.matches("[!-~]+")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The token of the Iceberg catalog must be one word of ASCII characters");
        }
        return token;
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static URI below(URI url, String path) {
        return URI.create(url.toString().replaceAll("/+$", "") + "/v1/" + path);
    }

    Answer get(URI url) {
        return call(HttpRequest.newBuilder(url), false);
    }

    /** Asks for keys to the table's files too. */
    Answer getWithKeys(URI url) {
        return call(HttpRequest.newBuilder(url).header(DELEGATION, "vended-credentials"), false);
    }

    /** @throws UnknownOutcomeException the request may have arrived, but no answer has */
    Answer post(URI url, String json) {
        return call(HttpRequest.newBuilder(url)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json)), true);
    }

    private Answer call(HttpRequest.Builder request, boolean isChange) {
        if (place.login() instanceof CatalogLogin.Client client) {
            token = access.token().find(place.url(), client).orElse("");
            if (!token.isEmpty()) {
                Answer answer = send(signed(request), isChange);
                // Some gateways answer 403 to an old token, and some catalogs to every request for keys.
                boolean isStale = answer.status() == 401 || answer.status() == 419
                        || (answer.status() == 403 && request.build().headers().firstValue(DELEGATION).isEmpty());
                if (!isStale) {
                    return answer;
                }
            }
            token = newToken(client);
        }
        return send(signed(request), isChange);
    }

    private HttpRequest signed(HttpRequest.Builder request) {
        request.setHeader("Accept", "application/json");
        return (token.isEmpty() ? request : request.setHeader("Authorization", "Bearer " + token)).build();
    }

    private String newToken(CatalogLogin.Client client) {
        String form = "grant_type=client_credentials"
                + (client.id().isEmpty() ? "" : "&client_id=" + encoded(client.id()))
                + "&client_secret=" + encoded(client.secret()) + "&scope="
                + encoded(client.scope().isEmpty() ? "catalog" : client.scope());
        Answer answer = send(
                HttpRequest.newBuilder(client.tokenUrl().orElseGet(() -> below(place.url(), "oauth/tokens")))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form))
                        .build(),
                false);
        JsonNode granted = json(answer, "get a token");
        String fresh = checked(granted.path("access_token").asText());
        access.token()
                .keep(place.url(), client, fresh, Duration.ofSeconds(
                        Math.clamp(granted.path("expires_in").asLong(LONGEST_TOKEN_SECONDS), 0,
                                LONGEST_TOKEN_SECONDS)));
        return fresh;
    }

    private Answer send(HttpRequest request, boolean isChange) {
        access.checkUrl(request.uri());
        CompletableFuture<HttpResponse<String>> sent = http.sendAsync(access.egress().proxies().withLogin(request),
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_ANSWER_BYTES));
        String why;
        boolean mayHaveArrived = true;
        try {
            HttpResponse<String> response = sent.get(place.timeout().toMillis(), TimeUnit.MILLISECONDS);
            return new Answer(response.statusCode(), response.body());
        } catch (ExecutionException e) {
            mayHaveArrived = !(e.getCause() instanceof ConnectException
                    || e.getCause() instanceof HttpConnectTimeoutException);
            why = mayHaveArrived ? hidden(String.valueOf(e.getCause())) : "cannot connect";
        } catch (TimeoutException e) {
            why = "no answer within " + place.timeout().toMillis() + " ms";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            why = "interrupted";
        }
        sent.cancel(true);
        String message = "A request of the Iceberg catalog to " + shown(request.uri()) + " failed: " + why;
        throw isChange && mayHaveArrived ? new UnknownOutcomeException(message)
                : new UserException(ErrorCode.NETWORK_ERROR, message);
    }

    /** Without a user or a query. */
    static String shown(URI url) {
        return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort())
                + url.getRawPath();
    }

    /** The body of a success. A body that is not JSON is never shown, because it may hold keys. */
    JsonNode json(Answer answer, String action) {
        if (!answer.isSuccess()) {
            throw refusal(answer, action);
        }
        return parsed(answer).filter(JsonNode::isObject)
                .orElseThrow(() -> new UserException(ErrorCode.RECEIVED_ERROR_FROM_REMOTE_IO_SERVER,
                        "Cannot " + action + ": the answer of the Iceberg catalog " + shown(place.url())
                                + " is not a JSON object"));
    }

    private static Optional<JsonNode> parsed(Answer answer) {
        try {
            return Optional.of(JSON.readTree(answer.body()));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    /** The catalog's own error message. */
    private String reasonOf(Answer answer) {
        String reason = hidden(parsed(answer).map(json -> json.path("error").isObject()
                ? json.path("error").path("message").asText()
                : json.path("error_description").asText(json.path("error").asText(json.path("message").asText())))
                .orElse(""));
        return reason.substring(0, Math.min(reason.length(), SHOWN_CHARS));
    }

    UserException refusal(Answer answer, String action) {
        String reason = reasonOf(answer);
        return new UserException(ErrorCode.RECEIVED_ERROR_FROM_REMOTE_IO_SERVER,
                "Cannot " + action + ": the Iceberg catalog " + shown(place.url()) + " answered with status "
                        + answer.status()
                        + (answer.status() / 100 == 3 ? ", and redirects are not followed" : "")
                        + (reason.isEmpty() ? "" : ": " + reason));
    }

    private String hidden(String text) {
        String secret = place.login() instanceof CatalogLogin.Client client ? client.secret() : "";
        String rest = text;
        for (String each : List.of(token, secret, encoded(secret))) {
            rest = each.isEmpty() ? rest : rest.replace(each, "[HIDDEN]");
        }
        return rest;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
