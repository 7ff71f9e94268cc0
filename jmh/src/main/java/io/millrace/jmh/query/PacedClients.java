package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Clients that send queries at planned times. A query's latency counts from its planned start, so a late answer also counts against the
 * queries that had to wait for it.
 */
final class PacedClients {
    private static final int TIMEOUT_MS = 60_000;

    private PacedClients() {}

    /** Sends the queries evenly spaced, each by the next client in turn. Returns their latencies in nanoseconds. */
    static long[] run(URI node, int clientCount, List<String> queries, double perSecond) throws InterruptedException {
        System.setProperty("http.maxConnections", Integer.toString(clientCount));
        long[] latenciesNs = new long[queries.size()];
        long startNs = System.nanoTime();
        List<Callable<Boolean>> clients = IntStream.range(0, clientCount).<Callable<Boolean>> mapToObj(first -> () -> {
            for (int i = first; i < latenciesNs.length; i += clientCount) {
                long dueNs = startNs + (long) (i * 1e9 / perSecond);
                Thread.sleep(Duration.ofNanos(dueNs - System.nanoTime()));
                ask(node, queries.get(i));
                latenciesNs[i] = System.nanoTime() - dueNs;
            }
            return true;
        }).toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(clientCount)) {
            for (Future<Boolean> client : threads.invokeAll(clients)) {
                client.get();
            }
        } catch (ExecutionException failed) {
            throw new CommandException("a client failed: " + failed.getCause(), failed);
        }
        return latenciesNs;
    }

    /** This client works on the caller's thread, and so takes less of the node's cores than {@code HttpClient}. It fails for an error. */
    private static void ask(URI node, String query) throws IOException {
        URLConnection connection = URI.create(node + "/?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .toURL()
                .openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream answer = connection.getInputStream()) {
            var _ = answer.readAllBytes();
        }
    }
}
