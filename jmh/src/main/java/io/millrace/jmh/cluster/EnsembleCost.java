package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Percentiles;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the delay of a commit beside merges, with ZooKeeper inside three nodes and beside them. See {@code jmh/README.md}. */
public final class EnsembleCost {
    private static final int NODES = 3;
    private static final double TARGET = 1.5;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(20);
    /** The reserve of a node's server is written during its first half minute. */
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    private final Distribution distribution;
    private final Path directory;
    private final Teardown teardown;
    /** Each node has a loopback address of its own, with this port for HTTP and the next three for ZooKeeper. */
    private final int firstPort;

    @Command(name = "./jmh/run ensemble", description = """
            Three nodes take single-row INSERTs, while one of them merges a large table again and
            again, and the others fetch the results. In each round the nodes run ZooKeeper
            themselves once, and once use three separate servers on the same machine.
            It fails if the median delay of an INSERT is more than 1.5 times as long inside.
            """)
    private static final class Options {
        @Option(names = "--seconds", paramLabel = "N", description = "of each measurement")
        @Within(least = 1, most = 3600)
        int seconds = 30;

        @Option(names = "--rounds", paramLabel = "N", description = "with both kinds of ZooKeeper")
        @Within(least = 1, most = 100)
        int rounds = 3;

        @Option(names = "--distribution", paramLabel = "DIR", description = "the build to run (deploy/target/millrace)")
        private @Nullable Path distribution;
    }

    private record Round(Percentiles inside, Percentiles beside) {}

    private EnsembleCost(Distribution distribution, Path directory, Teardown teardown) throws IOException {
        this.distribution = distribution;
        this.directory = directory;
        this.teardown = teardown;
        try (ServerSocket free = new ServerSocket(0)) {
            this.firstPort = free.getLocalPort();
        }
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, EnsembleCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        List<Round> rounds = new ArrayList<>();
        for (int round = 1; round <= options.rounds; round++) {
            boolean isInsideFirst = round % 2 == 1;
            Percentiles first = measure(options, isInsideFirst);
            Percentiles second = measure(options, !isInsideFirst);
            rounds.add(isInsideFirst ? new Round(first, second) : new Round(second, first));
        }
        Verdicts verdicts = new Verdicts();
        for (int percent : List.of(50, 99)) {
            verdicts.add("p" + percent + " ms, inside",
                    Spread.of(rounds, round -> round.inside().at(percent) / 1e6).median());
            verdicts.add("p" + percent + " ms, beside",
                    Spread.of(rounds, round -> round.beside().at(percent) / 1e6).median());
        }
        verdicts.atMost("ratio of the medians",
                Spread.of(rounds, round -> (double) round.inside().at(50) / round.beside().at(50)).median(), TARGET);
        return verdicts.print();
    }

    private static Percentiles measure(Options options, boolean isInside) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            EnsembleCost cluster = new EnsembleCost(Distribution.at(options.distribution),
                    teardown.add(Scratch.of(null)).directory(), teardown);
            cluster.start(isInside);
            Percentiles delays = cluster.insertBesideMerges(Duration.ofSeconds(options.seconds));
            System.err.printf(Locale.ROOT, "%s: median %.1f ms%n", isInside ? "inside" : "beside", delays.at(50) / 1e6);
            return delays;
        }
    }

    private void start(boolean isInside) throws IOException, InterruptedException {
        String servers = ofEach(id -> host(id) + ":" + (firstPort + 2) + ":" + (firstPort + 3) + ";" + host(id) + ":"
                + (firstPort + 1));
        for (int id = 1; id <= NODES && !isInside; id++) {
            launch("zookeeper" + id, "zookeeper", "--id", Integer.toString(id), "--servers", servers, "--dir",
                    directory.resolve("zookeeper" + id).toString());
        }
        for (int id = 1; id <= NODES; id++) {
            Path config = Files.writeString(directory.resolve("node" + id + ".yaml"),
                    """
                    {display_name: node%d, path: "%s", listen_host: %s, interserver_http_host: %s, http_port: %d, tcp_port: 0, rpc_port: 0,
                     interserver_http_port: 0, zookeeper: {%s node: [%s]}}
                    """.formatted(id, directory.resolve("node" + id), host(id), host(id), firstPort,
                            isInside ? "server_id: " + id + "," : "",
                            ofEach(each -> "{host: " + host(each) + ", port: " + (firstPort + 1) + "}")));
            launch("node" + id, "server", "--config", config.toString());
        }
        for (int id = 1; id <= NODES; id++) {
            NodeSql sql = sql(id);
            Wait.until("node" + id + " takes statements", START_TIMEOUT, PAUSE, () -> {
                try {
                    return sql.numbers("SELECT 1").getFirst() == 1;
                } catch (ConnectException notYet) {
                    return false;
                }
            });
        }
    }

    private void launch(String name, String... arguments) throws IOException {
        teardown.add(MeasuredProcess.startSilent(name,
                Stream.concat(Stream.of(distribution.script().toString()), Stream.of(arguments)).toList(),
                Map.of("JAVA_HOME", System.getProperty("java.home"), "MILLRACE_HEAP", "1g"),
                directory.resolve(name + ".out")));
    }

    private Percentiles insertBesideMerges(Duration time) throws IOException, InterruptedException {
        NodeSql merging = sql(1);
        merging.run("CREATE TABLE small (n UInt64) ENGINE = MergeTree ORDER BY n");
        merging.run("CREATE TABLE large (n UInt64, noise UInt64, text String) ENGINE = MergeTree ORDER BY n");
        merging.run("INSERT INTO large SELECT number, rand64(), hex(rand64()) FROM numbers(2000000)");
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Long> merges = new FutureTask<>(() -> {
            long count = 0;
            for (; !isOver.get(); count++) {
                merging.run("OPTIMIZE TABLE large FINAL");
            }
            return count;
        });
        Thread.ofPlatform().daemon().name("merges").start(merges);
        NodeSql inserting = sql(2);
        var _ = insert(inserting, WARM_UP);
        Percentiles delays = insert(inserting, time);
        isOver.set(true);
        try {
            System.err.println(merges.get() + " merges of the large table");
        } catch (ExecutionException e) {
            throw new IOException("a merge has failed", e);
        }
        return delays;
    }

    private static Percentiles insert(NodeSql sql, Duration time) throws IOException, InterruptedException {
        LongStream.Builder delays = LongStream.builder();
        for (long endNs = System.nanoTime() + time.toNanos(); System.nanoTime() - endNs < 0; Thread.sleep(PAUSE)) {
            long startNs = System.nanoTime();
            sql.run("INSERT INTO small SETTINGS async_insert = 0 VALUES (" + (startNs & Long.MAX_VALUE) + ")");
            delays.add(System.nanoTime() - startNs);
        }
        return new Percentiles(delays.build().toArray());
    }

    private NodeSql sql(int id) {
        return teardown.add(new NodeSql(URI.create("http://" + host(id) + ":" + firstPort)));
    }

    private static String host(int id) {
        return "127.0.0." + (10 + id);
    }

    private static String ofEach(IntFunction<String> text) {
        return IntStream.rangeClosed(1, NODES).mapToObj(text).collect(Collectors.joining(","));
    }
}
