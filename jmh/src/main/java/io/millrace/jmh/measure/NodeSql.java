package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Statements to one node over HTTP. Owned by one thread. */
public final class NodeSql implements AutoCloseable {
    /** How many parts the inserts on a node have written since it started. Merges do not change that. */
    public static final String INSERTED_PARTS = "SELECT sum(value) FROM system.events WHERE event = 'MergeTreeDataWriterBlocks'";
    /** How many topic partitions a node's consumers have. */
    public static final String ASSIGNED = "SELECT sum(length(assignments.topic)) FROM system.kafka_consumers";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final URI address;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .build();

    public NodeSql(URI node) {
        this.address = URI.create(node + "/");
    }

    /** @param user and the password need no escaping in a URL */
    public NodeSql(URI node, String user, String password) {
        this.address = URI.create(node + "/?user=" + user + "&password=" + password);
    }

    /**
     * Runs a statement.
     *
     * @return the body of the answer
     * @throws CommandException with the node's text, when it refuses the statement
     */
    public String run(String sql) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(sql, StandardCharsets.UTF_8))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        if (response.statusCode() != 200) {
            throw new CommandException("the node refused: " + sql + "\n" + response.body().strip());
        }
        return response.body();
    }

    /** The one row of a query, whose values are whole numbers. */
    public List<Long> numbers(String query) throws IOException, InterruptedException {
        return List.of(run(query + " FORMAT TabSeparated").strip().split("\t")).stream().map(Long::valueOf).toList();
    }

    /** Asks each node a query that gives one whole number. */
    public static List<Long> ofEach(LocalCluster cluster, String query) throws IOException, InterruptedException {
        List<Long> numbers = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            try (NodeSql sql = new NodeSql(node.http())) {
                numbers.add(sql.numbers(query).getFirst());
            }
        }
        return numbers;
    }

    public static long sumOfAll(LocalCluster cluster, String query) throws IOException, InterruptedException {
        return ofEach(cluster, query).stream().mapToLong(Long::longValue).sum();
    }

    /** Waits until each node shows that many rows in the table. */
    public static void awaitRows(LocalCluster cluster, String table, long rows, Duration timeout, Duration pause)
            throws IOException, InterruptedException {
        Wait.until(rows + " rows in " + table + " on each node", timeout, pause,
                () -> Collections.min(ofEach(cluster, "SELECT count() FROM " + table)) >= rows);
    }

    @Override
    public void close() {
        http.shutdownNow();
        http.close();
    }
}
