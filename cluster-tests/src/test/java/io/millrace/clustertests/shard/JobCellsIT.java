package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command {@code cluster-tests/jobs}, and its short form. */
@Tag("slow")
final class JobCellsIT {
    private static final Series SERIES = new Series("jobs", "J3.kill.job.5.before,J4.kill.job.5.before");

    @RegisterExtension
    static final ClusterFixture FIXTURE = ClusterFixture.laidOut(ShardRig.spec("jobs"));

    @Test
    @Timeout(2 * 3_600)
    void eachMessageReachesEachTargetOnce() throws Exception {
        List<SeriesCell<ShardRig>> cells = SeriesCell.among(JobCells.all(), SERIES.only());
        if (SERIES.lists(cells)) {
            return;
        }
        FIXTURE.cluster().startAll();
        try (ShardRig rig = new ShardRig(FIXTURE.cluster(), SERIES.seed())) {
            rig.awaitNewRows();
            rig.addShardOfTwoReplicas();
            Pipelines.routeViews(rig.first().sql());
            assertThat(rig.rebalance("start").exitStatus()).isZero();
            SERIES.run(cells, rig);
        }
    }
}
