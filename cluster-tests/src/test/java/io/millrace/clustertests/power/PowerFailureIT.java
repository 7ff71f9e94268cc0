package io.millrace.clustertests.power;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.power.PowerRig.Client;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A node loses nothing that it has acknowledged when its disk drops unsynced writes. Each seed begins with an empty disk. An odd seed
 * has the embedded ZooKeeper on that disk. An even one has a ZooKeeper outside, which loses nothing and so can be ahead of the disk.
 */
final class PowerFailureIT {
    private static final long FIRST_SEED = Long.getLong("power.seed", 1);
    /** With 0, the test runs its short form: two seeds with few rounds, and no Kafka. */
    private static final int MINUTES = Integer.getInteger("power.minutes", 0);
    private static final boolean IS_LONG = MINUTES > 0;
    private static final int ROUNDS = IS_LONG ? 6 : 2;
    /** A restarted node may have to wait for its old sessions to end, so these are short. */
    private static final int SESSION_TIMEOUT_MS = 6_000;

    private static Path library;

    @BeforeAll
    static void compileLibrary() throws IOException, InterruptedException {
        library = VolatileDisk.compileLibrary();
    }

    @Test
    void keepsAllThatWasAcknowledged() throws Exception {
        Report report = new Report("power-seed-" + FIRST_SEED);
        long endNs = System.nanoTime() + Duration.ofMinutes(MINUTES).toNanos();
        for (long next = FIRST_SEED; next < FIRST_SEED + 2 || System.nanoTime() < endNs; next++) {
            long seed = next;
            System.out.println("Power failures with seed " + seed);
            ClusterFixture.run(spec("power"), cluster -> runSeed(cluster, seed, report));
        }
    }

    /** This is the control. It shows that the disk does drop what is not synced, and that the check notices it. */
    @Test
    void reportsALossIfTheDiskIgnoresTheSyncsOfPartFiles() throws Exception {
        ClusterFixture.run(spec("power-control"), cluster -> {
            SplittableRandom random = new SplittableRandom(FIRST_SEED);
            Node node = cluster.nodes().getFirst();
            PowerRig rig = new PowerRig(node, library, true, random);
            PowerWorkload workload = new PowerWorkload(node.sql());
            rig.ignoreSyncs("*.sst");
            rig.start();
            workload.create(random);
            workload.insertLarge(random);
            workload.check();
            rig.failNow(0);
            rig.start();
            assertThatThrownBy(workload::check).hasMessageStartingWith("these blocks are lost");
        });
    }

    private static Cluster.Spec spec(String name) {
        return new Cluster.Spec(name, 1, SESSION_TIMEOUT_MS, SESSION_TIMEOUT_MS);
    }

    private static void runSeed(Cluster cluster, long seed, Report report) throws Exception {
        boolean embedsZooKeeper = seed % 2 != 0;
        if (IS_LONG) {
            cluster.broker().start();
            cluster.awaitBroker();
        }
        if (!embedsZooKeeper) {
            cluster.zooKeeper().start();
            cluster.awaitZooKeeper();
        }
        SplittableRandom random = new SplittableRandom(seed);
        Node node = cluster.nodes().getFirst();
        PowerRig rig = new PowerRig(node, library, embedsZooKeeper, random.split());
        PowerWorkload workload = new PowerWorkload(node.sql());
        List<Client> clients = new ArrayList<>(List.of(new Client(workload::insertSmall, 10),
                new Client(workload::insertSmall, 10), new Client(workload::insertLarge, 800),
                new Client(workload::rewrite, 400), new Client(workload::changeTables, 400)));
        rig.failDuringStart(keptShare(random));
        rig.start();
        workload.create(random.split());
        workload.insertLarge(random.split());
        try (NumberedTopic topic = IS_LONG ? new NumberedTopic(cluster.bootstrap(), node.sql()) : null) {
            if (topic != null) {
                topic.create(cluster.bootstrap());
                topic.check();
                clients.add(new Client(_ -> topic.produce(), 20));
            }
            for (int round = 1; round <= ROUNDS; round++) {
                // The first round is the hardest case for all that a node creates only once.
                rig.failUnderLoad(clients, round == 1 ? 0 : keptShare(random));
                boolean failsTwice = random.nextInt(3) == 0;
                if (failsTwice) {
                    rig.failDuringStart(keptShare(random));
                }
                rig.start();
                long rowCount = workload.check();
                if (topic != null) {
                    topic.check();
                }
                report.add("seed " + seed + ", round " + round,
                        embedsZooKeeper ? "embedded ZooKeeper" : "ZooKeeper outside", failsTwice ? 2 : 1, rowCount,
                        "passed");
            }
        }
    }

    private static double keptShare(SplittableRandom random) {
        return random.nextInt(4) == 0 ? 0 : random.nextDouble();
    }
}
