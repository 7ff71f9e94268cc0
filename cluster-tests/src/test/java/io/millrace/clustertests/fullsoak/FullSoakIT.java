package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.Weather;
import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.report.Report;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run full-soak}, and its short form. Each {@link Setup} gets its share of the minutes. */
@Tag("slow")
final class FullSoakIT {
    private static final int MINUTES = Integer.getInteger("fullSoak.minutes", 2);
    private static final long SEED = Long.getLong("fullSoak.seed", 1);
    private static final Duration PHASE = Duration.ofMinutes(4);
    private static final int PHASES_PER_REBALANCE = 4;
    private static final int PHASES_PER_DISK = 3;
    /** Well within a session's timeout. */
    private static final Duration UNFETCHED = Duration.ofSeconds(3);
    /** Between two faults, so that the cluster also works. */
    private static final Duration RESPITE = Duration.ofSeconds(6);

    private final Random random = new Random(SEED);
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final List<Mishap> deck = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private long faultCount;
    private long troubleCount;

    @Test
    @Timeout(100 * 3_600)
    void everyTargetEqualsWhatWasSentAndABackupBringsItAllBack() throws Exception {
        Report report = new Report("full-soak-seed-" + SEED);
        List<Setup> setups = Setup.ofRun(SEED, System.getProperty("fullSoak.minutes") == null);
        Duration time = Duration.ofMinutes(MINUTES).dividedBy(setups.size());
        for (Setup setup : setups) {
            faultCount = 0;
            troubleCount = 0;
            ClusterFixture.run(Site.spec("full-soak").in(setup), cluster -> run(cluster, time, report));
        }
    }

    private void run(Cluster cluster, Duration time, Report report) throws Exception {
        Path store = cluster.directory().resolve("s3");
        LakeReader lake = new LakeReader(cluster.directory().resolve("logs"));
        try (SeaweedFs s3 = new SeaweedFs(store);
                Site site = new Site(cluster, s3);
                Load load = new Load(site, SEED, violations::add)) {
            Inspection inspection = new Inspection(site, load, lake);
            try {
                soak(site, load, inspection, time);
                cluster.requirePool();
                restore(site, load, inspection);
                checkLogs(site);
            } catch (Exception | AssertionError failed) {
                add(report, cluster, time, inspection, "FAILED: " + failed);
                throw new AssertionError(
                        "again: cluster-tests/run full-soak --minutes " + MINUTES + " --seed " + SEED + "\n" + failed,
                        failed);
            }
            add(report, cluster, time, inspection, "passed");
            say("passed: " + load.messageCount() + " messages, " + faultCount + " faults, " + troubleCount
                    + " small troubles, "
                    + inspection.comparedRowCount() + " rows compared");
        }
        Cluster.deleteTree(store);
    }

    /** Ends with the load paused. */
    private void soak(Site site, Load load, Inspection inspection, Duration time) throws Exception {
        long endNs = System.nanoTime() + time.toNanos();
        load.mutate();
        load.pauseStreams();
        load.clerk().pause();
        inspection.compareTables();
        try (Dashboards dashboards = new Dashboards(site::nodes, load.history(), load.ends(), violations::add)) {
            for (int phase = 0; phase == 0 || System.nanoTime() < endNs; phase++) {
                load.resumeStreams();
                load.clerk().resume();
                load.mutate();
                load.source().changeSchemas();
                storm(site, load, dashboards, phase % PHASES_PER_REBALANCE == 0,
                        Math.min(endNs, System.nanoTime() + PHASE.toNanos()));
                if (phase % PHASES_PER_DISK == 0) {
                    replaceDisk(site, load, dashboards);
                }
                check(site, load, inspection);
            }
            say("dashboards got " + dashboards.answerCount() + " answers, and these errors by code: "
                    + dashboards.refusals());
        }
        assertThat(violations).isEmpty();
    }

    private void storm(Site site, Load load, Dashboards dashboards, boolean hasRebalance, long endNs) throws Exception {
        if (hasRebalance) {
            rebalance(site, load, dashboards, "--remove");
            rebalance(site, load, dashboards, "--keep");
            site.awaitMembers();
        }
        load.startJobs();
        do {
            strike(site, load, dashboards);
            Thread.sleep(RESPITE);
        } while (System.nanoTime() < endNs);
        ShopJobs.awaitDone(site.sql());
    }

    /** Empties the second shard, or fills it again. A fault meets the moves. */
    private void rebalance(Site site, Load load, Dashboards dashboards, String option) throws Exception {
        say("rebalance " + option);
        site.admin("rebalance start --detach " + option + " " + Site.SECOND_SHARD);
        strike(site, load, dashboards);
        site.admin("rebalance start");
    }

    /** Each kind comes once before any comes again. */
    private void strike(Site site, Load load, Dashboards dashboards) throws Exception {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Mishap.values()));
            Collections.shuffle(deck, random);
        }
        Mishap mishap = deck.removeLast();
        Node victim = site.nodes().get(random.nextInt(site.nodes().size()));
        say(mishap + ", at " + victim);
        dashboards.expect(mishap.kind(), mishap.hits(site, victim));
        // The weather troubles the connections to peers and to ZooKeeper.
        dashboards.expect(Excuses.Kind.PEERS, site.nodes());
        dashboards.expect(Excuses.Kind.ZOOKEEPER, site.nodes());
        try (Weather weather = new Weather(site.cluster().networks(), random.nextLong())) {
            load.source().changeRows(1);
            mishap.strike(site, victim, random);
            load.source().changeRows(1);
            faultCount++;
            troubleCount += weather.firedCount();
        }
        site.heal();
        dashboards.awaitRecovery();
        site.cluster().lookForPool();
        assertThat(violations).isEmpty();
    }

    /**
     * The other replica stands still before, so the disk has the only copies of the latest blocks from Kafka. The clerk pauses, because an
     * INSERT without a quorum may be lost with its only copy.
     */
    private void replaceDisk(Site site, Load load, Dashboards dashboards) throws Exception {
        List<Node> replicas = new ArrayList<>(site.shards().get(random.nextInt(site.shards().size())));
        Collections.shuffle(replicas, random);
        Node victim = replicas.getFirst();
        Node other = replicas.getLast();
        load.clerk().pause();
        for (List<String> table : other.sql().rows("SELECT database, table FROM system.replicas")) {
            other.sql()
                    .within(Site.TIMEOUT)
                    .run("SYSTEM SYNC REPLICA `" + table.getFirst() + "`.`" + table.getLast() + "`");
        }
        say(victim + " gets an empty disk, while " + other + " is behind");
        dashboards.expect(Excuses.Kind.NODE_AWAY, replicas);
        other.process().suspend();
        Thread.sleep(UNFETCHED);
        victim.process().kill();
        Cluster.deleteTree(victim.data());
        faultCount++;
        site.heal();
        dashboards.awaitRecovery();
        load.clerk().resume();
    }

    private void check(Site site, Load load, Inspection inspection) throws Exception {
        site.cluster().awaitBroker();
        load.clerk().awaitWork();
        load.clerk().pause();
        load.pauseStreams();
        say("comparing " + load.messageCount() + " messages");
        inspection.compareTables();
        inspection.compareOutputs();
        inspection.compareStorage();
        assertThat(violations).isEmpty();
        say("all equal; " + Ceilings.check(site));
    }

    /** The streams run during the backup and after it. */
    private void restore(Site site, Load load, Inspection inspection) throws Exception {
        Dashboards.Floor stored = load.ends();
        load.resumeStreams();
        String backup = site.awaitScheduledBackup();
        say("restoring " + backup + " into an empty cluster");
        load.source().changeRows(2);
        site.replaceCluster();
        load.pauseStreams();
        site.restore(backup, stored);
        inspection.compareTables();
        inspection.compareRestoredOutputs(stored);
    }

    /** The exit status does not show a bug that only ended a thread, or that a node met while it was stopping. */
    private static void checkLogs(Site site) throws IOException {
        for (Node node : site.nodes()) {
            assertThat(node.logText().lines().filter(line -> line.contains("failed unexpectedly")))
                    .as("bugs in " + node.log())
                    .isEmpty();
        }
    }

    private void add(Report report, Cluster cluster, Duration time, Inspection inspection, String result)
            throws IOException {
        report.add(time.toSeconds() + " s with " + troubleCount + " small troubles of the network",
                cluster.setup().toString(),
                faultCount, inspection.comparedRowCount(), result);
    }

    private void say(String what) {
        Duration time = Duration.ofNanos(System.nanoTime() - startNs);
        System.out.printf(Locale.ROOT, "%3d:%02d  %s%n", time.toMinutes(), time.toSecondsPart(), what);
    }
}
