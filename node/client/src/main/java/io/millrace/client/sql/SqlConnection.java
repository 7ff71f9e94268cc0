package io.millrace.client.sql;

import com.github.luben.zstd.ZstdInputStream;
import io.millrace.api.http.Credentials;
import io.millrace.api.http.NoticeHeader;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.login.TlsOptions;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.sql.syntax.SqlText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Statements to one server, in one session. One thread runs statements; any thread may {@link #cancel}. */
final class SqlConnection implements NodeLookup, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);
    /** How long a cancelled statement may hold the session before the next one gives up. */
    private static final Duration LOCKED_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOCKED_PAUSE = Duration.ofMillis(100);
    private static final String SESSION_NOT_FOUND = "372";
    private static final String SESSION_IS_LOCKED = "373";

    private final SqlOptions options;
    private final String password;
    private final Optional<Supplier<String>> bearer;
    private final HttpClient http;
    private final String sessionId = UUID.randomUUID().toString();
    private final List<String> notices = new ArrayList<>();
    private boolean sessionKnown;
    private boolean sessionLost;
    private volatile boolean cancelled;
    private volatile @Nullable CompletableFuture<HttpResponse<InputStream>> running;
    private volatile @Nullable InputStream reading;

    /** @throws UsageException when a certificate or the token cannot be used */
    SqlConnection(SqlOptions options, String password) {
        this.options = options;
        this.password = password;
        this.bearer = options.token()
                .authorization(options.password().isGiven() || !options.user().equals(Credentials.DEFAULT_USER),
                        System.getenv());
        HttpClient.Builder builder = HttpClient.newBuilder().version(Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        try {
            options.tls().load().ifPresent(tls -> builder.sslContext(tls.context()));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        this.http = builder.build();
    }

    /** What one statement answered, and how long it took. */
    record Outcome(boolean hasRows, QuerySummary summary, double elapsedSeconds) {
        Outcome plus(Outcome next) {
            return new Outcome(hasRows, summary.plus(next.summary), elapsedSeconds + next.elapsedSeconds);
        }
    }

    /**
     * Runs one statement and writes its rows.
     *
     * @throws ClientFailure with the server's text, or a sentence about the connection
     */
    Outcome execute(StatementBody body, String queryId, String format, OutputStream out)
            throws ClientFailure, InterruptedException {
        cancelled = false;
        long startNs = System.nanoTime();
        Deadline deadline = Deadline.after(Ticker.SYSTEM, LOCKED_TIMEOUT);
        while (true) {
            HttpResponse<InputStream> response = open(options.switches().compresses() ? body.compressed() : body,
                    queryId, format);
            try (InputStream answer = response.headers().firstValue(StatementBody.ENCODING).isPresent()
                    ? new ZstdInputStream(response.body())
                    : response.body()) {
                if (isSuccess(response)) {
                    sessionKnown = true;
                    response.headers()
                            .allValues(NoticeHeader.NAME)
                            .forEach(value -> notices.add(NoticeHeader.decode(value)));
                    return copy(response, answer, out, startNs);
                }
                String code = errorCode(response);
                if (code.equals(SESSION_IS_LOCKED) && !cancelled
                        && Retry.every(LOCKED_PAUSE).pauseInterruptibly(deadline)) {
                    continue;
                }
                if (code.equals(SESSION_NOT_FOUND) && sessionKnown) {
                    sessionKnown = false;
                    sessionLost = true;
                } else {
                    sessionKnown = sessionKnown || !code.isEmpty();
                    throw new ClientFailure(new String(answer.readAllBytes(), StandardCharsets.UTF_8).stripTrailing());
                }
            } catch (IOException e) {
                throw broken(e);
            } finally {
                reading = null;
                running = null;
            }
        }
    }

    /** The notices that the server has sent since the last call. */
    List<String> takeNotices() {
        List<String> taken = List.copyOf(notices);
        notices.clear();
        return taken;
    }

    /** Whether the server forgot the session since this was last asked, and with it what USE and SET had changed. */
    boolean takeSessionLost() {
        boolean lost = sessionLost;
        sessionLost = false;
        return lost;
    }

    private HttpResponse<InputStream> open(StatementBody body, String queryId, String format)
            throws ClientFailure, InterruptedException {
        HttpRequest.Builder builder = request(uri(queryId, format, body.parameters()));
        body.headers().forEach(builder::header);
        InputStream bytes = body.bytes().get();
        HttpRequest request = builder
                .POST(bytes instanceof ByteArrayInputStream whole ? BodyPublishers.ofByteArray(whole.readAllBytes())
                        : BodyPublishers.ofInputStream(() -> bytes))
                .build();
        CompletableFuture<HttpResponse<InputStream>> future = http.sendAsync(request, headers -> new AnswerStream());
        running = future;
        try {
            HttpResponse<InputStream> answer = future.get();
            reading = answer.body();
            return answer;
        } catch (ExecutionException e) {
            if (cancelled) {
                throw new ClientFailure("Cancelled.", e);
            }
            if (!(e.getCause() instanceof IOException io)) {
                throw new ClientFailure(String.valueOf(e.getCause()), e);
            }
            ClientFailure failure = broken(io);
            throw options.tls().isSecure() || io instanceof ConnectException
                    ? failure
                    : new ClientFailure(failure.getMessage() + " If that port is the node's https_port, add --secure.",
                            e);
        } catch (CancellationException e) {
            throw new ClientFailure("Cancelled.", e);
        }
    }

    @Override
    public List<List<String>> rows(String query) throws ClientFailure, InterruptedException {
        return text(lookUp(query, false)).lines().map(line -> List.of(line.split("\t", -1))).toList();
    }

    /** The database in which the next statement will run. */
    String currentDatabase() throws ClientFailure, InterruptedException {
        return askSession("SELECT currentDatabase()");
    }

    /** The value that the next statement will have, unless it sets its own. */
    String setting(String name) throws ClientFailure, InterruptedException {
        String given = options.parameters().get(name);
        return given != null ? given : askSession("SELECT getSetting(" + SqlText.string(name) + ")");
    }

    private String askSession(String query) throws ClientFailure, InterruptedException {
        HttpResponse<String> answer = lookUp(query, sessionKnown);
        return text(errorCode(answer).equals(SESSION_NOT_FOUND) ? lookUp(query, false) : answer).stripTrailing();
    }

    private HttpResponse<String> lookUp(String query, boolean inSession) throws ClientFailure, InterruptedException {
        StringBuilder parameters = new StringBuilder("default_format=TabSeparatedRaw&log_queries=0");
        if (inSession) {
            addSession(parameters);
        }
        try {
            return http.send(
                    request(URI.create(server() + "/?" + parameters)).timeout(LOOKUP_TIMEOUT)
                            .POST(BodyPublishers.ofString(query))
                            .build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new ClientFailure("No answer from " + server() + ".", e);
        }
    }

    /** A query outside the session, as JSONEachRow. */
    String json(String query, Duration timeout) throws ClientFailure, InterruptedException {
        return text(sendWithin(
                request(URI.create(server() + "/?default_format=JSONEachRow")).POST(BodyPublishers.ofString(query)),
                timeout));
    }

    /** Asks {@code /ready}, which needs no login. */
    ReadyAnswer readiness() throws ClientFailure, InterruptedException {
        HttpResponse<String> answer = sendWithin(HttpRequest.newBuilder(URI.create(server() + "/ready")),
                CONNECT_TIMEOUT);
        return ReadyAnswer.of(answer.statusCode(), answer.body())
                .orElseThrow(() -> new ClientFailure(
                        server() + " does not answer as a Millrace node does. Is that port its http_port?"));
    }

    private HttpResponse<String> sendWithin(HttpRequest.Builder request, Duration timeout)
            throws ClientFailure, InterruptedException {
        try {
            return http.send(request.timeout(timeout).build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        } catch (HttpTimeoutException e) {
            throw new ClientFailure("No answer from " + server() + " within " + timeout.toSeconds() + " s.", e);
        } catch (IOException e) {
            throw e instanceof ConnectException || options.tls().isSecure()
                    ? broken(e)
                    : new ClientFailure("The connection to " + server()
                            + " broke. If that port is the node's https_port, add --secure.", e);
        }
    }

    private static String text(HttpResponse<String> answer) throws ClientFailure {
        if (!isSuccess(answer)) {
            throw new ClientFailure(answer.body().stripTrailing());
        }
        return answer.body();
    }

    /** After a progress header, an error has the status 200. */
    private static boolean isSuccess(HttpResponse<?> answer) {
        return answer.statusCode() == 200 && errorCode(answer).isEmpty();
    }

    private static String errorCode(HttpResponse<?> answer) {
        return answer.headers().firstValue("X-ClickHouse-Exception-Code").orElse("");
    }

    private HttpRequest.Builder request(URI uri) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (bearer.isPresent()) {
            return request.header("Authorization", bearer.get().get());
        }
        addText(request, "X-ClickHouse-User", options.user());
        return password.isEmpty() && options.tls().certificate().isPresent()
                ? request.header("X-ClickHouse-SSL-Certificate-Auth", "on")
                : addText(request, "X-ClickHouse-Key", password);
    }

    /** A header carries only printable ASCII, and loses the spaces at its ends. Other text is encoded as RFC 8187 says. */
    private static HttpRequest.Builder addText(HttpRequest.Builder request, String name, String text) {
        return text.matches("[ -~]*") && text.equals(text.strip()) ? request.header(name, text)
                : request.header(name + "*",
                        "UTF-8''" + URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20"));
    }

    private void addSession(StringBuilder query) {
        add(query, "session_id", sessionId);
        add(query, "session_timeout", "3600");
        if (sessionKnown) {
            add(query, "session_check", "1");
        }
    }

    private URI uri(String queryId, String format, Map<String, String> more) {
        StringBuilder query = new StringBuilder();
        more.forEach((name, value) -> add(query, name, value));
        add(query, "default_format", format);
        add(query, "query_id", queryId);
        addSession(query);
        options.parameters().forEach((name, value) -> add(query, name, value));
        return URI.create(server() + "/?" + query);
    }

    private String server() {
        return urlOf(options);
    }

    static String urlOf(SqlOptions options) {
        String host = options.host().contains(":") ? "[" + options.host() + "]" : options.host();
        return (options.tls().isSecure() ? "https://" : "http://") + host + ":" + options.port();
    }

    private static void add(StringBuilder query, String name, String value) {
        query.append(query.isEmpty() ? "" : "&")
                .append(URLEncoder.encode(name, StandardCharsets.UTF_8))
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8));
    }

    private Outcome copy(HttpResponse<InputStream> answer, InputStream in, OutputStream out, long startNs)
            throws ClientFailure {
        boolean isFinal = answer.headers().firstValue("Transfer-Encoding").isEmpty();
        String tag = answer.headers().firstValue("X-ClickHouse-Exception-Tag").orElse("");
        ExceptionTail tail = new ExceptionTail(new Target(out), tag);
        IOException cutOff = null;
        byte[] buffer = new byte[1 << 16];
        try {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                tail.write(buffer, 0, n);
            }
        } catch (IOException e) {
            cutOff = e;
        }
        try {
            Optional<String> failure = tail.finish();
            out.flush();
            if (failure.isPresent()) {
                throw new ClientFailure(failure.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (cutOff != null) {
            throw broken(cutOff);
        }
        QuerySummary summary = QuerySummary
                .parse(answer.headers().firstValue("X-ClickHouse-Summary").orElse(""), isFinal);
        return new Outcome(answer.headers().firstValue("X-ClickHouse-Format").isPresent(), summary,
                (System.nanoTime() - startNs) / 1e9);
    }

    /** Keeps failures of our own output apart from those of the connection. */
    private static final class Target extends ResultSink {
        private final OutputStream out;

        Target(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(byte[] source, int from, int count) {
            try {
                if (count > 0) {
                    out.write(source, from, count);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private ClientFailure broken(IOException cause) {
        String where = server();
        if (cancelled) {
            return new ClientFailure("Cancelled.", cause);
        }
        Optional<String> distrust = options.tls().isSecure() ? TlsOptions.explain(cause) : Optional.empty();
        if (distrust.isPresent()) {
            return new ClientFailure("No connection to " + where + ": " + distrust.get() + ".", cause);
        }
        return cause instanceof ConnectException
                ? new ClientFailure(
                        "Cannot connect to " + where + ". Is a node running there? Start one with ./millrace"
                                + " demo or ./millrace server, or say where it is with --host and --port.",
                        cause)
                : new ClientFailure("The connection to " + where + " broke: " + cause
                        + ". Whether the statement was done is not known.", cause);
    }

    /** Ends the running statement by closing its connection, which the server answers by killing it. */
    void cancel() {
        cancelled = true;
        CompletableFuture<?> future = running;
        if (future != null) {
            future.cancel(true);
        }
        InputStream body = reading;
        if (body != null) {
            try {
                body.close();
            } catch (IOException e) {
                // The goal was to end the connection; the reading thread reports that it has ended.
            }
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
