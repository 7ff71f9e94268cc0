package io.millrace.clustertests.series;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.report.Report;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The options of a command in {@code cluster-tests}, and its run. Each {@link Setup} gets its share of the cells, on a cluster of its own.
 * The first cell that fails ends the run, since the data is then wrong.
 *
 * @param command also the prefix of its system properties
 * @param shortForm the cells that run if none are chosen
 */
public record Series(String command, String shortForm, Setup shortFormSetup) {
    /** Puts a cluster that is laid out under load, and hands the rig to the cells. */
    public interface Stage<R> {
        void play(Cluster cluster, SeriesCell.Fault<R> cells) throws Exception;
    }

    public long seed() {
        return Long.getLong(command + ".seed", 1);
    }

    /**
     * Runs the chosen cells, or prints them if that is all that was asked for.
     *
     * @param among the cells for a list of names with commas. It may add some that every cluster needs
     */
    public <R extends SeriesRig> void run(Function<String, List<SeriesCell<R>>> among, Cluster.Spec spec,
            Stage<R> stage) throws Exception {
        String only = System.getProperty(command + ".only");
        List<SeriesCell<R>> chosen = among.apply(only == null ? shortForm : only);
        if (Boolean.getBoolean(command + ".list")) {
            chosen.forEach(cell -> System.out.println(cell.name() + ": " + cell.what()));
            return;
        }
        Report report = new Report(command + "-seed-" + seed());
        for (Map.Entry<Setup, List<String>> share : Setup
                .deal(chosen.stream().map(SeriesCell::name).toList(), Setup.ofRun(seed(), only == null, shortFormSetup))
                .entrySet()) {
            ClusterFixture.run(spec.in(share.getKey()), cluster -> stage.play(cluster, rig -> {
                for (SeriesCell<R> cell : among.apply(String.join(",", share.getValue()))) {
                    run(cell, rig, share.getKey(), report);
                    cluster.lookForPool();
                }
                cluster.requirePool();
            }));
        }
    }

    private <R extends SeriesRig> void run(SeriesCell<R> cell, R rig, Setup setup, Report report) throws Exception {
        System.out.println("cell " + cell.name() + " (" + setup + "): " + cell.what());
        long startNs = System.nanoTime();
        long rowsBefore = rig.comparedRowCount();
        int faults = 0;
        try {
            cell.fault().fire(rig);
            rig.heal();
            rig.compare();
            faults = rig.takeFiredCount();
            assertThat(faults).as("faults of " + cell.name()).isPositive();
        } catch (Exception | AssertionError failed) {
            report.add(cell.name(), setup.toString(), faults + rig.takeFiredCount(), 0, "FAILED: " + failed);
            throw new AssertionError(
                    cell.name() + " failed; again: cluster-tests/run " + command + " --only " + cell.name()
                            + " --seed " + seed() + " --setup " + setup + "\n" + failed,
                    failed);
        }
        long rows = rig.comparedRowCount() - rowsBefore;
        report.add(cell.name(), setup.toString(), faults, rows, "passed");
        System.out.printf(Locale.ROOT, "  ok: %d faults, %d rows compared, %.1f s%n", faults, rows,
                (System.nanoTime() - startNs) / 1e9);
    }
}
