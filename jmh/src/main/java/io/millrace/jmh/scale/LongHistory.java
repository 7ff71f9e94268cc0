package io.millrace.jmh.scale;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.LocalBucket;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Spread;
import java.io.IOException;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A query of one day and one value of the key, in tables of few and of many days, on the local disk or in S3. */
record LongHistory(Bench bench, boolean isCold) {
    private static final int FEW_DAYS = 20;
    /** Of constant or regular columns, which give many granules on little disk. */
    private static final int ROWS_A_DAY = 100_000;
    private static final int DAYS_AT_ONCE = 10;
    private static final int QUERIES = 200;
    private static final int ROUNDS = 5;
    private static final String MANIFESTS = "millrace_part_manifest_loads_total";

    void run() throws IOException, InterruptedException {
        List<Integer> sizes = List.of(FEW_DAYS, FEW_DAYS + 280 / bench.shrink(), FEW_DAYS + 2_980 / bench.shrink());
        String yaml = isCold ? LocalBucket.start(bench.scratch().sub("s3"), bench.teardown()).storageYaml() : "";
        try (FreshNode node = bench.start(isCold ? "cold" : "history", yaml); NodeSql sql = new NodeSql(node.http())) {
            for (int days : sizes) {
                fill(sql, days);
            }
            var _ = node.restart();
            for (int days : sizes) {
                double before = Bench.metric(node, MANIFESTS);
                sql.run(query(days));
                bench.verdicts()
                        .add(title(days) + ": manifests that the first query loads",
                                Bench.metric(node, MANIFESTS) - before);
            }
            compare(sql, sizes, false);
            if (!isCold) {
                compare(sql, sizes, true);
            }
        }
    }

    private String title(int days) {
        return Numbers.whole(days) + (isCold ? " cold days" : " days");
    }

    private void compare(NodeSql sql, List<Integer> sizes, boolean hasInserts)
            throws IOException, InterruptedException {
        Map<Integer, List<Double>> times = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int days : sizes) {
                times.computeIfAbsent(days, _ -> new ArrayList<>()).add(medianMs(sql, days, hasInserts));
            }
        }
        List<Double> medians = times.values().stream().map(rounds -> Spread.of(rounds).median()).toList();
        String query = hasInserts ? "a query of one day after an insert" : "a query of one day";
        for (int i = 0; i < sizes.size(); i++) {
            bench.verdicts().add(title(sizes.get(i)) + ": ms of " + query, medians.get(i));
            if (i > 0) {
                bench.verdicts()
                        .atMost(query + ", " + title(sizes.get(i)) + " against " + FEW_DAYS,
                                medians.get(i) / medians.getFirst(), 1.2);
            }
        }
    }

    private void fill(NodeSql sql, int days) throws IOException, InterruptedException {
        sql.run("CREATE TABLE days_" + days + " (at DateTime('UTC'), site UInt16, hits UInt8) ENGINE = MergeTree"
                + " PARTITION BY toYYYYMMDD(at) ORDER BY site SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0"
                + (isCold ? ", storage_policy = 'tiers'" : ""));
        for (long first = 0; first < days; first += DAYS_AT_ONCE) {
            sql.run("INSERT INTO days_" + days + " SELECT toDateTime('2015-01-01', 'UTC') + intDiv(number, "
                    + ROWS_A_DAY
                    + ") * 86400, intDiv(number % " + ROWS_A_DAY + ", 1000), 1 FROM numbers(" + first * ROWS_A_DAY
                    + ", "
                    + Math.min(DAYS_AT_ONCE, days - first) * ROWS_A_DAY + ")");
        }
        for (int day = 0; isCold && day < days; day++) {
            sql.run("ALTER TABLE days_" + days + " MOVE PARTITION "
                    + LocalDate.of(2015, 1, 1).plusDays(day).format(DateTimeFormatter.BASIC_ISO_DATE)
                    + " TO VOLUME 'cold'");
        }
    }

    private static String query(int days) {
        return "SELECT sum(hits) FROM days_" + days + " WHERE toDate(at) = '2015-01-08' AND site = 42";
    }

    private static double medianMs(NodeSql sql, int days, boolean hasInserts) throws IOException, InterruptedException {
        String query = query(days);
        List<Double> times = new ArrayList<>();
        for (int i = 0; i < (hasInserts ? QUERIES / 10 : QUERIES); i++) {
            if (hasInserts) {
                sql.run("INSERT INTO days_" + days + " VALUES ('2030-01-01 00:00:00', 1, 1)");
            }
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
