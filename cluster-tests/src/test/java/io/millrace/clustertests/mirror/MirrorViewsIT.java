package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.process.TwoShards;
import io.millrace.clustertests.report.Report;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run mirrors --views}: incremental views on a mirror of pgbench's tables, through kills and a TRUNCATE. */
@Tag("slow")
final class MirrorViewsIT {
    private static final long SEED = Long.getLong("mirrors.seed", 1);
    private static final String DATABASE = "bank";
    private static final int FAULT_COUNT = 3;
    private static final int ROUNDS_BETWEEN_FAULTS = 6;
    /**
     * By view, the values of {@code rounds_changed_rows} that were seen. The nodes do not count rounds. But each value stands for another
     * round that has changed rows, so their number is a lower bound.
     */
    private final Map<String, Set<String>> seenRounds = new HashMap<>();

    @Test
    @Timeout(1_800)
    void eachViewEqualsTheAnswerOfPostgreSqlAtRest() throws Exception {
        Report report = new Report("mirror-views-seed-" + SEED);
        Setup setup = Setup.ofRun(SEED, false).getFirst();
        try {
            ClusterFixture.run(TwoShards.spec("mirror-views").in(setup),
                    cluster -> report.add("pgbench", setup.toString(), FAULT_COUNT, run(cluster), "passed"));
        } catch (Exception | AssertionError failed) {
            report.add("pgbench", setup.toString(), 0, 0, "FAILED: " + failed);
            throw failed;
        }
    }

    /** Returns the number of rows that were compared at the end. */
    private long run(Cluster cluster) throws IOException, InterruptedException {
        List<Node> nodes = TwoShards.start(cluster);
        SqlClient sql = nodes.getFirst().sql(DATABASE);
        ConnectWorker connect = new ConnectWorker(cluster);
        PostgreSql source = new PostgreSql(cluster);
        Pgbench pgbench = new Pgbench(cluster, source, SEED);
        connect.start(DATABASE, source, ConnectWorker.Encoding.JSON_WITH_SCHEMAS, Map.of());
        Mirror.create(cluster, DATABASE + ".public.*",
                cluster.setup() == Setup.LEAN ? new String[] {"--set", "kafka_flush_interval_ms=2000"} : new String[0]);
        Mirror mirror = new Mirror(new MirrorComparison(source, nodes.getFirst().sql(), DATABASE, true),
                table -> table.startsWith("pgbench_"));
        mirror.awaitEqual("after the snapshot", Map.of());
        PgbenchViews.create(source, sql, 1);
        var _ = PgbenchViews.awaitEqual(source, cluster.clients(DATABASE), "after the snapshot");

        pgbench.start();
        awaitRounds(sql, "before the faults");
        String runner = sql.value("SELECT last_refresh_replica FROM system.view_refreshes WHERE view = 'wide'");
        killAndRestart(nodes.stream().filter(node -> node.name().equals(runner)).findFirst().orElseThrow());
        awaitRounds(sql, "after the kill of " + runner + ", which ran a view");
        source.run("TRUNCATE pgbench_history");
        awaitRounds(sql, "after the TRUNCATE");
        killAndRestart(nodes.getLast());
        awaitRounds(sql, "after the kill of the second shard");
        pgbench.stop();

        mirror.awaitEqual("at rest", Map.of());
        long rowCount = PgbenchViews.awaitEqual(source, cluster.clients(DATABASE), "at rest");
        for (List<String> row : sql.rows("SELECT view, full_computations, full_computation_reasons, exception"
                + " FROM system.view_refreshes")) {
            int roundCount = roundCount(row.getFirst());
            System.out.println(row + " in at least " + roundCount + " rounds");
            assertThat(2 * Long.parseLong(row.get(1))).as("twice the full computations of %s", row)
                    .isLessThan(roundCount);
        }
        return rowCount;
    }

    private static void killAndRestart(Node node) throws IOException, InterruptedException {
        node.process().kill();
        node.process().start();
        node.awaitReady(Cluster.START_TIMEOUT);
    }

    /** Waits until each view has changed in some more rounds, so that the next fault meets views at work. */
    private void awaitRounds(SqlClient sql, String when) throws InterruptedException {
        Map<String, Integer> before = PgbenchViews.names().collect(Collectors.toMap(view -> view, this::roundCount));
        Await.nothingWrong("the views follow " + when, Mirror.TIMEOUT, () -> {
            List<List<String>> rows = sql.rows("SELECT view, rounds_changed_rows, delay_ms, exception"
                    + " FROM system.view_refreshes WHERE rounds_changed_rows > 0");
            rows.forEach(row -> seenRounds.computeIfAbsent(row.getFirst(), _ -> new HashSet<>()).add(row.get(1)));
            return Optional.of(rows.toString())
                    .filter(_ -> before.entrySet()
                            .stream()
                            .anyMatch(view -> roundCount(view.getKey()) < view.getValue() + ROUNDS_BETWEEN_FAULTS));
        });
        System.out.println("the views follow " + when);
    }

    private int roundCount(String view) {
        return seenRounds.getOrDefault(view, Set.of()).size();
    }
}
