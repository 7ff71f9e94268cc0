package io.millrace.jmh.scale;

import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** How the merges of one table partition divide among three replicas, when all inserts go to one of them. */
record MergeShares(Bench bench) {
    private static final int REPLICAS = 3;
    private static final int ROWS = 20_000;

    void run() throws IOException, InterruptedException {
        List<FreshNode> nodes = bench.start("merges", REPLICAS, "");
        try (NodeSql sql = new NodeSql(nodes.getFirst().http())) {
            for (int inserts : List.of(40, 400)) {
                measure(sql, nodes, Math.max(inserts / bench.shrink(), 10));
            }
        } finally {
            nodes.reversed().forEach(FreshNode::close);
        }
    }

    private void measure(NodeSql sql, List<FreshNode> nodes, int inserts) throws IOException, InterruptedException {
        String table = "busy_" + System.nanoTime();
        sql.run("CREATE TABLE " + table + " (k UInt64, v UInt64) ENGINE = ReplicatedMergeTree ORDER BY k");
        for (int i = 0; i < inserts; i++) {
            sql.run("INSERT INTO " + table + " SELECT intHash64(number), number FROM numbers(" + (long) i * ROWS + ", "
                    + ROWS + ")");
            Thread.sleep(100); // below the rate at which merges give way to inserts
        }
        String parts = "SELECT count() FROM system.parts WHERE active AND table = '" + table + "'";
        for (long before = Long.MAX_VALUE,
                now = sql.numbers(parts).getFirst(); now < before; now = sql.numbers(parts).getFirst()) {
            before = now;
            Thread.sleep(Duration.ofSeconds(5));
        }
        List<Long> merges = new ArrayList<>();
        List<Long> rows = new ArrayList<>();
        for (FreshNode node : nodes) {
            try (NodeSql each = new NodeSql(node.http())) {
                List<Long> made = each.numbers(
                        "SELECT count(), sum(rows) FROM system.part_log WHERE event_type = 'MergeParts' AND table = '"
                                + table + "'");
                merges.add(made.getFirst());
                rows.add(made.getLast());
            }
        }
        double allRows = rows.stream().mapToLong(Long::longValue).sum();
        String at = inserts + " inserts: ";
        bench.verdicts().add(at + "merges", merges.stream().mapToLong(Long::longValue).sum());
        bench.verdicts().add(at + "rewrites of a row", allRows / inserts / ROWS);
        bench.verdicts().add(at + "replicas that merged", merges.stream().filter(count -> count > 0).count());
        String share = at + "the largest share of the merged rows on one replica";
        if (inserts < 100) {
            bench.verdicts().add(share, Collections.max(rows) / allRows); // too few merges to be even
        } else {
            bench.verdicts().atMost(share, Collections.max(rows) / allRows, 0.6);
        }
    }
}
