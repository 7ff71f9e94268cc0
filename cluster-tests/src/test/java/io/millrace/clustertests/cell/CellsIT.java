package io.millrace.clustertests.cell;

import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * System properties: {@code cells.only} (names, separated by commas; K8 means all of K8), {@code cells.seed}, {@code cells.minutes} (no cell begins
 * later; 0 for no limit). Each {@link Setup} gets its share of the cells and of the minutes.
 */
@Tag("slow")
class CellsIT {
    private static final String ONLY = System.getProperty("cells.only", "");
    private static final boolean IS_SHORT_FORM = System.getProperty("cells.minutes") == null;
    /** The short form of the slow tests has always the same: a change of the code, not a draw, is to turn it red. */
    private static final long SEED = Long.getLong("cells.seed",
            IS_SHORT_FORM ? 3 : ThreadLocalRandom.current().nextLong(1, 1_000_000));
    private static final double MINUTES = Double.parseDouble(System.getProperty("cells.minutes", "0"));
    /** All of them run, however slow the machine is. */
    private static final String SHORT_FORM_CELLS = "K8.commit.3.after,L4,O13";
    private static final double RATE = Integer.getInteger("cells.rate", 300);
    private static final int MAX_FAILURES = 5;
    private static final int FLUSH_MS = 500;
    private static final int SESSION_MS = 4_000;
    private static final int GROUP_SESSION_MS = 5_000;
    static final String NODE_YAML = """
            test:
              failpoints: true
              chore_interval_ms: 1000
              kept_entries: %d
              max_hashes: %d
              store_quota_bytes: %d
            kafka:
              max_poll_interval_ms: 8000
            # Cells check that a dropped table leaves no files.
            profiles:
              default:
                database_atomic_wait_for_drop_and_detach_synchronously: 1
            """.formatted(OperationCells.KEPT_ENTRIES, OperationCells.MAX_HASHES, OperationCells.QUOTA_BYTES);

    private final List<String> failures = new ArrayList<>();
    /** Of each cluster that has come to its end. */
    private final List<Set<String>> neverReached = new ArrayList<>();
    private int doneCount;
    private int faultCount;
    private int clusterCount;
    private @Nullable Cluster cluster;
    private @Nullable Rig rig;
    private long checkedMessages;

    @Test
    @Timeout(6 * 3_600)
    void everyFaultIsSurvived() throws Exception {
        List<Cell> cells = Cells.of(IS_SHORT_FORM && ONLY.isEmpty() ? SHORT_FORM_CELLS : ONLY, SEED);
        if (Boolean.getBoolean("cells.list")) {
            cells.forEach(cell -> System.out.println((cell.isAlways() ? "* " : "  ") + cell));
            return;
        }
        System.out.println("cells: seed=" + SEED + ", " + cells.size() + " cells"
                + (MINUTES > 0 ? ", as many as begin within " + MINUTES + " minutes" : "") + ", "
                + Runtime.getRuntime().availableProcessors() + " processors");
        System.out.println("  in this order: " + String.join(" ", cells.stream().map(Cell::name).toList()));
        Report report = new Report("cells-seed-" + SEED);
        long startNs = System.nanoTime();
        Map<Setup, List<Cell>> shares = Setup.deal(cells, Setup.ofRun(SEED, IS_SHORT_FORM));
        for (Map.Entry<Setup, List<Cell>> share : shares.entrySet()) {
            runShare(share.getValue(), share.getKey(), MINUTES / shares.size(), report);
        }
        Set<String> missed = new TreeSet<>(neverReached.stream().flatMap(Set::stream).toList());
        neverReached.forEach(missed::retainAll);
        System.out.println("  failpoints that no node came by: " + missed);
        if (!IS_SHORT_FORM && ONLY.isEmpty() && doneCount == cells.size() && failures.isEmpty() && !missed.isEmpty()) {
            failures.add("failpoints that no cell reaches: " + missed);
        }
        System.out.println(String.format(Locale.ROOT,
                "cells: seed %d, %d cells of %d, %d faults fired, %d messages compared last, %d violations, in %.0f s",
                SEED, doneCount, cells.size(), faultCount, checkedMessages, failures.size(),
                (System.nanoTime() - startNs) / 1e9));
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n", failures));
        }
    }

    /** @param minutes after which no cell begins; 0 for no limit */
    private void runShare(List<Cell> cells, Setup setup, double minutes, Report report) throws Exception {
        long startNs = System.nanoTime();
        try {
            for (Cell cell : cells) {
                boolean isLate = minutes > 0 && (System.nanoTime() - startNs) / 60e9 > minutes;
                if (isLate || failures.size() >= MAX_FAILURES) {
                    break;
                }
                faultCount += run(cell, setup, report);
                doneCount++;
            }
            if (rig != null) {
                rig.cluster().requirePool();
                System.out.println("  " + Bounds.check(rig));
                neverReached.add(rig.neverReached());
            }
        } finally {
            end(failures.isEmpty());
        }
    }

    /** @return how many faults it fired */
    private int run(Cell cell, Setup setup, Report report) throws Exception {
        Rig on = rig(setup);
        long startNs = System.nanoTime();
        on.say("cell " + cell + " (" + setup + ")");
        int faults = 0;
        try {
            // the seed of a cell does not depend on the cells before it
            cell.fault().fire(on, new Random(SEED * 31 + cell.name().hashCode()));
            faults = on.takeFiredCount();
            if (faults == 0) {
                throw new AssertionError("no fault fired");
            }
            on.heal();
            Calm.Checked checked = Calm.check(on);
            checkedMessages = checked.messages();
            on.collectReached();
            on.say(String.format(Locale.ROOT,
                    "  ok: %d faults, %d rows compared, %d files, drained in %.1f s, %.1f s in all",
                    faults, checked.rows(), checked.files(), checked.drainMs() / 1e3,
                    (System.nanoTime() - startNs) / 1e9));
            on.cluster().lookForPool();
            report.add(cell.name(), setup.toString(), faults, checked.rows(), "passed");
        } catch (Exception | AssertionError failed) {
            String again = "cluster-tests/run cells --only " + cell.name() + " --seed " + SEED + " --setup " + setup;
            String text = cell.name() + ": " + failed + "\n  kept in " + on.cluster().directory() + "\n  again: "
                    + again;
            on.say("  FAILED " + text);
            failures.add(text);
            Artefacts.keep(on);
            report.add(cell.name(), setup.toString(), Math.max(faults, on.takeFiredCount()), 0, "FAILED: " + failed);
            end(false);
        }
        return faults;
    }

    /** The running cluster, or a new one after a failure: what is lost in the old one would fail every cell. */
    private Rig rig(Setup setup) throws Exception {
        if (rig != null) {
            return rig;
        }
        clusterCount++;
        Cluster.Faulty faulty = new Cluster.Faulty(true, 3, 2, NODE_YAML);
        Cluster created = new Cluster(
                new Cluster.Spec("cells" + (clusterCount == 1 ? "" : "-" + clusterCount), 3, SESSION_MS,
                        GROUP_SESSION_MS, faulty).in(setup));
        cluster = created;
        Runtime.getRuntime().addShutdownHook(new Thread(created::abandon, "abandon-cells-" + clusterCount));
        created.startAll();
        Rig on = new Rig(created, SEED, RATE);
        rig = on;
        on.start(FLUSH_MS);
        return on;
    }

    private void end(boolean isSuccess) throws Exception {
        if (rig != null) {
            rig.close();
            rig = null;
        }
        if (cluster != null) {
            cluster.stop();
            if (isSuccess) {
                cluster.deleteData();
            }
            cluster = null;
        }
    }
}
