package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.cluster.ShopChanges.Mix;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run views}. See {@code jmh/README.md}. Owned by one thread. */
public final class ViewCost {

    private static final int CHANGES_A_SECOND = 5000;
    private static final int TICKS_A_SECOND = 10;
    private static final int WHOLE_QUERIES = 5;
    private static final long BACKLOG = 3_000_000;
    /** The merges that an insert causes have ended after this time, and so do not count for a round. */
    private static final Duration MERGES = Duration.ofMillis(300);
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final String PROBES = "SELECT sum(orders) FROM revenue WHERE country = '" + ShopChanges.PROBE + "'";

    /** What it can measure. */
    private enum Step {
        ROUNDS, STREAM, FLINK, INGESTION
    }

    @Command(name = "./jmh/run views", description = """
            One node keeps revenue by country and day current with an incremental view, while orders and customers change.
            It compares the CPU time of a round with that of the whole query, and with a tenth of the orders.
            Then it measures the delay of a steady stream, whose CPU time and memory it compares with ClickHouse's refreshable view and Flink's SQL.
            Last, it reads a backlog with and without the view.
            """)
    private static final class Options {
        @Option(names = "--orders", paramLabel = "N", description = "in the table at the start")
        @Within(least = 10_000, most = 1_000_000_000)
        long orderCount = 20_000_000;

        @Option(names = "--seconds", paramLabel = "N", description = "of changes for each figure; as many come before, to warm up")
        @Within(least = 1, most = 3600)
        int seconds = 30;

        @Option(names = "--only", paramLabel = "STEP", description = "rounds, stream, flink or ingestion; without it, all of them")
        @Nullable
        Step only;

        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(1024));

        boolean has(Step step) {
            return only == null || only == step;
        }
    }

    private final Options options;
    private final FreshNode node;
    private final NodeSql sql;
    private final Function<Long, ShopChanges> shops;
    private final Verdicts verdicts = new Verdicts();

    private ViewCost(Options options, FreshNode node, NodeSql sql, Function<Long, ShopChanges> shops) {
        this.options = options;
        this.node = node;
        this.sql = sql;
        this.shops = shops;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, ViewCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            try (NodeSql sql = new NodeSql(node.http());
                    KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                            Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, services.bootstrap(),
                                    ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4"),
                            new ByteArraySerializer(), new ByteArraySerializer())) {
                AtomicInteger shopCount = new AtomicInteger();
                ViewCost cost = new ViewCost(options, node, sql, count -> new ShopChanges(producer,
                        services.bootstrap(), "shop" + shopCount.incrementAndGet() + "-", count));
                if (options.has(Step.ROUNDS)) {
                    cost.measureRounds();
                }
                if (options.has(Step.STREAM) || options.has(Step.FLINK)) {
                    ProcessUsage own = cost.measureStream();
                    if (options.has(Step.STREAM)) {
                        cost.compare(own, "ClickHouse",
                                cost.streamToClickHouse(teardown.add(ClickHouse.installed(System.err::println, teardown)
                                        .startAnswering(scratch.sub("clickhouse")))));
                    }
                    if (options.has(Step.FLINK)) {
                        cost.compare(own, "Flink",
                                cost.streamToFlink(services.bootstrap(), scratch.sub("flink"), teardown));
                    }
                }
                if (options.has(Step.INGESTION)) {
                    cost.measureIngestion();
                }
                return cost.verdicts.print();
            }
        }
    }

    private ShopChanges open(long orderCount, String period) throws IOException, InterruptedException {
        ShopChanges shop = shops.apply(orderCount);
        for (String statement : shop.setUp()) {
            sql.run(statement);
        }
        sql.run("CREATE MATERIALIZED VIEW revenue REFRESH EVERY " + period + " INCREMENTAL AS " + ShopChanges.QUERY);
        sql.run("SYSTEM WAIT VIEW revenue");
        return shop;
    }

    /** Checks the view, and drops the shop. */
    private void close() throws IOException, InterruptedException {
        String digest = "SELECT count(), sum(cityHash64(*)) FROM ";
        if (!sql.run(digest + "revenue SETTINGS wait_for_kafka = 1, wait_for_kafka_timeout_ms = 600000")
                .equals(sql.run(digest + "(" + ShopChanges.QUERY + ") SETTINGS final = 1"))) {
            throw new CommandException("the view differs from its query");
        }
        System.err.print("full computations: " + sql.run("SELECT full_computation_reasons FROM system.view_refreshes"));
        sql.run("DROP TABLE revenue, orders_mv, customers_mv, orders_queue, customers_queue, orders, customers SYNC");
    }

    private void measureRounds() throws IOException, InterruptedException {
        ShopChanges small = open(options.orderCount / 10, "1 YEAR");
        var _ = roundSeconds(small, Mix.RECENT); // The node's first rounds run code that is not compiled yet.
        double smallAlone = roundSeconds(small, Mix.RECENT_WITHOUT_CUSTOMERS);
        double smallRecent = roundSeconds(small, Mix.RECENT);
        close();

        ShopChanges shop = open(options.orderCount, "1 YEAR");
        double alone = roundSeconds(shop, Mix.RECENT_WITHOUT_CUSTOMERS);
        double recent = roundSeconds(shop, Mix.RECENT);
        double whole = cpuSeconds(shop, Mix.RECENT, ShopChanges.QUERY + " SETTINGS final = 1 FORMAT Null",
                WHOLE_QUERIES);
        double any = roundSeconds(shop, Mix.ANY);
        close();
        verdicts.add("CPU milliseconds of the whole query", whole * 1000);
        verdicts.atMost("CPU of a round by that, changes to recent orders", recent / whole, 1 / 12.0);
        verdicts.add("the same without changes to customers", alone / whole);
        verdicts.atMost("the same for changes to any orders", any / whole, 0.5);
        verdicts.atMost("CPU of a round by that with a tenth of the orders, without changes to customers",
                alone / smallAlone, 2);
        verdicts.add("the same with them", recent / smallRecent);
    }

    private double roundSeconds(ShopChanges shop, Mix mix) throws IOException, InterruptedException {
        double seconds = cpuSeconds(shop, mix, "SYSTEM WAIT VIEW revenue", options.seconds);
        System.err.println(mix + ": " + Numbers.decimal(seconds * 1000) + " CPU ms for a round");
        return seconds;
    }

    /** The mean CPU time of the whole node during a statement that follows a second's changes. As many runs come before, to warm up. */
    private double cpuSeconds(ShopChanges shop, Mix mix, String statement, int runs)
            throws IOException, InterruptedException {
        double seconds = 0;
        for (int run = -runs; run < runs; run++) {
            shop.send(mix, CHANGES_A_SECOND);
            awaitMessages();
            Thread.sleep(MERGES);
            double before = node.usage().cpuSeconds();
            sql.run(statement);
            seconds += run < 0 ? 0 : node.usage().cpuSeconds() - before;
        }
        sql.run("SYSTEM WAIT VIEW revenue");
        return seconds / runs;
    }

    private void awaitMessages() throws IOException, InterruptedException {
        sql.run("SELECT (SELECT count() FROM orders), (SELECT count() FROM customers) SETTINGS wait_for_kafka = 1, wait_for_kafka_timeout_ms = 600000");
    }

    /** Asks a view how many probes it has. */
    @FunctionalInterface
    private interface Probes {
        long count() throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Usage {
        ProcessUsage now() throws IOException;
    }

    /** @param usage the CPU time during the measured half of the stream, and the peak memory since the process began */
    private record Streamed(double delayP99Seconds, ProcessUsage usage) {}

    private ProcessUsage measureStream() throws IOException, InterruptedException {
        Streamed own = stream(open(options.orderCount, "1 SECOND"), () -> Long.parseLong(sql.run(PROBES).strip()),
                node::usage);
        close();
        verdicts.atMost("seconds from a message to the view, p99", own.delayP99Seconds(), 3);
        verdicts.add("cores that the node takes for the stream and the view",
                own.usage().cpuSeconds() / options.seconds);
        verdicts.add("its peak memory in MiB", own.usage().peakBytes() >> 20);
        return own.usage();
    }

    private Streamed streamToClickHouse(MeasuredProcess clickHouse) throws IOException, InterruptedException {
        ShopChanges shop = shops.apply(options.orderCount);
        // The default database of the embedded ClickHouse takes no refreshable view.
        clickHouse.ask("CREATE DATABASE shop ENGINE = Atomic");
        clickHouse.ask("USE shop");
        for (String statement : shop.setUp()) {
            clickHouse.ask(statement);
        }
        clickHouse.ask(
                "CREATE MATERIALIZED VIEW revenue REFRESH EVERY 1 SECOND ENGINE = MergeTree ORDER BY (country, day) AS "
                        + ShopChanges.QUERY + " SETTINGS final = 1");
        try (clickHouse) {
            return stream(shop, () -> Long.parseLong(clickHouse.ask(PROBES)), clickHouse::usage);
        }
    }

    /** Flink has no tables to fill, so it first reads the history from the topics. */
    private Streamed streamToFlink(String bootstrap, Path scratch, Teardown teardown)
            throws IOException, InterruptedException {
        ShopChanges shop = shops.apply(options.orderCount);
        shop.sendCustomers();
        try (FlinkRevenue flink = FlinkRevenue.start(shop, bootstrap, scratch, teardown)) {
            flink.awaitOrders(1); // An order that comes before its customer would be counted, taken back and counted again.
            flink.awaitOrders(shop.sendOrders());
            return stream(shop, flink::probeCount, flink::usage);
        }
    }

    private void compare(ProcessUsage own, String name, Streamed other) {
        verdicts.add("seconds from a message to the view in " + name + ", p99", other.delayP99Seconds());
        verdicts.add("cores that " + name + " takes", other.usage().cpuSeconds() / options.seconds);
        verdicts.add("its peak memory in MiB", other.usage().peakBytes() >> 20);
        verdicts.atMost("CPU time by that of " + name, own.cpuSeconds() / other.usage().cpuSeconds(), 1 / 3.0);
        verdicts.atMost("peak memory by that of " + name, (double) own.peakBytes() / other.usage().peakBytes(),
                1 / 3.0);
    }

    /** Ten times a second, it sends changes and a probe, and asks the view how many probes it has. */
    private Streamed stream(ShopChanges shop, Probes probes, Usage usage) throws IOException, InterruptedException {
        int ticks = options.seconds * TICKS_A_SECOND;
        List<Long> sentNs = new ArrayList<>();
        List<Double> delays = new ArrayList<>();
        List<ProcessUsage> marks = new ArrayList<>();
        long startNs = System.nanoTime();
        // The changes go on until the last measured probe is seen.
        for (int tick = 0; delays.size() < 2 * ticks; tick++) {
            Thread.sleep(Duration
                    .ofNanos(Math.max(0, startNs + tick * 1_000_000_000L / TICKS_A_SECOND - System.nanoTime())));
            if (tick == ticks || tick == 2 * ticks) {
                marks.add(usage.now());
            }
            if (System.nanoTime() - startNs > DEADLINE.plusSeconds(2L * options.seconds).toNanos()) {
                throw new CommandException("the view has only " + delays.size() + " of " + sentNs.size() + " probes");
            }
            long seen = probes.count();
            while (delays.size() < seen) {
                delays.add((System.nanoTime() - sentNs.get(delays.size())) / 1e9);
            }
            sentNs.add(System.nanoTime());
            shop.probe(tick);
            shop.send(Mix.RECENT, CHANGES_A_SECOND / TICKS_A_SECOND);
        }
        return new Streamed(delays.subList(ticks, 2 * ticks).stream().sorted().toList().get(ticks * 99 / 100),
                new ProcessUsage(marks.getLast().cpuSeconds() - marks.getFirst().cpuSeconds(),
                        marks.getLast().peakBytes()));
    }

    /** The first backlog warms the node up. The others take turns, and the view has caught up before each. */
    private void measureIngestion() throws IOException, InterruptedException {
        ShopChanges shop = open(options.orderCount, "1 SECOND");
        var _ = backlogSeconds(shop, false);
        List<Double> shares = new ArrayList<>();
        for (int turn = 0; turn < 3; turn++) {
            shares.add(backlogSeconds(shop, false) / backlogSeconds(shop, true));
        }
        close();
        verdicts.atLeast("rate of ingestion beside the view, by that alone", Spread.of(shares).median(), 0.8);
    }

    private double backlogSeconds(ShopChanges shop, boolean hasView) throws IOException, InterruptedException {
        sql.run("SYSTEM STOP orders_queue");
        shop.send(Mix.RECENT_WITHOUT_CUSTOMERS, BACKLOG);
        node.awaitIdle(DEADLINE);
        sql.run("SYSTEM " + (hasView ? "START" : "STOP") + " VIEW revenue");
        long startNs = System.nanoTime();
        sql.run("SYSTEM START orders_queue");
        awaitMessages();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        System.err.println(Numbers.decimal(seconds) + " s for the backlog " + (hasView ? "beside the view" : "alone"));
        sql.run("SYSTEM START VIEW revenue");
        sql.run("SYSTEM WAIT VIEW revenue");
        return seconds;
    }
}
