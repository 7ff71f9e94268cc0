package io.millrace.jmh.cluster;

import io.millrace.api.terminal.TextTable;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.LocalNode;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.JsonObject;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Percentiles;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** From produce to visible, on the node that ingests and on all replicas. See {@code jmh/README.md}. */
public final class Latency {
    private static final String DATABASE = "bench";
    private static final int CATCH_UP_MS = 60_000;
    private static final double MEDIAN_TARGET_MS = 200;
    private static final double P99_TARGET_MS = 600;
    /** How much later other replicas may show a row. */
    private static final double REPLICA_TARGET_MS = 100;
    private static final double MEDIAN = 50;
    private static final double P99 = 99;

    private final LatencyOptions options;
    private final LocalCluster cluster;
    private final Teardown teardown;

    private Latency(LatencyOptions options, LocalCluster cluster, Teardown teardown) {
        this.teardown = teardown;
        this.options = options;
        this.cluster = cluster;
    }

    /**
     * One round.
     *
     * @param nodeCpu cores kept busy by all nodes together
     */
    private record Round(int number, int messages, SentRate rate, Delays delays, double nodeCpu) {
        private double ms(Percentiles of, double percent) {
            return of.at(percent) / 1e6;
        }

        double firstNodeMedian() {
            return ms(delays.firstNode(), MEDIAN);
        }

        double allNodesMedian() {
            return ms(delays.allNodes(), MEDIAN);
        }

        double firstNodeP99() {
            return ms(delays.firstNode(), P99);
        }

        double allNodesP99() {
            return ms(delays.allNodes(), P99);
        }

        List<String> cells() {
            List<String> cells = new ArrayList<>(List.of(Integer.toString(number), Numbers.whole(messages),
                    Numbers.whole(rate.perSecond())));
            for (Percentiles each : List.of(delays.firstNode(), delays.allNodes())) {
                for (double percent : List.of(50.0, 90.0, P99)) {
                    cells.add(Numbers.whole(ms(each, percent)));
                }
                cells.add(Numbers.whole(each.most() / 1e6));
            }
            cells.add(Numbers.decimal(nodeCpu));
            return cells;
        }

        String json() {
            JsonObject object = new JsonObject().number("round", number)
                    .number("messages", messages)
                    .number("sent_per_second", rate.perSecond());
            add(object, "first_node", delays.firstNode());
            add(object, "all_nodes", delays.allNodes());
            return object.number("node_cores_busy", nodeCpu).toString();
        }

        private void add(JsonObject object, String name, Percentiles of) {
            object.number(name + "_p50_ms", ms(of, 50))
                    .number(name + "_p90_ms", ms(of, 90))
                    .number(name + "_p99_ms", ms(of, P99))
                    .number(name + "_max_ms", of.most() / 1e6);
        }
    }

    public static void main(String[] args) {
        Tool.exit(new LatencyOptions(), args, Latency::run);
    }

    private static int run(LatencyOptions options) throws IOException, InterruptedException {
        List<Round> rounds;
        Optional<Percentiles> clickHouse = Optional.empty();
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            if (options.against != null) {
                return new SmallBlocks(options, scratch, teardown).compareWith(Distribution.ofBuild(options.against));
            }
            LocalCluster cluster = options.node.cluster(scratch.directory(), options.nodeCount, teardown);
            Latency latency = new Latency(options, cluster, teardown);
            rounds = latency.measure();
            if (options.hasClickHouse) {
                clickHouse = Optional.of(latency.measureClickHouse(scratch.sub("clickhouse")));
            }
        }
        clickHouse.ifPresent(delays -> System.out.printf(Locale.ROOT,
                "ClickHouse's Kafka engine with the same settings: median %.0f ms, p99 %.0f ms%n%n",
                delays.at(MEDIAN) / 1e6, delays.at(P99) / 1e6));
        print(options, rounds);
        return Tool.OK;
    }

    private static void print(LatencyOptions options, List<Round> rounds) throws IOException {
        TextTable table = TextTable.markdown(List.of("round", "messages", "sent/s", "its node p50 ms", "p90", "p99",
                "max", "all nodes p50 ms", "p90", "p99", "max", "cores busy, all nodes"));
        rounds.forEach(round -> table.row(round.cells()));
        table.print(System.out);
        System.out.println();
        Spread first = Spread.of(rounds, Round::firstNodeP99);
        Spread all = Spread.of(rounds, Round::allNodesP99);
        TextTable targets = TextTable.markdown(List.of("produce to visible, ms", "target", "median", "least",
                "most", "met"));
        Optional<String> shortfall = SentRate.shortfall(rounds.stream().map(Round::rate).toList());
        String everywhere = " on all " + options.nodeCount + " nodes";
        row(targets, "p50 on its node", MEDIAN_TARGET_MS, Spread.of(rounds, Round::firstNodeMedian),
                shortfall.isEmpty());
        row(targets, "p99 on its node", P99_TARGET_MS, first, shortfall.isEmpty());
        row(targets, "p50" + everywhere, MEDIAN_TARGET_MS + REPLICA_TARGET_MS, Spread.of(rounds, Round::allNodesMedian),
                shortfall.isEmpty());
        row(targets, "p99" + everywhere, P99_TARGET_MS + REPLICA_TARGET_MS, all, shortfall.isEmpty());
        targets.print(System.out);
        shortfall.ifPresent(System.out::println);
        String json = new JsonObject().text("events", options.workload.eventName())
                .number("rate_per_second", options.ratePerSecond)
                .number("seconds", options.seconds)
                .number("nodes", options.nodeCount)
                .number("flush_interval_ms", options.flushIntervalMs)
                .number("poll_ms", options.pollMs)
                .raw("first_node_p99_ms", first.json())
                .raw("all_nodes_p99_ms", all.json())
                .list("rounds", rounds.stream().map(Round::json).toList())
                .toString();
        JsonObject.report(json, options.json);
    }

    /** A target does not count as met if the producer fell short of the wanted rate. */
    private static void row(TextTable table, String what, double target, Spread figure, boolean isRateHeld) {
        String met = figure.median() > target ? "no" : isRateHeld ? "yes" : "rate not held";
        table.row(List.of(what, "<= " + Numbers.whole(target), Numbers.whole(figure.median()),
                Numbers.whole(figure.least()), Numbers.whole(figure.most()), met));
    }

    private List<Round> measure() throws IOException, InterruptedException {
        cluster.startServices(System.err::println);
        cluster.startNodes(System.err::println);
        List<Round> rounds = new ArrayList<>();
        try (NodeSql sql = new NodeSql(cluster.nodes().getFirst().http())) {
            sql.run("CREATE DATABASE " + DATABASE);
            if (options.warmUpSeconds > 0) {
                var _ = round(0, options.warmUpSeconds, sql);
            }
            for (int i = 1; i <= options.rounds; i++) {
                Round round = round(i, options.seconds, sql);
                System.err.println(
                        String.format(Locale.ROOT, "round %d: p99 %.0f ms on its node, %.0f ms on all nodes", i,
                                round.firstNodeP99(), round.allNodesP99()));
                rounds.add(round);
            }
        }
        return rounds;
    }

    private Round round(int number, int seconds, NodeSql sql) throws IOException, InterruptedException {
        String topic = options.workload.eventName() + "_" + number;
        String target = DATABASE + "." + topic;
        int messages = Math.multiplyExact(options.ratePerSecond, seconds);
        // in one topic partition rows become visible in the order of production, so a row count identifies the visible rows
        Topics.ensure(cluster.bootstrap(), topic, 1);
        sql.run(options.workload.createTarget(target));
        sql.run(options.workload
                .createQueue(target + "_queue", cluster.bootstrap(), topic,
                        options.queueSettings()));
        sql.run(Workload.createView(target + "_mv", target, target + "_queue"));
        Wait.until("a consumer to get the topic", Duration.ofMinutes(1), Duration.ofMillis(50),
                () -> NodeSql.sumOfAll(cluster, NodeSql.ASSIGNED + " WHERE table = '" + topic + "_queue'") > 0);
        List<VisibilityProbe> probes = new ArrayList<>();
        try {
            for (LocalNode node : cluster.nodes()) {
                NodeSql asked = teardown.add(new NodeSql(node.http()));
                probes.add(VisibilityProbe.start(node.name(),
                        () -> asked.numbers("SELECT count() FROM " + target).getFirst(), messages, options.pollMs));
            }
            double cpuBefore = nodeCpuSeconds();
            long startNs = System.nanoTime();
            long[] sentNs = new PacedProducer(cluster.bootstrap(), topic, options.workload.events()).run(messages,
                    options.ratePerSecond);
            double nodeCpu = (nodeCpuSeconds() - cpuBefore) / ((System.nanoTime() - startNs) / 1e9);
            List<Visibility> seen = new ArrayList<>();
            for (VisibilityProbe probe : probes) {
                seen.add(probe.await(CATCH_UP_MS));
            }
            return new Round(number, messages, SentRate.of(sentNs, options.ratePerSecond),
                    Delays.of(sentNs, seen), nodeCpu);
        } finally {
            for (VisibilityProbe probe : probes) {
                probe.close();
            }
            sql.run("DROP TABLE " + target + "_mv");
            sql.run("DROP TABLE " + target + "_queue");
        }
    }

    private Percentiles measureClickHouse(Path directory) throws IOException, InterruptedException {
        String topic = "clickhouse";
        Topics.ensure(cluster.bootstrap(), topic, 1);
        MeasuredProcess chdb = teardown
                .add(ClickHouse.installed(System.err::println, teardown).startAnswering(directory));
        for (String statement : List.of(options.workload.createTarget("events"),
                options.workload.createQueue("queue", cluster.bootstrap(), topic, options.queueSettings()),
                Workload.createView("view", "events", "queue"))) {
            var _ = chdb.ask(statement);
        }
        Wait.until("ClickHouse to get the topic", Duration.ofMinutes(1), Duration.ofMillis(50),
                () -> chdb.ask(NodeSql.ASSIGNED).equals("1"));
        int messages = Math.multiplyExact(options.ratePerSecond, options.seconds);
        try (VisibilityProbe probe = VisibilityProbe.start("ClickHouse",
                () -> Long.parseLong(chdb.ask("SELECT count() FROM events")), messages, options.pollMs)) {
            long[] sentNs = new PacedProducer(cluster.bootstrap(), topic, options.workload.events()).run(messages,
                    options.ratePerSecond);
            return Delays.of(sentNs, List.of(probe.await(CATCH_UP_MS))).firstNode();
        }
    }

    private double nodeCpuSeconds() throws IOException {
        return ProcessUsage.cpuSecondsOfNodes(cluster).stream().mapToDouble(Double::doubleValue).sum();
    }
}
