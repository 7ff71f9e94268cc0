package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.series.Series;
import io.millrace.clustertests.series.SeriesCell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run jobs}, and its short form. */
@Tag("slow")
final class JobCellsIT {
    private static final Series SERIES = new Series("jobs", "J3.kill.job.5.before,J4.kill.job.5.before", Setup.SHIPPED);

    @Test
    @Timeout(2 * 3_600)
    void eachMessageReachesEachTargetOnce() throws Exception {
        SERIES.run(only -> SeriesCell.among(JobCells.all(), only), ShardRig.spec("jobs"), (cluster, cells) -> {
            cluster.startAll();
            try (ShardRig rig = new ShardRig(cluster, SERIES.seed())) {
                rig.awaitNewRows();
                rig.addShardOfTwoReplicas();
                Pipelines.routeViews(rig.first().sql());
                assertThat(rig.rebalance("start").exitStatus()).isZero();
                cells.fire(rig);
            }
        });
    }
}
