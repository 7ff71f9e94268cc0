package io.millrace.mock;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** A schema registry on the loopback interface, below a path and with a password. Any thread. */
public final class MockRegistry implements AutoCloseable {
    public static final String PASSWORD = "s3cr/et+";
    /** For {@link #failWith}: closes connections without an answer. */
    public static final int HANG_UP = -1;
    /** For {@link #failWith}: never answers. */
    public static final int SILENCE = -2;
    private static final String PATH = "/apis/ccompat/v7";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final Map<String, Object> answers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger lastId = new AtomicInteger();
    private final AtomicInteger denials = new AtomicInteger();
    private volatile int failure;
    private volatile String token = "";
    private volatile Map<String, List<String>> lastHeaders = Map.of();

    public MockRegistry() throws IOException {
        this(HttpServer.create());
    }

    private MockRegistry(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PATH, this::serve);
        server.start();
    }

    public static MockRegistry withTls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new MockRegistry(server);
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://key:" + PASSWORD + "@localhost:"
                + server.getAddress().getPort() + PATH;
    }

    /** Adds version 1 of a subject and returns its id. {@code references} are subjects, imported by the same names. */
    public int add(String subject, String type, String text, String... references) {
        int id = lastId.incrementAndGet();
        Map<String, ?> answer = Map.of("schemaType", type, "schema", text, "references",
                Stream.of(references).map(name -> Map.of("name", name, "subject", name, "version", 1)).toList());
        answers.put("/schemas/ids/" + id, answer);
        answers.put("/subjects/" + subject + "/versions/1", answer);
        answers.put("/subjects/" + subject + "/versions/latest", Map.of("id", id, "schema", text));
        return id;
    }

    /** Answers a path with this object as JSON, or with this HTTP status. A path with its query outranks the path alone. */
    public void put(String path, Object answer) {
        answers.put(path, answer);
    }

    /** Says so many times that it has no such schema, as an instance that lags. */
    public void deny(int times) {
        denials.set(times);
    }

    /** Takes this bearer token beside the password. */
    public void acceptToken(String accepted) {
        token = accepted;
    }

    public List<String> lastHeader(String name) {
        return lastHeaders.get(name);
    }

    /** Answers everything with this HTTP status and no schema; 0 ends that. */
    public void failWith(int status) {
        failure = status;
    }

    /** The paths so far. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath().substring(PATH.length());
        requests.add(path);
        String expected = "Basic "
                + Base64.getEncoder().encodeToString(("key:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        lastHeaders = exchange.getRequestHeaders();
        String given = exchange.getRequestHeaders().getFirst("Authorization");
        int status = expected.equals(given) || ("Bearer " + token).equals(given) ? failure : 401;
        if (status == SILENCE) {
            return;
        }
        Object known = denials.getAndUpdate(left -> Math.max(0, left - 1)) > 0 ? null
                : answers.getOrDefault(path + "?" + exchange.getRequestURI().getQuery(), answers.get(path));
        if (status == HANG_UP) {
            exchange.close();
        } else if (status != 0) {
            answer(exchange, status,
                    Map.of("error_code", status, "message", status == 401 ? "Not for " + given : "Not now"));
        } else if (exchange.getRequestMethod().equals("POST")) {
            var body = JSON.readTree(exchange.getRequestBody());
            answer(exchange, 200, Map.of("id",
                    add(path.split("/", -1)[2], body.path("schemaType").asText("AVRO"), body.path("schema").asText())));
        } else if (known instanceof Integer code) {
            answer(exchange, code, Map.of("error_code", code, "message", "Not here"));
        } else if (known != null) {
            answer(exchange, 200, known);
        } else {
            answer(exchange, 404, Map.of("error_code", 40403, "message", "Schema not found"));
        }
    }

    private static void answer(HttpExchange exchange, int status, Object body) throws IOException {
        try (exchange) {
            byte[] bytes = JSON.writeValueAsBytes(body);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
