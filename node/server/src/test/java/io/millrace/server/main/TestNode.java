package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.health.ProcessEnd;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A whole node in the test's process, on free ports, and an HTTP client for it. Any thread. */
public final class TestNode implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Path data;
    private final String name;
    private final ProcessEnd end = new ProcessEnd();
    private final NodeServer server;
    private final HttpClient client;
    private final AtomicReference<FeatureContext> inside = new AtomicReference<>();
    private final AtomicReference<QueryService> statements = new AtomicReference<>();

    private TestNode(Path data, String name, String keys) throws IOException {
        this(data, name, keys, _ -> true);
    }

    private TestNode(Path data, String name, String keys, Predicate<Feature> isWanted) throws IOException {
        this.data = data;
        this.name = name;
        Path config = configure(keys);
        ConfigInForce inForce = new ConfigInForce(() -> ConfigFiles.load(config));
        Feature peeking = (node, registry) -> {
            inside.set(node);
            registry.whenServing(statements::set);
        };
        server = NodeServer.start(inForce, List.of(),
                Stream.concat(NodeFeatures.all(inForce).stream().filter(isWanted), Stream.of(peeking)).toList(), end);
        client = HttpClient.newHttpClient();
    }

    /**
     * The node {@code n1}, with a ZooKeeper of its own.
     *
     * @param data its data directory; the configuration file is written beside it
     * @param keys more of its configuration, in YAML
     */
    public static TestNode alone(Path data, String keys) throws IOException {
        return new TestNode(data, "n1", keys);
    }

    /** As {@link #alone}, without one feature. */
    public static TestNode without(Class<? extends Feature> left, Path data) throws IOException {
        return new TestNode(data, "n1", "", feature -> !left.isInstance(feature));
    }

    /** @param keys may name a ZooKeeper */
    public static TestNode named(Path data, String name, String keys) throws IOException {
        return new TestNode(data, name, keys);
    }

    /** One node of a cluster. */
    public static TestNode member(Path data, String name, EmbeddedZooKeeper zooKeeper, String keys) throws IOException {
        return new TestNode(data, name,
                "zookeeper: {node: [{host: 127.0.0.1, port: " + zooKeeper.port() + "}]}\n" + keys);
    }

    /** Writes the configuration file. Only the name, the path and the ports are kept. */
    public Path configure(String keys) throws IOException {
        return Files.writeString(data.resolveSibling(data.getFileName() + ".yaml"), """
                display_name: %s
                path: %s
                http_port: 0
                interserver_http_port: 0
                rpc_port: 0
                """.formatted(name, data) + keys);
    }

    /** For a test that runs a background task itself, at a time of its choice. */
    public FeatureContext inside() {
        return inside.get();
    }

    /** Runs a statement as one that another node has passed on. */
    public void runFromOtherNode(String statement) {
        statements.get()
                .execute(new QueryRequest(UUID.randomUUID().toString(), Session.ofOtherNode("default"), Principal.NODE,
                        new ByteArrayInputStream(statement.getBytes(StandardCharsets.UTF_8)), SettingValues.DEFAULTS,
                        Map.of()))
                .close();
    }

    public int httpPort() {
        return server.httpPort();
    }

    /** @param key of the configuration: rpc_port or interserver_http_port */
    public int innerPort(String key) {
        return server.innerPorts().get(key);
    }

    public int tcpPort() {
        return server.tcpPorts().get("tcp");
    }

    public HttpClient client() {
        return client;
    }

    /** @param parameters of the URL, as {@code name=value&…} */
    public HttpRequest.Builder request(String parameters) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort() + "/?" + parameters))
                .timeout(TIMEOUT);
    }

    public HttpResponse<String> send(String parameters, String statement) throws IOException, InterruptedException {
        return client.send(request(parameters).POST(HttpRequest.BodyPublishers.ofString(statement)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** The status and the text of a page such as {@code /ready}. */
    public String page(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort() + path)).build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }

    /** The rows or the error, without the last line break. */
    public String ask(String parameters, String statement) throws IOException, InterruptedException {
        return send(parameters, statement).body().strip();
    }

    public String ask(String statement) throws IOException, InterruptedException {
        return ask("", statement);
    }

    /** Each statement must succeed and answer nothing. */
    public void run(String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(statement)).as(statement).isEmpty();
        }
    }

    /** Repeats the statement until it gives this answer. */
    public void await(String statement, String answer) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        String last = ask(statement);
        while (!last.equals(answer) && !deadline.isPassed() && deadline.sleep(POLL_INTERVAL)) {
            last = ask(statement);
        }
        assertThat(last).as(statement).isEqualTo(answer);
    }

    /** Waits until the node asks for the end of its process. */
    public int awaitExitStatus() {
        return assertTimeoutPreemptively(TIMEOUT, end::await);
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
