package io.millrace.clustertests.shard;

import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run repeats}, and its short form. */
@Tag("slow")
final class RepeatCellsIT {
    private static final Series SERIES = new Series("repeats", "E1.commit.3.before,E2.commit.3.after", Setup.SHIPPED);

    @Test
    @Timeout(3_600)
    void theRollUpEqualsTheDistinctEvents() throws Exception {
        AtomicReference<RepeatStream> running = new AtomicReference<>();
        List<SeriesCell<ShardRig>> all = RepeatCells.all(running::get);
        SERIES.run(only -> SeriesCell.among(all, only), ShardRig.spec("repeats"), (cluster, cells) -> {
            cluster.startAll();
            try (ShardRig rig = new ShardRig(cluster, SERIES.seed())) {
                rig.awaitNewRows();
                rig.addShardOfTwoReplicas();
                try (RepeatStream stream = new RepeatStream(cluster.bootstrap(), rig.first().sql(), 600,
                        SERIES.seed())) {
                    running.set(stream);
                    cells.fire(rig);
                }
            }
        });
    }
}
