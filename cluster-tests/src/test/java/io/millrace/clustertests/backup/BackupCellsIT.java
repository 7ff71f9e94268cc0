package io.millrace.clustertests.backup;

import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run backups}, and its short form. */
@Tag("slow")
final class BackupCellsIT {
    private static final Series SERIES = new Series("backups", "W1", Setup.LEAN);

    @Test
    @Timeout(3 * 3_600)
    void noRowIsLostOrDoubled() throws Exception {
        SERIES.run(only -> SeriesCell.among(BackupCells.all(), only), BackupRig.spec(), (cluster, cells) -> {
            try (BackupRig rig = new BackupRig(cluster, SERIES.seed())) {
                cells.fire(rig);
            }
        });
    }
}
