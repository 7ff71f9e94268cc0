package io.millrace.clustertests.backup;

import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.load.RecordedLoad;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.LostZooKeeper;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run history}: what the simulation cannot do runs in real processes, and the same checker judges it. */
@Tag("slow")
final class HistoryIT {
    @Test
    @Timeout(1_800)
    void aRestoreAndARecoveryOfZooKeeperLoseAndDoubleNothing() throws Exception {
        ClusterFixture.run(BackupRig.spec(), cluster -> {
            for (int i = 0; i < BackupRig.TWO_SHARDS.size(); i++) {
                BackupRig.configureShard(cluster.nodes().get(i), BackupRig.TWO_SHARDS.get(i));
            }
            cluster.startAll();
            BackupRig.awaitShards(cluster);
            Topics.create(cluster.bootstrap(), RecordedLoad.INPUT, RecordedLoad.PARTITIONS);
            Topics.create(cluster.bootstrap(), RecordedLoad.OUTPUT, 1);
            List<RecordedLoad.Member> members = cluster.nodes()
                    .stream()
                    .map(node -> new RecordedLoad.Member(node.name(),
                            BackupRig.TWO_SHARDS.get(cluster.nodes().indexOf(node)), node.http()))
                    .toList();
            try (RecordedLoad load = new RecordedLoad(cluster.bootstrap(), members,
                    cluster.setup().kafkaSettings(1_000))) {
                disturb(cluster, load);
                load.stopAndJudge();
            }
        });
    }

    private static void disturb(Cluster cluster, RecordedLoad load) throws Exception {
        load.awaitWork();
        Call backup = load.run("BACKUP DATABASE " + RecordedLoad.DATABASE + " TO File('history')");
        load.awaitWork();
        load.restore(backup,
                "RESTORE DATABASE " + RecordedLoad.DATABASE
                        + " FROM File('history') SETTINGS replace_existing_tables = 1");
        load.awaitWork();
        LostZooKeeper.empty(cluster);
        LostZooKeeper.recover(cluster);
        load.awaitWork();
    }
}
