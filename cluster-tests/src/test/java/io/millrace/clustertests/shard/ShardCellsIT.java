package io.millrace.clustertests.shard;

import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.Setup;
import io.millrace.clustertests.series.Series;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run shards}, and its short form. */
@Tag("slow")
final class ShardCellsIT {
    private static final Series SERIES = new Series("shards", "S2.hold.3.after", Setup.SHIPPED);

    /** The distribution of an earlier release, under which the cluster begins. */
    private static final Optional<Distribution> OLDER = Optional.ofNullable(System.getProperty("shards.older"))
            .map(home -> Distribution.at(Path.of(home)));

    @Test
    @Timeout(3 * 3_600)
    void noReaderSeesARowTwiceOrMissesOne() throws Exception {
        SERIES.run(ShardCells::of, ShardRig.spec("shards"), (cluster, cells) -> {
            OLDER.ifPresent(older -> cluster.nodes().forEach(node -> cluster.with(older, node)));
            cluster.startAll();
            try (ShardRig rig = new ShardRig(cluster, SERIES.seed(), OLDER.isPresent())) {
                if (OLDER.isPresent()) {
                    rig.upgrade();
                }
                cells.fire(rig);
            }
        });
    }
}
