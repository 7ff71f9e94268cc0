package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.TwoShards;
import io.millrace.clustertests.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies and repairs a mirror of pgbench's tables again and again, while nodes and the worker are killed. Nothing may differ, and nothing be repaired. */
@Tag("slow")
final class FalseAlarmsIT {

    private static final long MINUTES = Long.getLong("mirrors.minutes", 60);
    private static final long SEED = Long.getLong("mirrors.seed", 1);
    private static final List<String> TABLES = List.of("pgbench_accounts", "pgbench_branches", "pgbench_tellers");

    @Test
    @Timeout(86_400)
    void lagAndKillsGiveNoDifference() throws Exception {
        ClusterFixture.run(TwoShards.spec("false-alarms"), cluster -> {
            ConnectWorker connect = new ConnectWorker(cluster);
            List<Node> nodes = TwoShards.start(cluster);
            PostgreSql source = new PostgreSql(cluster);
            Pgbench pgbench = new Pgbench(cluster, source, SEED);
            VerifiedMirror mirror = VerifiedMirror.create("bank", source, cluster, connect, Map.of());
            mirror.awaitEqual(TABLES);
            mirror.set("kafka_mirror_verify_interval_seconds = 1, kafka_mirror_repair = 1");
            pgbench.start();

            Random random = new Random(SEED);
            Map<String, Integer> verdicts = new TreeMap<>();
            int killCount = 0;
            for (long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES); System.nanoTime()
                    - endNs < 0; killCount++) {
                Thread.sleep(random.nextInt(5_000));
                kill(random.nextInt(nodes.size() + 2), nodes, connect, random);
                mirror.verify(" REPAIR").forEach((table, row) -> {
                    if (TABLES.contains(table)) {
                        assertThat(row.path("verdict").asText()).as("%s", row).isIn("equal", "undecided");
                        verdicts.merge(row.path("verdict").asText(), 1, Integer::sum);
                    }
                });
            }
            pgbench.stop();

            mirror.requireSameRows(TABLES);
            assertThat(verdicts.getOrDefault("equal", 0)).as("%s", verdicts)
                    .isGreaterThan(verdicts.getOrDefault("undecided", 0));
            for (Node node : nodes) {
                assertThat(node.logText()).as("the verdicts of the schedule")
                        .doesNotContain("says: differs", "says: repaired");
            }
            new Report("false-alarms-seed-" + SEED).add("pgbench for " + MINUTES + " minutes", verdicts.toString(),
                    killCount, 0, "passed");
        });
    }

    /** Kills a node, or for a higher number the worker, and starts it again some seconds later. */
    private static void kill(int victim, List<Node> nodes, ConnectWorker connect, Random random)
            throws IOException, InterruptedException {
        if (victim < nodes.size()) {
            nodes.get(victim).process().kill();
            Thread.sleep(random.nextInt(10_000));
            nodes.get(victim).process().start();
            nodes.get(victim).awaitReady(Cluster.START_TIMEOUT);
        } else {
            connect.kill();
            Thread.sleep(random.nextInt(10_000));
            connect.restart();
        }
    }
}
