package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.process.TwoShards;
import io.millrace.clustertests.report.Report;
import io.millrace.clustertests.sql.SqlClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run mirrors --random}: random changes on two shards, while nodes and the Connect worker are killed. */
@Tag("slow")
final class RandomMirrorIT {
    private static final long SEED = Long.getLong("mirrors.seed", 1);
    private static final int ROUNDS = Integer.getInteger("mirrors.rounds", 12);
    private static final String DATABASE = "shop";

    private static final Cluster.Spec SPEC = TwoShards.spec("random-mirrors");

    private final RandomGenerator random = new SplittableRandom(SEED);

    @Test
    @Timeout(7_200)
    void theMirrorEqualsItsSourceAtTheEnd() throws Exception {
        Report report = new Report("random-mirrors-seed-" + SEED);
        List<Setup> setups = Setup.ofRun(SEED, false);
        int rounds = Math.ceilDiv(ROUNDS, setups.size());
        for (Setup setup : setups) {
            try {
                ClusterFixture.run(SPEC.in(setup), cluster -> run(cluster, rounds));
            } catch (Exception | AssertionError failed) {
                report.add(rounds + " rounds", setup.toString(), 0, 0, "FAILED: " + failed);
                throw failed;
            }
            report.add(rounds + " rounds", setup.toString(), rounds, 0, "passed");
        }
    }

    private void run(Cluster cluster, int rounds) throws Exception {
        List<Node> nodes = TwoShards.start(cluster);
        SqlClient sql = nodes.getFirst().sql();
        RandomSource source = new RandomSource(cluster, DATABASE, random);
        Mirror.create(cluster, source.topics());
        source.awaitEqual(sql, "after the snapshot");
        for (int round = 1; round <= rounds; round++) {
            System.out.println("seed " + SEED + ", round " + round);
            source.changeSchemas();
            source.changeRows(random.nextInt(4));
            source.answer(sql);
            ChildProcess victim = nodes.get(random.nextInt(nodes.size())).process();
            boolean killsWorker = random.nextInt(3) == 0;
            victim.kill();
            if (killsWorker) {
                source.worker().kill();
            }
            System.out.println("killed " + victim.name() + (killsWorker ? " and the worker" : ""));
            source.changeRows(3);
            victim.start();
            if (killsWorker) {
                source.worker().restart();
            }
            source.changeRows(3);
            source.awaitEqual(sql, "after round " + round + " of seed " + SEED);
            cluster.lookForPool();
        }
        cluster.requirePool();
        for (Node node : nodes) {
            source.awaitEqual(node.sql(), "on " + node.name());
        }
    }
}
