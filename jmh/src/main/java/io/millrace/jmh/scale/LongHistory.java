package io.millrace.jmh.scale;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Spread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A query of one day and one value of the key, in tables of few and of many days. */
record LongHistory(Bench bench) {
    private static final int FEW_DAYS = 20;
    /** Of constant or regular columns, which give many granules on little disk. */
    private static final int ROWS_A_DAY = 100_000;
    private static final int DAYS_AT_ONCE = 10;
    private static final int QUERIES = 200;
    private static final int ROUNDS = 5;
    private static final String MANIFESTS = "millrace_part_manifest_loads_total";

    void run() throws IOException, InterruptedException {
        List<Integer> sizes = List.of(FEW_DAYS, FEW_DAYS + 280 / bench.shrink(), FEW_DAYS + 2_980 / bench.shrink());
        try (FreshNode node = bench.start("history", ""); NodeSql sql = new NodeSql(node.http())) {
            for (int days : sizes) {
                fill(sql, days);
            }
            var _ = node.restart();
            for (int days : sizes) {
                double before = Bench.metric(node, MANIFESTS);
                sql.run(query(days));
                bench.verdicts()
                        .add(Numbers.whole(days) + " days: manifests that the first query loads",
                                Bench.metric(node, MANIFESTS) - before);
            }
            Map<Integer, List<Double>> times = new LinkedHashMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                for (int days : sizes) {
                    times.computeIfAbsent(days, _ -> new ArrayList<>()).add(medianMs(sql, query(days)));
                }
            }
            List<Double> medians = times.values().stream().map(rounds -> Spread.of(rounds).median()).toList();
            for (int i = 0; i < sizes.size(); i++) {
                String days = Numbers.whole(sizes.get(i)) + " days";
                bench.verdicts().add(days + ": ms of a query of one day", medians.get(i));
                if (i > 0) {
                    bench.verdicts()
                            .atMost("a query of one day, " + days + " against " + FEW_DAYS,
                                    medians.get(i) / medians.getFirst(), 1.2);
                }
            }
        }
    }

    private static void fill(NodeSql sql, int days) throws IOException, InterruptedException {
        sql.run("CREATE TABLE days_" + days + " (at DateTime('UTC'), site UInt16, hits UInt8) ENGINE = MergeTree"
                + " PARTITION BY toYYYYMMDD(at) ORDER BY site SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0");
        for (long first = 0; first < days; first += DAYS_AT_ONCE) {
            sql.run("INSERT INTO days_" + days + " SELECT toDateTime('2015-01-01', 'UTC') + intDiv(number, "
                    + ROWS_A_DAY
                    + ") * 86400, intDiv(number % " + ROWS_A_DAY + ", 1000), 1 FROM numbers(" + first * ROWS_A_DAY
                    + ", "
                    + Math.min(DAYS_AT_ONCE, days - first) * ROWS_A_DAY + ")");
        }
    }

    private static String query(int days) {
        return "SELECT sum(hits) FROM days_" + days + " WHERE toDate(at) = '2015-01-08' AND site = 42";
    }

    private static double medianMs(NodeSql sql, String query) throws IOException, InterruptedException {
        List<Double> times = new ArrayList<>();
        for (int i = 0; i < QUERIES; i++) {
            long startNs = System.nanoTime();
            String answer = sql.run(query).strip();
            times.add((System.nanoTime() - startNs) / 1e6);
            if (!answer.equals("1000")) {
                throw new CommandException(query + " gives " + answer + " instead of 1000");
            }
        }
        return Spread.of(times).median();
    }
}
