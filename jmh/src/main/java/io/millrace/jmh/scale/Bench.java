package io.millrace.jmh.scale;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the trials share. Owned by one thread.
 *
 * @param shrink divides their sizes
 */
record Bench(NodeOptions nodes, int shrink, Scratch scratch, Teardown teardown, Verdicts verdicts) {
    static final Duration DEADLINE = Duration.ofMinutes(15);

    /** A node that is ready. The caller closes it. */
    FreshNode start(String name, String yaml, String... jvmOptions) throws IOException, InterruptedException {
        return start(name, 1, yaml, jvmOptions).getFirst();
    }

    /** The replicas of one shard. */
    List<FreshNode> start(String name, int count, String yaml, String... jvmOptions)
            throws IOException, InterruptedException {
        FreshNode.Options usual = nodes.fresh();
        List<FreshNode> started = FreshNode.startReplicas(count,
                new FreshNode.Options(usual.distribution(), usual.heap(),
                        Stream.concat(usual.jvmOptions().stream(), Stream.of(jvmOptions)).toList()),
                yaml, scratch.sub(name), teardown);
        for (FreshNode node : started) {
            node.awaitReady();
        }
        return started;
    }

    /** What the process has read with system calls, from the page cache or not. */
    static long readBytes(FreshNode node) throws IOException {
        return Long.parseLong(Files.readAllLines(Path.of("/proc", Long.toString(node.pid()), "io"))
                .getFirst()
                .replace("rchar: ", ""));
    }

    /** The CPU seconds of each thread, by its id, without those of the JIT compiler and the garbage collector. */
    static Map<String, Double> workOf(ThreadUsage threads) throws IOException {
        threads.sample();
        return threads.secondsById(name -> !name.matches("(C[12] Compiler|GC |G1 |VM |Training).*"));
    }

    /** What each thread has spent since an earlier result of {@link #workOf}. */
    static DoubleSummaryStatistics workSince(Map<String, Double> before, ThreadUsage threads) throws IOException {
        return workOf(threads).entrySet()
                .stream()
                .mapToDouble(each -> each.getValue() - before.getOrDefault(each.getKey(), 0.0))
                .summaryStatistics();
    }

    /** A metric of the node; 0 for a build that does not have it. */
    static double metric(FreshNode node, String name) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http
                    .send(HttpRequest.newBuilder(URI.create(node.http() + "/metrics")).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .sum();
        }
    }
}
