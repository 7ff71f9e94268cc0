package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.cell.RecordFile;
import io.millrace.clustertests.fault.Weather;
import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Node;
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
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/full-soak}, and its short form. */
@Tag("slow")
final class FullSoakIT {
    private static final int MINUTES = Integer.getInteger("fullSoak.minutes", 2);
    private static final long SEED = Long.getLong("fullSoak.seed", 1);
    private static final Duration PHASE = Duration.ofMinutes(4);
    private static final int PHASES_PER_REBALANCE = 4;
    /** Between two faults, so that the cluster also works. */
    private static final Duration RESPITE = Duration.ofSeconds(6);

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(Site.spec("full-soak"));

    private final Random random = new Random(SEED);
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final List<Mishap> deck = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private long faultCount;

    @Test
    @Timeout(100 * 3_600)
    void everyTargetEqualsWhatWasSentAndABackupBringsItAllBack() throws Exception {
        Path store = FIXTURE.cluster().directory().resolve("s3");
        LakeReader lake = new LakeReader(FIXTURE.cluster().directory().resolve("logs"));
        try (SeaweedFs s3 = new SeaweedFs(store);
                Site site = new Site(FIXTURE.cluster(), s3);
                Load load = new Load(site, SEED, violations::add)) {
            load.addMirrorAndRepeats(SEED);
            Inspection inspection = new Inspection(site, load, lake);
            try {
                soak(site, load, inspection);
                restore(site, load, inspection);
                checkLogs(site);
            } catch (Exception | AssertionError failed) {
                record(inspection, 1);
                throw new AssertionError(
                        "again: cluster-tests/full-soak --minutes " + MINUTES + " --seed " + SEED + "\n" + failed,
                        failed);
            }
            record(inspection, 0);
            say("passed: " + load.messageCount() + " messages, " + faultCount + " faults, "
                    + inspection.comparedRowCount() + " rows compared");
        }
        Cluster.deleteTree(store);
    }

    /** Ends with the load paused. */
    private void soak(Site site, Load load, Inspection inspection) throws Exception {
        long endNs = System.nanoTime() + Duration.ofMinutes(MINUTES).toNanos();
        load.mutate();
        load.pauseStreams();
        load.clerk().pause();
        inspection.compareTables();
        try (Dashboards dashboards = new Dashboards(site::nodes, load.history(), load.ends(), violations::add)) {
            for (int phase = 0; phase == 0 || System.nanoTime() < endNs; phase++) {
                long answersBefore = dashboards.answerCount();
                load.resumeStreams();
                load.clerk().resume();
                load.mutate();
                load.source().changeSchemas();
                storm(site, load, phase % PHASES_PER_REBALANCE == 0,
                        Math.min(endNs, System.nanoTime() + PHASE.toNanos()));
                check(site, load, inspection);
                assertThat(dashboards.answerCount()).as("answers to dashboards").isGreaterThan(answersBefore);
                dashboards.raise(load.ends());
                if (phase % PHASES_PER_REBALANCE == 1) {
                    replaceDisk(site);
                }
            }
            say("dashboards got " + dashboards.answerCount() + " answers, and these errors by code: "
                    + dashboards.refusals());
        }
        assertThat(violations).isEmpty();
    }

    private void storm(Site site, Load load, boolean hasRebalance, long endNs) throws Exception {
        if (hasRebalance) {
            rebalance(site, load, "--remove");
            rebalance(site, load, "--keep");
            site.awaitMembers();
        }
        load.startJobs();
        do {
            strike(site, load);
            Thread.sleep(RESPITE);
        } while (System.nanoTime() < endNs);
        ShopJobs.awaitDone(site.sql());
    }

    /** Empties the second shard, or fills it again. A fault meets the moves. */
    private void rebalance(Site site, Load load, String option) throws Exception {
        say("rebalance " + option);
        site.admin("rebalance start --detach " + option + " " + Site.SECOND_SHARD);
        strike(site, load);
        site.admin("rebalance start");
    }

    /** Each kind comes once before any comes again. */
    private void strike(Site site, Load load) throws Exception {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Mishap.values()));
            Collections.shuffle(deck, random);
        }
        Mishap mishap = deck.removeLast();
        Node victim = site.nodes().get(random.nextInt(site.nodes().size()));
        say(mishap + ", at " + victim);
        try (Weather weather = new Weather(site.cluster().networks(), random.nextLong())) {
            load.source().changeRows(1);
            mishap.strike(site, victim, random);
            load.source().changeRows(1);
            faultCount += 1 + weather.firedCount();
        }
        site.heal();
        assertThat(violations).isEmpty();
    }

    /** Only after a check: an INSERT without a quorum may be lost with its only copy. */
    private void replaceDisk(Site site) throws Exception {
        Node victim = site.nodes().get(random.nextInt(site.nodes().size()));
        say(victim + " gets an empty disk");
        victim.process().kill();
        Cluster.deleteTree(victim.data());
        faultCount++;
        site.heal();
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
    }

    /** The exit status does not show a bug that only ended a thread, or that a node met while it was stopping. */
    private static void checkLogs(Site site) throws IOException {
        for (Node node : site.nodes()) {
            assertThat(node.logText().lines().filter(line -> line.contains("failed unexpectedly")))
                    .as("bugs in " + node.log())
                    .isEmpty();
        }
    }

    private void record(Inspection inspection, int violationCount) throws IOException, InterruptedException {
        if (Boolean.getBoolean("fullSoak.record")) {
            RecordFile.ofSourceTree()
                    .add(RecordFile.SOAK + " of " + MINUTES + " minutes with everything on", 1, faultCount,
                            inspection.comparedRowCount(), violationCount);
        }
    }

    private void say(String what) {
        Duration time = Duration.ofNanos(System.nanoTime() - startNs);
        System.out.printf(Locale.ROOT, "%3d:%02d  %s%n", time.toMinutes(), time.toSecondsPart(), what);
    }
}
