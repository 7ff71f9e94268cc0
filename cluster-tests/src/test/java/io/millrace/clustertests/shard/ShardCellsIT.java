package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.cell.RecordFile;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.process.Distribution;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/shards}, and its short form. The first cell that fails ends the run, since the data is then wrong. */
final class ShardCellsIT {
    private static final String SHORT_FORM = "S2.hold.3.after";
    private static final String ONLY = System.getProperty("shards.only", SHORT_FORM);
    private static final long SEED = Long.getLong("shards.seed", 1);
    private static final boolean IS_RECORDED = Boolean.getBoolean("shards.record");

    /** The distribution of an earlier release, under which the cluster begins. */
    private static final Optional<Distribution> OLDER = Optional.ofNullable(System.getProperty("shards.older"))
            .map(home -> Distribution.at(Path.of(home)));

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(ShardRig.spec("shards"));

    @Test
    @Timeout(3 * 3_600)
    void noReaderSeesARowTwiceOrMissesOne() throws Exception {
        List<ShardCell> cells = ShardCells.of(ONLY);
        if (Boolean.getBoolean("shards.list")) {
            cells.forEach(cell -> System.out.println(cell.name() + ": " + cell.what()));
            return;
        }
        Cluster cluster = FIXTURE.cluster();
        OLDER.ifPresent(older -> cluster.nodes().forEach(node -> cluster.with(older, node)));
        cluster.startAll();
        try (ShardRig rig = new ShardRig(cluster, SEED)) {
            if (OLDER.isPresent()) {
                rig.upgrade();
            }
            for (ShardCell cell : cells) {
                run(cell, rig);
            }
        }
    }

    private static void run(ShardCell cell, ShardRig rig) throws Exception {
        System.out.println("cell " + cell.name() + ": " + cell.what());
        long startNs = System.nanoTime();
        long rowsBefore = rig.comparedRowCount();
        try {
            cell.fault().fire(rig);
            rig.heal();
            rig.compare();
        } catch (Exception | AssertionError failed) {
            record(cell, rig.takeFiredCount(), 0, 1);
            throw new AssertionError(cell.name() + " failed; again: cluster-tests/shards --only " + cell.name()
                    + " --seed " + SEED + "\n" + failed, failed);
        }
        int faults = rig.takeFiredCount();
        long rows = rig.comparedRowCount() - rowsBefore;
        assertThat(faults).as("faults of " + cell.name()).isPositive();
        record(cell, faults, rows, 0);
        System.out.printf(Locale.ROOT, "  ok: %d faults, %d rows compared, %.1f s%n", faults, rows,
                (System.nanoTime() - startNs) / 1e9);
    }

    private static void record(ShardCell cell, int faults, long rows, int violations) throws Exception {
        if (IS_RECORDED) {
            RecordFile.ofSourceTree().add(cell.plan(), 1, faults, rows, violations);
        }
    }
}
