package io.millrace.clustertests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What a node tells of itself, and whether promtool finds that, and the files of {@code deploy/monitoring}, in order. */
public final class NodeMetrics {
    static final Path FILES = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolveSibling("deploy/monitoring");

    private NodeMetrics() {}

    /** Whether there is a promtool; for tests that are skipped without it. */
    public static boolean hasPromtool() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool")));
    }

    /** @param scratch a directory for files of its own */
    public static void check(Node node, Path scratch) throws IOException, InterruptedException {
        String text = page(node);
        assertThat(MetricsPage.problems(text)).isEmpty();
        Path page = scratch.resolve("metrics.txt");
        Files.writeString(page, text);
        // What ClickHouse calls them is not as Prometheus would have it; they are to be found by those who know them.
        assertThat(promtool(page, "check", "metrics").lines()).allMatch(line -> line.startsWith("ClickHouse"));
        for (String[] question : new String[][] {{"check", "rules", FILES.resolve("alerts.yaml").toString()},
            {"check", "config", FILES.resolve("prometheus.yaml").toString()},
            {"test", "rules", rulesAndTheirTest(scratch).toString()}}) {
            assertThat(promtool(page, question)).contains("SUCCESS").doesNotContain("FAILED");
        }
        checkTables(node.sql());
    }

    /** SQL has the same numbers. */
    private static void checkTables(SqlClient sql) throws IOException, InterruptedException {
        assertThat(sql.run("SELECT name, value, description != '' FROM system.metrics WHERE metric = 'Query'"))
                .isEqualTo("Query\t1\t1\n");
        assertThat(sql.run("SELECT value > 0 FROM system.events WHERE event = 'SelectQuery'")).isEqualTo("1\n");
        assertThat(sql.run("SELECT count() FROM system.asynchronous_metrics WHERE value > 0 AND metric IN ('Uptime',"
                + " 'millrace_ready')")).isEqualTo("2\n");
    }

    /** The text of {@code /metrics}. */
    public static String page(Node node) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(node.http().resolve("/metrics")).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(200);
            return response.body();
        }
    }

    /** Beside each other, as the test names its rules. */
    private static Path rulesAndTheirTest(Path scratch) throws IOException {
        Path directory = Files.createDirectories(scratch.resolve("rules"));
        Files.copy(FILES.resolve("alerts.yaml"), directory.resolve("alerts.yaml"));
        Path test = directory.resolve("alerts-test.yaml");
        try (InputStream stories = Objects
                .requireNonNull(NodeMetrics.class.getResourceAsStream("alerts-test.yaml"))) {
            Files.copy(stories, test);
        }
        return test;
    }

    /** @return all that it printed */
    private static String promtool(Path input, String... arguments) throws IOException, InterruptedException {
        String[] command = Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toArray(String[]::new);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectInput(input.toFile()).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return printed;
    }
}
