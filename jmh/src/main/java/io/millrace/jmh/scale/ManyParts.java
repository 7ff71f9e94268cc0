package io.millrace.jmh.scale;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.ThreadUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The cost of a small INSERT and of a start, beside the many parts of another table. */
record ManyParts(Bench bench) {
    private static final int FEW = 100;
    private static final int PARTS_AT_ONCE = 1000;
    private static final int INSERTS = 300;
    private static final int ROUNDS = 3;

    private record Cost(double insertMs, double startSeconds, long startBytes) {}

    void run() throws IOException, InterruptedException {
        try (FreshNode node = bench.start("parts", ""); NodeSql sql = new NodeSql(node.http())) {
            sql.run("CREATE TABLE many (n UInt32, s String) ENGINE = MergeTree PARTITION BY n ORDER BY n");
            sql.run("CREATE TABLE small (n UInt32, s String) ENGINE = MergeTree ORDER BY n");
            fill(sql, 0, FEW);
            Cost few = measure(node, sql, FEW);
            int partCount = FEW;
            for (int wanted : List.of(5_000 / bench.shrink(), 50_000 / bench.shrink())) {
                fill(sql, partCount, wanted);
                partCount = Math.max(partCount, wanted);
                Cost many = measure(node, sql, partCount);
                String against = ", " + Numbers.whole(partCount) + " parts against " + FEW;
                bench.verdicts().atMost("CPU of an INSERT" + against, many.insertMs() / few.insertMs(), 1.2);
                bench.verdicts().atMost("time until ready" + against, many.startSeconds() / few.startSeconds(), 2);
                bench.verdicts()
                        .atMost("bytes read until ready" + against, (double) many.startBytes() / few.startBytes(), 2);
            }
        }
    }

    private static void fill(NodeSql sql, int from, int end) throws IOException, InterruptedException {
        for (int first = from; first < end; first += PARTS_AT_ONCE) {
            sql.run("INSERT INTO many SELECT number, toString(number) FROM numbers(" + first + ", "
                    + Math.min(PARTS_AT_ONCE, end - first)
                    + ") SETTINGS max_partitions_per_insert_block = 0");
        }
    }

    /** The inserts follow the starts, so that the process is equally warm for each size. */
    private Cost measure(FreshNode node, NodeSql sql, int partCount) throws IOException, InterruptedException {
        List<Double> starts = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            starts.add(node.restart().toNanos() / 1e9);
        }
        long startBytes = Bench.readBytes(node);
        double manifests = Bench.metric(node, "millrace_part_manifest_loads_total");
        ThreadUsage threads = new ThreadUsage(node.pid());
        List<Double> inserts = new ArrayList<>();
        for (int round = 0; round <= ROUNDS; round++) {
            Map<String, Double> before = Bench.workOf(threads);
            for (int i = 0; i < INSERTS; i++) {
                sql.run("INSERT INTO small VALUES (" + (round * INSERTS + i) + ", '" + partCount + "')");
            }
            inserts.add(Bench.workSince(before, threads).getSum() * 1000 / INSERTS);
        }
        Cost cost = new Cost(Spread.of(inserts.subList(1, inserts.size())).median(), Spread.of(starts).median(),
                startBytes);
        String at = Numbers.whole(partCount) + " parts: ";
        bench.verdicts().add(at + "CPU ms of an INSERT", cost.insertMs());
        bench.verdicts().add(at + "seconds until ready", cost.startSeconds());
        bench.verdicts().add(at + "MB read until ready", startBytes / 1e6);
        bench.verdicts().add(at + "manifests loaded until ready", manifests);
        return cost;
    }
}
