package io.millrace.clustertests.backup;

import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import java.util.stream.Stream;

/** All cells on backups and on a lost ZooKeeper. Pure. */
final class BackupCells {
    private BackupCells() {}

    static List<SeriesCell<BackupRig>> all() {
        return Stream.of(List.of(RecoveryPage.CELL), RestoreCells.all(), ZkRecoveryCells.all())
                .flatMap(List::stream)
                .toList();
    }
}
