package io.millrace.clustertests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.cell.Bounds;
import io.millrace.clustertests.cell.Calm;
import io.millrace.clustertests.cell.Mix;
import io.millrace.clustertests.cell.Rig;
import io.millrace.clustertests.fault.Weather;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.MissedDeadline;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.report.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * System properties: {@code soak.minutes} (without it nothing is run), {@code soak.seed}, {@code soak.nodes}, {@code soak.rate}, {@code soak.calm} (minutes from
 * one calm to the next), {@code soak.only} (the cells to draw from). Each {@link Setup} gets its share of the minutes.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "soak.minutes", matches = "[1-9]\\d*")
class SoakIT {
    private static final int MINUTES = Integer.getInteger("soak.minutes", 60);
    private static final long SEED = Long.getLong("soak.seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));
    private static final int NODES = Integer.getInteger("soak.nodes", 3);
    private static final double RATE = Integer.getInteger("soak.rate", 200);
    private static final int CALM_MINUTES = Integer.getInteger("soak.calm", 4);
    private static final String ONLY = System.getProperty("soak.only", "");
    private static final int FLUSH_MS = 1_500;
    /** The weather may make a cell miss its deadline, but not many. */
    private static final int FIRED_PER_MISS = 4;
    private static final int SESSION_MS = 5_000;
    private static final int GROUP_SESSION_MS = 6_000;
    private static final int PICTURE_MS = 10_000;

    private long faults;
    private long troubles;
    private long compared;
    private int calms;
    private final Map<String, Integer> fired = new TreeMap<>();
    private final Map<String, Integer> misses = new TreeMap<>();

    @Test
    @Timeout(100 * 3_600)
    void everythingSurvivableIsSurvivedForHours() throws Exception {
        System.out
                .println("soak: minutes=" + MINUTES + " seed=" + SEED + " nodes=" + NODES + " rate=" + Math.round(RATE)
                        + "/s, " + Runtime.getRuntime().availableProcessors() + " processors");
        Report report = new Report("soak-seed-" + SEED);
        List<Setup> setups = Setup.ofRun(SEED, false);
        Random random = new Random(SEED);
        for (Setup setup : setups) {
            faults = troubles = compared = calms = 0;
            fired.clear();
            misses.clear();
            soak(setup, Duration.ofMinutes(MINUTES).dividedBy(setups.size()), random, report);
        }
    }

    private void soak(Setup setup, Duration time, Random random, Report report) throws Exception {
        Cluster cluster = new Cluster(new Cluster.Spec("soak", NODES, SESSION_MS, GROUP_SESSION_MS,
                new Cluster.Faulty(true, 3, 2, Mix.NODE_YAML)).in(setup));
        Thread hook = new Thread(cluster::abandon, "abandon-soak");
        Runtime.getRuntime().addShutdownHook(hook);
        long startNs = System.nanoTime();
        boolean isSuccess = false;
        cluster.startAll();
        try (Rig rig = new Rig(cluster, SEED, RATE)) {
            rig.start(FLUSH_MS);
            try (Picture picture = new Picture(rig, PICTURE_MS)) {
                phases(rig, picture, random, System.nanoTime() + time.toNanos());
                assertThat(misses.values().stream().mapToInt(Integer::intValue).sum())
                        .as("missed deadlines: %s", misses)
                        .isLessThanOrEqualTo(
                                fired.values().stream().mapToInt(Integer::intValue).sum() / FIRED_PER_MISS);
                cluster.requirePool();
                String bounds = Bounds.check(rig);
                isSuccess = true;
                summary(rig, picture, startNs, bounds);
            } catch (Exception | AssertionError failed) {
                Mix.keep(rig);
                System.out.println("soak: FAILED in the " + setup + " setup after "
                        + (System.nanoTime() - startNs) / 60_000_000_000L
                        + " minutes: "
                        + failed + "\n  kept in " + cluster.directory() + "\n  again: cluster-tests/run soak --minutes "
                        + MINUTES + " --seed " + SEED + " --nodes " + NODES + " --rate " + Math.round(RATE)
                        + (ONLY.isEmpty() ? "" : " --only " + ONLY));
                add(report, setup, time, "FAILED: " + failed);
                throw failed;
            }
            add(report, setup, time, "passed; missed deadlines: " + misses);
        } finally {
            cluster.stop();
            cluster.abandon();
            Runtime.getRuntime().removeShutdownHook(hook);
            if (isSuccess) {
                cluster.deleteData();
            }
        }
    }

    private void add(Report report, Setup setup, Duration time, String result) throws IOException {
        report.add(time.toSeconds() + " s with " + troubles + " small troubles of the network", setup.toString(),
                faults, compared, result);
    }

    private void phases(Rig rig, Picture picture, Random random, long endNs) throws Exception {
        Mix.Leftovers leftovers = new Mix.Leftovers(rig);
        for (int phase = 1; System.nanoTime() < endNs; phase++) {
            long calmNs = Math.min(endNs, System.nanoTime() + CALM_MINUTES * 60_000_000_000L);
            long weatherCount;
            try (Weather weather = new Weather(rig.cluster().networks(), random.nextLong())) {
                while (System.nanoTime() < calmNs) {
                    Mix.Draw draw = Mix.draw(random, ONLY);
                    picture.show("phase " + phase + " " + draw.name(), faults, compared);
                    rig.say(draw.name() + ": " + draw.what());
                    boolean isDone = fire(rig, draw);
                    // the weather stays; what the fault broke does not
                    rig.heal();
                    if (!isDone) {
                        leftovers.drop();
                    }
                    rig.cluster().lookForPool();
                }
                weatherCount = weather.firedCount();
            }
            troubles += weatherCount;
            rig.heal();
            picture.show("phase " + phase + " calm", faults, compared);
            Calm.Checked checked = Calm.check(rig);
            compared += checked.rows();
            calms++;
            rig.say(String.format(Locale.ROOT,
                    "calm %d: %d messages, %d rows compared, %d part files identical, drained in %.1f s", calms,
                    checked.messages(), checked.rows(), checked.files(), checked.drainMs() / 1e3));
        }
    }

    /** Returns false if the cell has missed a deadline, which the weather may cause. Every other failure of the cell ends the soak. */
    private boolean fire(Rig rig, Mix.Draw draw) throws Exception {
        Optional<MissedDeadline> missed = MissedDeadline.in(() -> faults += draw.fire(rig));
        missed.ifPresent(late -> rig.say(
                "  missed " + draw.name() + ": " + String.valueOf(late.getMessage()).lines().findFirst().orElse("")));
        (missed.isPresent() ? misses : fired).merge(draw.plan(), 1, Integer::sum);
        return missed.isEmpty();
    }

    private void summary(Rig rig, Picture picture, long startNs, String bounds) {
        System.out.println(String.format(Locale.ROOT,
                """

                        soak: %.0f minutes, seed %d, %d nodes, %d messages, %d faults fired (%s), %d small troubles, %d times calm,
                        %d rows compared one by one with the producer's record: nothing lost, nothing twice, replicas identical
                          missed deadlines: %s
                          at the end: %s
                          at most: %s""",
                (System.nanoTime() - startNs) / 60e9, SEED, NODES, rig.registry().count(), faults, fired, troubles,
                calms,
                compared,
                misses, bounds.replace("\n", "\n            "), picture.peaks()));
    }
}
