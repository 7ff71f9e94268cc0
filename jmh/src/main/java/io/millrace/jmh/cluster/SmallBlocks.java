package io.millrace.jmh.cluster;

import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.Distribution;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.ThreadUsage;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The CPU time of a small block, with its share of the merges. One node reads the same flow of messages with a short and with a long flush
 * interval. The difference leaves out fetching, decoding and what the node does anyway.
 */
record SmallBlocks(LatencyOptions options, Scratch scratch, Teardown teardown) {
    private static final int SHORT_MS = 50;
    private static final int LONG_MS = 5000;

    private record Spent(double cpuSeconds, long blockCount) {}

    /** Prints the figures, and returns the exit status. */
    int compareWith(Distribution earlier) throws IOException, InterruptedException {
        LocalCluster services = options.node.services(scratch, teardown);
        services.startServices(System.err::println);
        double nowMs = blockMs("now", options.node.distribution(), services.bootstrap());
        double earlierMs = blockMs("earlier", earlier, services.bootstrap());
        Verdicts verdicts = new Verdicts();
        verdicts.add("CPU ms of a small block", nowMs);
        verdicts.add("the same in the earlier build", earlierMs);
        verdicts.atMost("their ratio", nowMs / earlierMs, 1 / 3.0);
        return verdicts.print();
    }

    private double blockMs(String name, Distribution build, String bootstrap) throws IOException, InterruptedException {
        FreshNode.Options usual = options.node.fresh();
        try (FreshNode node = FreshNode.start(new FreshNode.Options(build, usual.heap(), usual.jvmOptions()),
                scratch.sub(name), teardown); NodeSql sql = new NodeSql(node.http())) {
            node.awaitReady();
            var _ = read(node, sql, bootstrap, name + "_warm", SHORT_MS, Math.max(1, options.warmUpSeconds));
            Spent seldom = read(node, sql, bootstrap, name + "_long", LONG_MS, options.seconds);
            List<Double> rounds = new ArrayList<>();
            for (int round = 1; round <= options.rounds; round++) {
                Spent often = read(node, sql, bootstrap, name + "_" + round, SHORT_MS, options.seconds);
                rounds.add(
                        1000 * (often.cpuSeconds() - seldom.cpuSeconds()) / (often.blockCount() - seldom.blockCount()));
                System.err.printf(Locale.ROOT, "%s, round %d: %d blocks, %.1f ms each%n", name, round,
                        often.blockCount(),
                        rounds.getLast());
            }
            return Spread.of(rounds).median();
        }
    }

    private Spent read(FreshNode node, NodeSql sql, String bootstrap, String topic, int flushMs, int seconds)
            throws IOException, InterruptedException {
        Topics.ensure(bootstrap, topic, 1);
        sql.run(options.workload.createTarget(topic));
        sql.run(options.workload.createQueue(topic + "_queue", bootstrap, topic,
                List.of("kafka_flush_interval_ms = " + flushMs)));
        sql.run(Workload.createView(topic + "_mv", topic, topic + "_queue"));
        Wait.until("a consumer to get the topic", Duration.ofMinutes(1), Duration.ofMillis(200),
                () -> sql.numbers(NodeSql.ASSIGNED).getFirst() > 0);
        long blocksBefore = sql.numbers(NodeSql.INSERTED_PARTS).getFirst();
        ThreadUsage threads = new ThreadUsage(node.pid());
        double before = secondsWithoutCompiler(node, threads);
        var _ = new PacedProducer(bootstrap, topic, options.workload.events())
                .run(Math.multiplyExact(options.ratePerSecond, seconds), options.ratePerSecond);
        Spent spent = new Spent(secondsWithoutCompiler(node, threads) - before,
                sql.numbers(NodeSql.INSERTED_PARTS).getFirst() - blocksBefore);
        for (String table : List.of(topic + "_mv", topic + "_queue", topic)) {
            sql.run("DROP TABLE " + table);
        }
        return spent;
    }

    /** The process's time has that of short-lived threads too. */
    private static double secondsWithoutCompiler(FreshNode node, ThreadUsage threads) throws IOException {
        threads.sample();
        return node.usage().cpuSeconds() - threads.secondsById(name -> name.matches("(C[12] Compiler|Training).*"))
                .values()
                .stream()
                .mapToDouble(seconds -> seconds)
                .sum();
    }
}
