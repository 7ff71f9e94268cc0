package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.NodeSql;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Panels that each ask their query once a second, until this is closed. A panel whose answer is late asks again when it has come. */
final class Dashboard implements AutoCloseable {
    private static final long PERIOD_NS = Duration.ofSeconds(1).toNanos();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch end = new CountDownLatch(1);
    private final List<Future<List<Double>>> panels = new ArrayList<>();

    Dashboard(URI node, List<String> queries) {
        for (String query : queries) {
            panels.add(threads.submit(() -> refresh(node, query)));
        }
    }

    private List<Double> refresh(URI node, String query) throws IOException, InterruptedException {
        List<Double> timesMs = new ArrayList<>();
        try (NodeSql sql = new NodeSql(node)) {
            long startNs;
            do {
                startNs = System.nanoTime();
                timesMs.add(Server.of(sql).ask(query).elapsedMs());
            } while (!end.await(startNs + PERIOD_NS - System.nanoTime(), TimeUnit.NANOSECONDS));
        }
        return timesMs;
    }

    /** Ends the panels, and gives the times of all answers in milliseconds. */
    List<Double> finish() throws InterruptedException {
        end.countDown();
        List<Double> timesMs = new ArrayList<>();
        for (Future<List<Double>> panel : panels) {
            try {
                timesMs.addAll(panel.get());
            } catch (ExecutionException failed) {
                throw new CommandException("a panel failed: " + failed.getCause(), failed);
            }
        }
        return timesMs;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
