package io.millrace.clustertests.backup;

import io.millrace.clustertests.history.Anomaly;
import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.history.Verdict;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.series.LostZooKeeper;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code cluster-tests/run history}: what the simulation cannot do runs in real processes, and the same checker judges it. */
@Tag("slow")
final class HistoryIT {
    /** For the consumers and the outboxes, once the load has stopped. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(90);

    @Test
    @Timeout(1_800)
    void aRestoreAndARecoveryOfZooKeeperLoseAndDoubleNothing() throws Exception {
        ClusterFixture.run(BackupRig.spec(), cluster -> {
            for (int i = 0; i < BackupRig.TWO_SHARDS.size(); i++) {
                BackupRig.configureShard(cluster.nodes().get(i), BackupRig.TWO_SHARDS.get(i));
            }
            cluster.startAll();
            BackupRig.awaitShards(cluster);
            try (RecordedLoad load = new RecordedLoad(cluster)) {
                disturb(cluster, load);
                load.stop();
                Await.nothingWrong("the history has no anomaly", CATCH_UP_TIMEOUT, () -> {
                    Verdict verdict = load.judge();
                    System.out.println("history: " + verdict.rowCount() + " rows read, " + verdict.partlyShownCount()
                            + " of them in only some targets of a query, " + verdict.anomalies().size() + " anomalies");
                    if (!verdict.anomalies().isEmpty()) {
                        Thread.sleep(3_000);
                    }
                    return verdict.anomalies().stream().map(Anomaly::toString).limit(10).reduce((a, b) -> a + "\n" + b);
                });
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
