package io.millrace.jmh.query;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.EventProducer;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Percentiles;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.workload.EncodedEvents;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run few-rows}. See {@code jmh/README.md}. Owned by one thread. */
public final class FewRows {
    private static final int CUSTOMERS = 20_000;
    private static final int COMPARED_QUERIES = 60;
    private static final int CLIENTS = 16;
    private static final int TOPIC_PARTITIONS = 4;
    private static final Duration DEADLINE = Duration.ofMinutes(15);
    private static final String ROLL_UP = "SELECT status, count(), sum(cents), max(created) FROM orders FINAL %s GROUP BY status ORDER BY status";

    private enum Part {
        CUSTOMER, LATENCY, FINAL
    }

    @Command(name = "./jmh/run few-rows", description = """
            What queries cost that need few rows of a large table. Part customer: a node and ClickHouse answer
            three queries about one customer. Part latency: 16 clients ask these beside ingestion from Kafka.
            Part final: a roll-up of scattered keys against that of all rows, and one key. The exit status is 1
            if a target is missed. It takes ten minutes.
            """)
    private static final class Options {
        @Option(names = "--only", paramLabel = "PART", description = "customer, latency or final")
        @Nullable
        Part only;
        @Option(names = "--events", paramLabel = "N", description = "of 20,000 customers")
        @Within(least = 1000, most = 1_000_000_000)
        long eventCount = 6_000_000;
        @Option(names = "--orders", paramLabel = "N", description = "in the table with FINAL. One in 4,000 is rolled up")
        @Within(least = 4000, most = 1_000_000_000)
        long orderCount = 20_000_000;
        @Option(names = "--updates", paramLabel = "N", description = "unmerged parts, each with updates of one order in 400")
        @Within(least = 0, most = 100)
        int updateCount = 4;
        @Option(names = "--messages", paramLabel = "N", description = "with which the cost of ingestion is measured")
        @Within(least = 1000, most = 1_000_000_000)
        long messageCount = 3_000_000;
        @Option(names = "--seconds", paramLabel = "N", description = "of each measurement. The warm-up before it takes three times as long")
        @Within(least = 1, most = 600)
        int seconds = 15;
        @Mixin
        final NodeOptions node = new NodeOptions(null);

        boolean has(Part part) {
            return only == null || only == part;
        }
    }

    private final Options options;
    private final FreshNode node;
    private final NodeSql sql;
    private final Server ours;
    private final MeasuredProcess clickHouse;
    private final Server theirs;
    private final Random random = new Random(1);
    private final Verdicts verdicts = new Verdicts();

    private FewRows(Options options, FreshNode node, NodeSql sql, MeasuredProcess clickHouse) {
        this.options = options;
        this.node = node;
        this.sql = sql;
        this.ours = Server.of(sql);
        this.clickHouse = clickHouse;
        this.theirs = Server.of(clickHouse);
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, FewRows::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            MeasuredProcess clickHouse = Server.startClickHouseProcess(scratch, teardown);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            FewRows rows = new FewRows(options, node, teardown.add(new NodeSql(node.http())), clickHouse);
            double customerMs = options.has(Part.CUSTOMER) || options.has(Part.LATENCY) ? rows.measureCustomers() : 0;
            if (options.has(Part.FINAL)) {
                rows.measureFinal();
            }
            if (options.has(Part.LATENCY)) {
                rows.measureLatency(options.node.services(scratch, teardown), 1000 / customerMs);
            }
            return rows.verdicts.print();
        }
    }

    private void fill(List<String> statements) throws IOException, InterruptedException {
        ours.run(statements);
        theirs.run(statements);
        Server.awaitMerges(List.of(ours, theirs));
    }

    /** Each of the three queries is as likely as the others. */
    private Supplier<String> customerQueries() {
        List<String> queries = Scripts.lines("few-queries.sql");
        return () -> queries.get(random.nextInt(queries.size()))
                .replace("$customer", Integer.toString(random.nextInt(CUSTOMERS)));
    }

    /** Returns the node's milliseconds of CPU time for a query. */
    private double measureCustomers() throws IOException, InterruptedException {
        System.err.println("filling events");
        fill(Scripts.lines("few-events.sql", options.eventCount));
        Supplier<String> queries = customerQueries();
        double ourMs = cpuMs(ours, node.pid(), queries);
        verdicts.add("one customer: ms of CPU time", ourMs);
        if (options.has(Part.CUSTOMER)) {
            double theirMs = cpuMs(theirs, clickHouse.pid(), queries);
            verdicts.add("one customer: ms of CPU time in ClickHouse", theirMs);
            verdicts.atLeast("one customer: queries per CPU-second, by ClickHouse's", theirMs / ourMs, 8);
        }
        compare(queries, COMPARED_QUERIES);
        return ourMs;
    }

    private void measureFinal() throws IOException, InterruptedException {
        System.err.println("filling orders");
        List<String> statements = new ArrayList<>(Scripts.lines("few-orders.sql", options.orderCount));
        String update = Scripts.lines("few-updates.sql", options.orderCount).getFirst();
        for (int version = 1; version <= options.updateCount; version++) {
            statements.add(update.replace("$version", Integer.toString(version)));
        }
        fill(statements);
        Supplier<String> one = () -> "SELECT * FROM orders FINAL WHERE id = " + random.nextLong(options.orderCount);
        Supplier<String> scattered = () -> ROLL_UP.formatted("WHERE id IN (SELECT id FROM wanted)");
        Supplier<String> all = () -> ROLL_UP.formatted("");
        verdicts.atMost("FINAL of one key: ms of CPU time", cpuMs(ours, node.pid(), one), 1);
        double scatteredMs = cpuMs(ours, node.pid(), scattered);
        double allMs = cpuMs(ours, node.pid(), all);
        verdicts.add("FINAL of scattered keys: ms of CPU time", scatteredMs);
        verdicts.add("FINAL of all rows: ms of CPU time", allMs);
        verdicts.atMost("FINAL of scattered keys, by that of all rows", scatteredMs / allMs, 0.5);
        compare(one, COMPARED_QUERIES);
        compare(scattered, 1);
        compare(all, 1);
    }

    /** Queries and ingestion each run at half of what they do in a CPU-second. */
    private void measureLatency(LocalCluster services, double queriesPerCpuSecond)
            throws IOException, InterruptedException {
        services.startServices(System.err::println);
        long rowRate = (long) (rowsPerCpuSecond(services.bootstrap()) / 2);
        double queryRate = queriesPerCpuSecond / 2;
        // The first third warms the clients and the producer up, and lets the consumer join its group.
        int warmSeconds = options.seconds;
        int allSeconds = 3 * options.seconds;
        long rowCount = rowRate * allSeconds;
        Topics.ensure(services.bootstrap(), "live", TOPIC_PARTITIONS);
        TopicReading reading = readingOf(services.bootstrap(), "live", "live", rowCount);
        List<String> queries = Stream.generate(customerQueries()).limit((long) (queryRate * allSeconds) + 3).toList();
        System.err.println("asking beside ingestion");
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            Future<?> producer = threads.submit(() -> {
                new EventProducer(new EventProducer.Plan(services.bootstrap(), "live", TOPIC_PARTITIONS, 0, rowCount,
                        rowRate, "lz4", null), Workload.GITHUB.events()).run(_ -> {});
                return true;
            });
            Future<long[]> clients = threads.submit(() -> PacedClients.run(node.http(), CLIENTS, queries, queryRate));
            double seconds = reading.read(sql, node::demandAlive).lastSeconds();
            producer.get();
            long[] latenciesNs = clients.get();
            Percentiles warm = new Percentiles(
                    Arrays.copyOfRange(latenciesNs, (int) (queryRate * warmSeconds), latenciesNs.length));
            verdicts.add("beside ingestion: queries a second", queryRate);
            verdicts.add("beside ingestion: planned rows a second", rowRate);
            verdicts.add("beside ingestion: rows a second until the last was visible", rowCount / seconds);
            verdicts.add("beside ingestion: median, ms", warm.at(50) / 1e6);
            verdicts.atMost("beside ingestion: p99, ms", warm.at(99) / 1e6, 20);
        } catch (ExecutionException failed) {
            throw new CommandException("the producer or the clients failed: " + failed.getCause(), failed);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Of the second reading of a topic of GitHub events. */
    private double rowsPerCpuSecond(String bootstrap) throws IOException, InterruptedException {
        new FilledTopic(Workload.GITHUB, "filled", TOPIC_PARTITIONS, options.messageCount, "lz4").fill(bootstrap,
                DEADLINE, System.err::println);
        double cpuSeconds = 0;
        for (String group : List.of("warm_up", "measured")) {
            TopicReading reading = readingOf(bootstrap, "filled", group, options.messageCount);
            double before = node.usage().cpuSeconds();
            var _ = reading.read(sql, node::demandAlive);
            cpuSeconds = node.usage().cpuSeconds() - before;
            reading.stop(sql);
            sql.run("DROP TABLE filled SYNC");
        }
        return options.messageCount / cpuSeconds;
    }

    private TopicReading readingOf(String bootstrap, String topic, String group, long rowCount)
            throws IOException, InterruptedException {
        TopicReading reading = TopicReading.of(EncodedEvents.json(Workload.GITHUB), "default", topic, bootstrap, group,
                List.of("kafka_flush_interval_ms = 1000"), rowCount, DEADLINE);
        reading.prepare(sql);
        return reading;
    }

    /** The CPU time of a whole process for one warm query. One client asks, one query after the other. */
    private double cpuMs(Server server, long pid, Supplier<String> queries) throws IOException, InterruptedException {
        System.err.println((server.equals(ours) ? "Millrace: " : "ClickHouse: ") + queries.get());
        var _ = askFor(3 * options.seconds, server, queries);
        double before = ProcessUsage.of(pid).cpuSeconds();
        int count = askFor(options.seconds, server, queries);
        return 1000 * (ProcessUsage.of(pid).cpuSeconds() - before) / count;
    }

    /** Returns how many queries were answered. */
    private static int askFor(int seconds, Server server, Supplier<String> queries)
            throws IOException, InterruptedException {
        long endNs = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        int count = 0;
        for (; count == 0 || System.nanoTime() - endNs < 0; count++) {
            server.ask(queries.get());
        }
        return count;
    }

    private void compare(Supplier<String> queries, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            String query = queries.get();
            ours.ask(query).demandAgreement(theirs.ask(query), query);
        }
    }
}
