package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes of a shard each, started one by one by the distribution's script, each bound to one core. Owned by one thread. */
final class BoundNodes {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(200);

    private final LocalCluster files;
    private final NodeOptions options;
    private final Teardown teardown;
    private final List<MeasuredProcess> running = new ArrayList<>();
    private final NodeSql sql;

    BoundNodes(LocalCluster files, NodeOptions options, Teardown teardown) {
        this.files = files;
        this.options = options;
        this.teardown = teardown;
        sql = teardown.add(new NodeSql(files.nodes().getFirst().http()));
    }

    /** Of the first node. */
    NodeSql sql() {
        return sql;
    }

    /** Starts the next node, and waits until the first one knows its shard. */
    void grow() throws IOException, InterruptedException {
        LocalNode node = files.nodes().get(running.size());
        List<String> cores = allowedCores(Files.readAllLines(Path.of("/proc/self/status")));
        running.add(teardown.add(launch(node.name(), List.of("taskset", "-c", cores.get(running.size() % cores.size())),
                "server", "--config", node.config().toString())));
        long deadlineNs = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!hasAllShards()) {
            if (!running.getLast().isAlive() || System.nanoTime() > deadlineNs) {
                throw new CommandException(node.name() + " did not join:\n" + files.explain(node.name()));
            }
            Thread.sleep(POLL);
        }
    }

    /** From the lines of a process's status, such as {@code Cpus_allowed_list: 0-2,8}. */
    static List<String> allowedCores(List<String> status) {
        return status.stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .flatMap(line -> Stream.of(line.substring(line.indexOf(':') + 1).strip().split(",")))
                .map(range -> Stream.of(range.split("-")).map(Integer::valueOf).toList())
                .flatMap(ends -> IntStream.rangeClosed(ends.getFirst(), ends.getLast()).mapToObj(Integer::toString))
                .toList();
    }

    private boolean hasAllShards() throws InterruptedException {
        try {
            return sql.numbers("SELECT uniqExact(shardNum()) FROM cluster(default, system.one)")
                    .getFirst() == running.size();
        } catch (IOException | CommandException starting) {
            return false;
        }
    }

    /** Returns when all tables are even. */
    void rebalance() throws IOException, InterruptedException {
        try (MeasuredProcess admin = launch("admin", List.of(), "admin", "--port",
                Integer.toString(files.nodes().getFirst().rpcPort()), "rebalance", "start")) {
            if (admin.awaitExit() != 0) {
                throw new CommandException("the rebalance failed:\n" + admin.explain());
            }
        }
    }

    private MeasuredProcess launch(String name, List<String> prefix, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.add(options.distribution().script().toString());
        command.addAll(List.of(arguments));
        return MeasuredProcess.startSilent(name, command,
                Map.of("JAVA_HOME", System.getProperty("java.home"), "MILLRACE_HEAP", options.heap().toString(),
                        "MILLRACE_JAVA_OPTS", String.join(" ", options.jvmOptions)),
                files.zooKeeper().output().resolveSibling(name + ".out"));
    }

    /** Of all nodes since their start. */
    double cpuSeconds() throws IOException {
        double seconds = 0;
        for (MeasuredProcess node : running) {
            seconds += node.usage().cpuSeconds();
        }
        return seconds;
    }

    void demandAlive() throws IOException {
        for (MeasuredProcess node : running) {
            if (!node.isAlive()) {
                throw new CommandException("a node ended by itself:\n" + node.explain());
            }
        }
    }
}
