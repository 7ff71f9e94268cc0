package io.millrace.clustertests.shard;

import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/repeats}, and its short form. */
@Tag("slow")
final class RepeatCellsIT {
    private static final Series SERIES = new Series("repeats", "E1.commit.3.before,E2.commit.3.after");

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(ShardRig.spec("repeats"));

    @Test
    @Timeout(3_600)
    void theRollUpEqualsTheDistinctEvents() throws Exception {
        AtomicReference<RepeatStream> running = new AtomicReference<>();
        List<SeriesCell<ShardRig>> cells = SeriesCell.among(RepeatCells.all(running::get), SERIES.only());
        if (SERIES.lists(cells)) {
            return;
        }
        FIXTURE.cluster().startAll();
        try (ShardRig rig = new ShardRig(FIXTURE.cluster(), SERIES.seed())) {
            rig.awaitNewRows();
            rig.addShardOfTwoReplicas();
            try (RepeatStream stream = new RepeatStream(rig.cluster().bootstrap(), rig.first().sql(), 600,
                    SERIES.seed())) {
                running.set(stream);
                SERIES.run(cells, rig);
            }
        }
    }
}
