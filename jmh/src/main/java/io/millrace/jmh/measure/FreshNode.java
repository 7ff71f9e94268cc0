package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.deploy.zookeeper.ZooKeeperMain;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One node that has never run before, with a ZooKeeper of its own, started by the distribution's script with the options that people
 * get. Owned by one thread.
 */
public final class FreshNode implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int POLL_MS = 50;

    /**
     * How to start it.
     *
     * @param heap null for what the script gives
     * @param jvmOptions added to the script's
     */
    public record Options(Distribution distribution, @Nullable HeapSize heap, List<String> jvmOptions) {
        public Options {
            jvmOptions = List.copyOf(jvmOptions);
        }
    }

    private final LocalCluster files;
    private final LocalNode node;
    private final Options options;
    private final Path directory;
    private final Teardown teardown;
    private MeasuredProcess process;

    private FreshNode(LocalCluster files, LocalNode node, Options options, Path directory, Teardown teardown)
            throws IOException {
        this.teardown = teardown;
        this.files = files;
        this.node = node;
        this.options = options;
        this.directory = directory;
        this.process = launch();
    }

    private MeasuredProcess launch() throws IOException {
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MILLRACE_HEAP", options.heap() == null ? "" : options.heap().toString());
        environment.put("MILLRACE_JAVA_OPTS", String.join(" ", options.jvmOptions()));
        return teardown.add(MeasuredProcess.startSilent(node.name(),
                List.of(options.distribution().script().toString(), "server", "--config", node.config().toString()),
                environment, directory.resolve("logs").resolve(node.name() + ".out")));
    }

    /** Stops the node in order, and starts it again. Returns the time from that start until it is ready. */
    public Duration restart() throws IOException, InterruptedException {
        teardown.close(process);
        long startNs = System.nanoTime();
        process = launch();
        awaitReady();
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    /** Starts both with their files in {@code directory}, and waits until the node serves; {@code teardown} ends them. */
    public static FreshNode start(Options options, Path directory, Teardown teardown)
            throws IOException, InterruptedException {
        return start(options, "", directory, teardown);
    }

    /** The same, with more keys in the node's configuration. */
    public static FreshNode start(Options options, String yaml, Path directory, Teardown teardown)
            throws IOException, InterruptedException {
        return startReplicas(1, options, yaml, directory, teardown).getFirst();
    }

    /** The same for the replicas of one shard. They share the ZooKeeper, which ends when the first of them is closed. */
    public static List<FreshNode> startReplicas(int count, Options options, String yaml, Path directory,
            Teardown teardown) throws IOException, InterruptedException {
        LocalCluster files = LocalCluster.in(directory)
                .nodes(count)
                .nodeYaml(yaml)
                .classPath(options.distribution().mainJar().toString())
                .build();
        teardown.add(files);
        startZooKeeper(files);
        List<FreshNode> started = new ArrayList<>();
        for (LocalNode node : files.nodes()) {
            started.add(new FreshNode(files, node, options, directory, teardown));
        }
        for (FreshNode node : started) {
            node.awaitOk("/ping");
        }
        return started;
    }

    /** Starts the ZooKeeper of a cluster whose broker is another's, and waits until it serves. */
    public static void startZooKeeper(LocalCluster files) throws IOException, InterruptedException {
        files.zooKeeper().start();
        await("ZooKeeper", () -> {
            if (!files.zooKeeper().isAlive()) {
                throw new CommandException("ZooKeeper ended while starting; the end of its log:\n"
                        + files.explain(files.zooKeeper().name()));
            }
            return Files.readAllLines(files.zooKeeper().output())
                    .stream()
                    .anyMatch(line -> line.startsWith(ZooKeeperMain.READY));
        });
    }

    /** Waits until it has opened its tables too. */
    public void awaitReady() throws IOException, InterruptedException {
        awaitOk("/ready");
    }

    private void awaitOk(String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(node.http() + path))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            await("the node", () -> {
                demandAlive();
                try {
                    return http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode() == 200;
                } catch (IOException notYet) {
                    return false;
                }
            });
        }
    }

    static void await(String what, Wait.Condition condition) throws IOException, InterruptedException {
        Wait.until(what, START_TIMEOUT, Duration.ofMillis(POLL_MS), condition);
    }

    /** @throws CommandException with the end of its log, if the node has ended */
    public void demandAlive() throws IOException {
        if (!process.isAlive()) {
            throw new CommandException("the node ended by itself; the end of its log:\n" + explain());
        }
    }

    /** The end of the node's log. */
    public String explain() throws IOException {
        return String.join("\n", node.logTail(25));
    }

    public long pid() {
        return process.pid();
    }

    public URI http() {
        return node.http();
    }

    public ProcessUsage usage() throws IOException {
        return process.usage();
    }

    /** Waits for a second in which it takes less than a tenth of a core, so that its merges and compilations have ended. */
    public void awaitIdle(Duration timeout) throws IOException, InterruptedException {
        ProcessUsage.awaitIdle(pid(), Duration.ofSeconds(1), timeout);
    }

    /** Makes the node collect all garbage, which stops it for a moment. */
    public long liveHeapBytes() throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(pid()), "GC.class_histogram").redirectErrorStream(true).start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        String lastLine = histogram.substring(histogram.lastIndexOf('\n') + 1);
        if (jcmd.waitFor() != 0 || !lastLine.startsWith("Total")) {
            throw new CommandException("jcmd could not measure the node's heap: " + lastLine);
        }
        return Long.parseLong(lastLine.substring(lastLine.lastIndexOf(' ') + 1));
    }

    /** Ends the node, then its ZooKeeper. */
    @Override
    public void close() {
        teardown.close(process);
        teardown.close(files);
    }
}
