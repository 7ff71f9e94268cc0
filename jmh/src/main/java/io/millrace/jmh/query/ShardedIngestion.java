package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Arrivals;
import io.millrace.jmh.measure.FilledTopic;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Reads one topic again and again into new tables, on the shards that are there. Owned by one thread. */
final class ShardedIngestion {
    private static final Workload EVENTS = Workload.GITHUB;
    private static final int PARTITIONS = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(250);

    /** The CPU time is that of all nodes, and of the broker. */
    record Cost(double rowsPerSecond, double nodeNsPerRow, double brokerNsPerRow) {
        Cost best(Cost other) {
            return new Cost(Math.max(rowsPerSecond, other.rowsPerSecond), Math.min(nodeNsPerRow, other.nodeNsPerRow),
                    Math.min(brokerNsPerRow, other.brokerNsPerRow));
        }

        List<String> cells(String name) {
            return List.of(name, Numbers.whole(rowsPerSecond), Numbers.whole(nodeNsPerRow),
                    Numbers.whole(brokerNsPerRow));
        }
    }

    private final LocalCluster services;
    private final BoundNodes nodes;
    private final long rowCount;
    private int runCount;

    ShardedIngestion(LocalCluster services, BoundNodes nodes, long rowCount) {
        this.services = services;
        this.nodes = nodes;
        this.rowCount = rowCount;
    }

    void fill() throws IOException, InterruptedException {
        new FilledTopic(EVENTS, EVENTS.eventName(), PARTITIONS, rowCount, "lz4").fill(services.bootstrap(), TIMEOUT,
                System.err::println);
    }

    /** @param isRouted whether the view writes to the Distributed table, and not to each shard's own */
    Cost read(boolean isRouted) throws IOException, InterruptedException {
        NodeSql sql = nodes.sql();
        String database = "run" + ++runCount;
        String own = database + ".own";
        String whole = database + ".whole";
        sql.run("CREATE DATABASE " + database);
        sql.run(EVENTS.createTarget(own) + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0");
        sql.run("CREATE TABLE " + whole + " AS " + own + " ENGINE = Distributed(default, " + database
                + ", own, cityHash64(actor_login))");
        sql.run(Workload.createQueue(database + ".queue", EVENTS.columns(), services.bootstrap(), EVENTS.eventName(),
                database, "JSONEachRow", List.of("kafka_flush_interval_ms = 1000")));
        double nodesBefore = nodes.cpuSeconds();
        double brokerBefore = brokerSeconds();
        sql.run(Workload.createView(database + ".view", isRouted ? whole : own, database + ".queue"));
        double rowsPerSecond = await(whole).steadyRowsPerSecond();
        Cost cost = new Cost(rowsPerSecond, (nodes.cpuSeconds() - nodesBefore) * 1e9 / rowCount,
                (brokerSeconds() - brokerBefore) * 1e9 / rowCount);
        sql.run("DROP DATABASE " + database + " SYNC");
        System.err.println((isRouted ? "routed: " : "direct: ") + cost);
        return cost;
    }

    private double brokerSeconds() throws IOException {
        return ProcessUsage.of(services.broker().pid()).cpuSeconds();
    }

    private Arrivals await(String table) throws IOException, InterruptedException {
        Arrivals arrivals = new Arrivals(rowCount);
        long startNs = System.nanoTime();
        for (long seen = 0; seen != rowCount;) {
            Thread.sleep(POLL);
            nodes.demandAlive();
            seen = nodes.sql().numbers("SELECT count() FROM " + table).getFirst();
            arrivals.add((System.nanoTime() - startNs) / 1e9, seen);
            if (seen > rowCount || System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                throw new CommandException(table + " has " + seen + " rows of " + rowCount + " messages");
            }
        }
        return arrivals;
    }
}
