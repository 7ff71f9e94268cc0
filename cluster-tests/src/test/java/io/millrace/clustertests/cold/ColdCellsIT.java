package io.millrace.clustertests.cold;

import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.series.Series;
import io.millrace.storage.s3.SeaweedFs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run cold}, and its short form. */
@Tag("slow")
final class ColdCellsIT {
    private static final Series SERIES = new Series("cold", "I2.commit,T1.pieces", Setup.LEAN);

    @Test
    @Timeout(3 * 3_600)
    void noRowIsLostOrDoubledAndNoObjectIsLeftBehind() throws Exception {
        SERIES.run(ColdCells::among, ColdRig.spec(), (cluster, cells) -> {
            Path store = cluster.directory().resolve("s3");
            try (SeaweedFs s3 = new SeaweedFs(store); ColdRig rig = new ColdRig(cluster, s3, SERIES.seed())) {
                rig.startLoad();
                cells.fire(rig);
            }
            Cluster.deleteTree(store);
        });
    }
}
