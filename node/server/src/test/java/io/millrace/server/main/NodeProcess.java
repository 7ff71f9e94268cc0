package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code millrace server} in a process of its own, killed at the end. Owned by the test's thread. */
public final class NodeProcess implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern LISTENS = Pattern.compile("listens on http://127.0.0.1:(\\d+)");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Path log;
    private final Process process;
    private final int port;

    /** @param more keys of its configuration, in YAML */
    public NodeProcess(Path dir, int heapMegabytes, String more) throws IOException, InterruptedException {
        log = dir.resolve("millrace.log");
        Path config = Files.writeString(dir.resolve("config.yaml"), """
                display_name: n1
                path: %s
                http_port: 0
                interserver_http_port: 0
                rpc_port: 0
                logger: {log: %s}
                """.formatted(dir.resolve("data"), log) + more);
        Path output = dir.resolve("output");
        process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMegabytes + "m", "-Xss8m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                Main.class.getName(), "server", "--config", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        port = Integer.parseInt(await(output, LISTENS).group(1));
    }

    private Matcher await(Path file, Pattern pattern) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            String text = Files.exists(file) ? Files.readString(file) : "";
            Matcher found = pattern.matcher(text);
            if (found.find()) {
                return found;
            }
            assertThat(process.isAlive() && System.nanoTime() < endNs).as("'%s' is in %s", pattern, text).isTrue();
            Thread.sleep(50);
        }
    }

    public void awaitLogged(String pattern) throws IOException, InterruptedException {
        await(log, Pattern.compile(pattern));
    }

    public Path log() {
        return log;
    }

    public Process process() {
        return process;
    }

    public int port() {
        return port;
    }

    /** @param parameters of the URL, as {@code name=value&…} */
    public HttpResponse<String> send(String parameters, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.uri(URI.create("http://127.0.0.1:" + port + "/?" + parameters))
                .timeout(TIMEOUT)
                .build(), BodyHandlers.ofString());
    }

    public HttpResponse<String> send(String parameters, String statement) throws IOException, InterruptedException {
        return send(parameters, HttpRequest.newBuilder().POST(BodyPublishers.ofString(statement)));
    }

    public String ask(String statement) throws IOException, InterruptedException {
        return send("", statement).body().strip();
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
        process.destroyForcibly().waitFor();
    }
}
