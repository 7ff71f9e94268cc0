package io.millrace.jmh.many;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates many pipelines, feeds them all, lets them idle, and wakes some. */
record TablesRun(ManyOptions options, FreshNode node, Pipelines pipelines, Verdicts verdicts) {
    private static final int WOKEN_TABLES = 100;
    private static final Duration POLL = Duration.ofMillis(10);

    void run() throws IOException, InterruptedException {
        List<String> names = IntStream.range(0, options.tables).mapToObj(i -> "t" + i).toList();
        pipelines.createTopics(names, 1);
        create(names);
        System.err.println("feeding all tables");
        names.forEach(name -> pipelines.send(name, options.rows, 1));
        for (String name : names) {
            pipelines.awaitRows(name, POLL);
        }
        new OpenConsole(node, names.size(), verdicts).measure(options.idleSeconds, idle());
        wake(names.subList(0, Math.min(WOKEN_TABLES, names.size())));
        long rows = 0;
        for (String name : names) {
            rows += pipelines.checkRows(name);
        }
        verdicts.add("rows of all tables, each once", rows);
        verdicts.atMost("peak resident MiB", node.usage().peakBytes() / (double) (1 << 20), 1024);
    }

    private void create(List<String> names) throws IOException, InterruptedException {
        System.err.println("creating " + names.size() + " pipelines");
        List<Double> wallMs = new ArrayList<>();
        List<Double> cpuMs = new ArrayList<>(List.of(node.usage().cpuSeconds() * 1000));
        for (String name : names) {
            long startNs = System.nanoTime();
            pipelines.createTables(name);
            wallMs.add((System.nanoTime() - startNs) / 1e6);
            cpuMs.add(node.usage().cpuSeconds() * 1000);
        }
        int tenth = Math.ceilDiv(names.size(), 10);
        double firstMs = Spread.of(wallMs.subList(0, tenth)).median();
        verdicts.add("ms to create a pipeline, median of the first tenth", firstMs);
        verdicts.atMost("the same of the last tenth", Spread.of(wallMs.reversed().subList(0, tenth)).median(), firstMs);
        verdicts.add("CPU ms to create a pipeline, first tenth", (cpuMs.get(tenth) - cpuMs.getFirst()) / tenth);
        verdicts.add("the same of the last tenth", (cpuMs.getLast() - cpuMs.reversed().get(tenth)) / tenth);
    }

    /** Returns the cores that the node takes. */
    private double idle() throws IOException, InterruptedException {
        System.err.println("settling");
        Thread.sleep(Duration.ofSeconds(options.settleSeconds));
        System.err.println("measuring the idle node, process " + node.pid());
        double cpuBefore = node.usage().cpuSeconds();
        Thread.sleep(Duration.ofSeconds(options.idleSeconds));
        double cores = (node.usage().cpuSeconds() - cpuBefore) / options.idleSeconds;
        verdicts.atMost("idle: cores", cores, 0.1);
        Path process = Path.of("/proc", Long.toString(node.pid()));
        try (Stream<Path> threads = Files.list(process.resolve("task"));
                Stream<Path> files = Files.list(process.resolve("fd"))) {
            verdicts.add("idle: threads", threads.count());
            verdicts.add("idle: sockets and other descriptors, without files",
                    files.filter(file -> !Files.isRegularFile(file)).count());
        }
        return cores;
    }

    private void wake(List<String> names) throws IOException, InterruptedException {
        System.err.println("waking " + names.size() + " tables");
        List<Double> delaysMs = new ArrayList<>();
        for (String name : names) {
            long startNs = System.nanoTime();
            pipelines.send(name, 1, 1);
            pipelines.awaitRows(name, POLL);
            delaysMs.add((System.nanoTime() - startNs) / 1e6);
        }
        Collections.sort(delaysMs);
        verdicts.add("ms from produce to visible in an idle table, median", Spread.of(delaysMs).median());
        verdicts.atMost("the same, p99", delaysMs.get(Math.ceilDiv(delaysMs.size() * 99, 100) - 1), 250);
    }
}
