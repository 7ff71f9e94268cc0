package io.millrace.clustertests.backup;

import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/backups}, and its short form. */
@Tag("slow")
final class BackupCellsIT {
    private static final Series SERIES = new Series("backups", "W1");

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(BackupRig.spec());

    @Test
    @Timeout(3 * 3_600)
    void noRowIsLostOrDoubled() throws Exception {
        List<SeriesCell<BackupRig>> cells = SeriesCell.among(BackupCells.all(), SERIES.only());
        if (!SERIES.lists(cells)) {
            try (BackupRig rig = new BackupRig(FIXTURE.cluster(), SERIES.seed())) {
                SERIES.run(cells, rig);
            }
        }
    }
}
