package io.millrace.jmh.scale;

import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The trials that read from Kafka. They share a broker, which is reached through a {@link DelayProxy}. Owned by one thread. */
final class IngestTrials {
    private static final String MANY_CORES = "-XX:ActiveProcessorCount=16";
    private static final String NO_MERGES = " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0";
    private static final int ROUNDS = 3;
    /** A sixteenth of the default, so that each of 32 consumers fills several blocks. */
    private static final int BLOCK_ROWS = 65_536;

    private record Broker(String address, DelayProxy proxy) {}

    private final Bench bench;
    private final Map<String, FilledTopic> topics = new HashMap<>();
    private @Nullable Broker broker;
    private int readingCount;

    IngestTrials(Bench bench) {
        this.bench = bench;
    }

    void threads() throws IOException, InterruptedException {
        List<FilledTopic> sizes = List.of(topic(Workload.GITHUB, 1, 150_000), topic(Workload.GITHUB, 1, 1_500_000));
        try (FreshNode node = bench.start("threads", "", MANY_CORES); NodeSql sql = new NodeSql(node.http())) {
            var _ = read(node, sql, sizes.getLast()); // until the JIT compiler is done, the consumer's own code is slow
            for (FilledTopic topic : sizes) {
                TopicReading reading = prepare(sql, topic);
                ThreadUsage threads = new ThreadUsage(node.pid());
                Map<String, Double> before = Bench.workOf(threads);
                var _ = reading.read(sql, threads::sample); // a consumer's threads end when it is idle
                DoubleSummaryStatistics work = Bench.workSince(before, threads);
                finish(sql, reading);
                String at = Numbers.whole(topic.rows()) + " events in one topic partition: ";
                bench.verdicts().add(at + "CPU seconds", work.getSum());
                bench.verdicts().atMost(at + "the busiest thread's share", work.getMax() / work.getSum(), 0.15);
            }
        }
    }

    void consumers() throws IOException, InterruptedException {
        FilledTopic topic = topic(Workload.USER, 32, 10_000_000);
        String yaml = "profiles:\n  default:\n    kafka_disable_num_consumers_limit: 1\n    max_insert_block_size: "
                + BLOCK_ROWS / bench.shrink() + "\n";
        try (FreshNode node = bench.start("consumers", yaml); NodeSql sql = new NodeSql(node.http())) {
            List<Double> parts = new ArrayList<>();
            for (int consumers : List.of(1, 3, 32)) {
                TopicReading reading = prepare(sql, topic, "kafka_num_consumers = " + consumers);
                var _ = reading.read(sql, node::demandAlive);
                parts.add(finish(sql, reading) * 1e6 / topic.rows());
                bench.verdicts().add("parts for a million rows, consumers: " + consumers, parts.getLast());
                if (consumers > 1) {
                    bench.verdicts()
                            .atMost("parts, " + consumers + " consumers against one",
                                    parts.getLast() / parts.getFirst(), 1.2);
                }
            }
        }
    }

    void distance() throws IOException, InterruptedException {
        FilledTopic topic = topic(Workload.GITHUB, 1, 1_500_000);
        try (FreshNode node = bench.start("distance", ""); NodeSql sql = new NodeSql(node.http())) {
            var _ = read(node, sql, topic);
            Map<Integer, List<Double>> rates = new LinkedHashMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                for (int roundTripMs : List.of(0, 3, 30)) {
                    broker().proxy().delay(Duration.ofMillis(roundTripMs));
                    rates.computeIfAbsent(roundTripMs, _ -> new ArrayList<>()).add(read(node, sql, topic));
                }
            }
            broker().proxy().delay(Duration.ZERO);
            double near = Spread.of(Objects.requireNonNull(rates.remove(0))).median();
            bench.verdicts().add("rows a second from a near broker", near);
            rates.forEach((roundTripMs, rounds) -> bench.verdicts()
                    .atLeast("the share of that rate " + roundTripMs + " ms away", Spread.of(rounds).median() / near,
                            0.8));
        }
    }

    /** Returns the rows a second. */
    private double read(FreshNode node, NodeSql sql, FilledTopic topic) throws IOException, InterruptedException {
        TopicReading reading = prepare(sql, topic, "kafka_flush_interval_ms = 1000");
        double rate = reading.read(sql, node::demandAlive).steadyRowsPerSecond();
        finish(sql, reading);
        return rate;
    }

    private TopicReading prepare(NodeSql sql, FilledTopic topic, String... settings)
            throws IOException, InterruptedException {
        Workload workload = topic.encoded().workload();
        String table = "events_" + ++readingCount;
        TopicReading reading = new TopicReading("default", table,
                "CREATE TABLE $target (" + String.join(", ", workload.columns()) + ") ENGINE = MergeTree ORDER BY ("
                        + String.join(", ", workload.sortingKey()) + ")" + NO_MERGES,
                Workload.createQueue("$queue", workload.columns(), broker().address(), topic.topic(), table,
                        "JSONEachRow", List.of(settings)),
                topic.rows(), Bench.DEADLINE);
        reading.prepare(sql);
        return reading;
    }

    /** Drops the tables, and returns how many parts the target had. */
    private static long finish(NodeSql sql, TopicReading reading) throws IOException, InterruptedException {
        long partCount = reading.finish(sql).partCount();
        sql.run("DROP TABLE " + reading.table() + " SYNC");
        return partCount;
    }

    private FilledTopic topic(Workload workload, int partitions, long rows) throws IOException, InterruptedException {
        String name = workload.eventName() + "_" + partitions + "_" + rows;
        FilledTopic topic = topics.get(name);
        if (topic == null) {
            topic = new FilledTopic(workload, name, partitions, rows / bench.shrink(), "lz4");
            topic.fill(broker().address(), Bench.DEADLINE, System.err::println);
            topics.put(name, topic);
        }
        return topic;
    }

    private Broker broker() throws IOException, InterruptedException {
        if (broker == null) {
            DelayProxy proxy = bench.teardown().add(new DelayProxy());
            LocalCluster services = bench.teardown()
                    .add(LocalCluster.in(bench.scratch().sub("services"))
                            .nodes(0)
                            .brokerSettings(List.of("advertised.listeners=PLAINTEXT://" + proxy.address()))
                            .classPath(bench.nodes().distribution().mainJar().toString())
                            .build());
            proxy.forwardTo(Integer.parseInt(services.bootstrap().substring(services.bootstrap().indexOf(':') + 1)));
            services.startServices(System.err::println);
            broker = new Broker(proxy.address(), proxy);
        }
        return broker;
    }
}
