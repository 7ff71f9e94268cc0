package io.millrace.jmh.many;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Sends a node the queries of the console's page Pipelines. Queries and intervals are those of {@code pages/pipelines} there. */
record OpenConsole(FreshNode node, int pipelineCount, Verdicts verdicts) {
    /** Every pause of the page is a multiple of it. */
    private static final int STEP_SECONDS = 5;
    private static final int LONG_LIST = 200;
    private static final String UNLOGGED = " SETTINGS log_queries = 0 FORMAT JSONCompactEachRowWithNamesAndTypes";
    private static final int HEADER_LINES = 2;
    private static final String CHOSEN = " WHERE database = 'default' AND table = 't0_queue'";

    private static final String LIST = "SELECT database, table, topics, state, severity, action, messages_per_second,"
            + " lag_seconds, nodes_away, if(arrayMax(recent_rates) > 0, recent_rates, []) AS rates"
            + " FROM system.kafka_pipelines ORDER BY severity DESC, database, table";
    private static final String DETAILS = "SELECT * EXCEPT (recent_rates) FROM system.kafka_pipelines" + CHOSEN;
    private static final String HISTORY = "SELECT toUnixTimestamp(time) AS at, messages_per_second, lag_seconds,"
            + " retention_left_seconds FROM system.kafka_pipeline_history" + CHOSEN + " ORDER BY time";
    private static final String NEW_FIELDS = """
            SELECT field, sum(messages) AS total, argMin(inferred_type, first_time) AS type,
                argMin(example, first_time) AS sample,
                argMin(concat('partition ', toString(first_partition), ', offset ', toString(first_offset)), first_time) AS place,
                toString(argMax(state, messages)) AS outcome, argMax(reason, messages) AS why
            FROM system.kafka_new_fields""" + CHOSEN + " GROUP BY field ORDER BY total DESC, field";
    private static final List<String> AT_OPENING = List.of(
            "CHECK GRANT SYSTEM STREAMING ENGINES ON default.t0_queue",
            "CHECK GRANT SYSTEM SEEK CONSUMERS ON default.t0_queue", "CHECK GRANT ALTER SETTINGS ON default.t0_queue",
            "CHECK GRANT SELECT ON system.kafka_new_fields", "CHECK GRANT SELECT ON system.clusters",
            "SELECT count() AS nodes FROM system.clusters");

    /** @param idleCores what the node takes without a console */
    void measure(int seconds, double idleCores) throws IOException, InterruptedException {
        System.err.println("measuring the node with an open console");
        try (NodeSql sql = new NodeSql(node.http())) {
            verdicts.atMost("console: ms for the queries of the first page, the first time", openMs(sql), 2000);
            List<Double> timesMs = new ArrayList<>();
            int listSeconds = pipelineCount > LONG_LIST ? 20 : 5;
            // Whole periods, so that the costliest query has its true share.
            int endSeconds = Math.ceilDiv(seconds, listSeconds) * listSeconds;
            double cpuBefore = node.usage().cpuSeconds();
            long startNs = System.nanoTime();
            for (int atSeconds = 0; atSeconds < endSeconds; atSeconds += STEP_SECONDS) {
                if (atSeconds % listSeconds == 0) {
                    timesMs.add(listMs(sql));
                }
                askOfChosen(sql, atSeconds);
                Thread.sleep(Duration.ofSeconds(STEP_SECONDS));
            }
            double cores = (node.usage().cpuSeconds() - cpuBefore) / ((System.nanoTime() - startNs) / 1e9);
            verdicts.add("ms for the list every " + listSeconds + " s, median", Spread.of(timesMs).median());
            verdicts.atMost("console: cores beyond the idle node's", cores - idleCores, 0.02);
        }
    }

    private double openMs(NodeSql sql) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        listMs(sql);
        for (String statement : AT_OPENING) {
            sql.run(statement);
        }
        askOfChosen(sql, 0);
        return (System.nanoTime() - startNs) / 1e6;
    }

    private double listMs(NodeSql sql) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long rowCount = sql.run(LIST + UNLOGGED).lines().count() - HEADER_LINES;
        if (rowCount != pipelineCount) {
            throw new CommandException("system.kafka_pipelines has " + rowCount + " rows, expected " + pipelineCount);
        }
        return (System.nanoTime() - startNs) / 1e6;
    }

    /** Runs the queries that are due for the selected pipeline, which the page shows beside the list. */
    private static void askOfChosen(NodeSql sql, int atSeconds) throws IOException, InterruptedException {
        sql.run(DETAILS + UNLOGGED);
        if (atSeconds % 10 == 0) {
            sql.run(HISTORY + UNLOGGED);
        }
        if (atSeconds % 15 == 0) {
            sql.run(NEW_FIELDS + UNLOGGED);
        }
    }
}
