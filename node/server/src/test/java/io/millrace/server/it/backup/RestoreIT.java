package io.millrace.server.it.backup;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RESTORE in a cluster: shard 01 has the nodes s1r1 and s1r2, shard 02 has s2r1. Each test leaves them all running. */
final class RestoreIT {
    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\nkafka: {heartbeat_interval_ms: 100}\n", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyKindOfDefinitionComesBackAlsoUnderOtherNames() throws Exception {
        new RestoredKinds(cluster).comeBack();
    }

    @Test
    void tablesThatExistStayOrAreReplaced() throws Exception {
        new RestoredKinds(cluster).meetExistingTables();
    }

    @Test
    void aRestoreThatFailsLeavesNothing() throws Exception {
        new RestoreFaults(cluster).failAtEachStep();
    }

    @Test
    void othersMayActWhileARestoreRuns() throws Exception {
        new RestoreFaults(cluster).interfere();
    }

    @Test
    void consumersGoOnFromTheCutInPlaceBesideTheOriginalAndInAnotherCluster() throws Exception {
        try (EmbeddedBroker broker = new EmbeddedBroker(Map.of())) {
            new KafkaRestores(cluster, broker).everyMessageIsInEveryTargetOnce(dir.resolve("other"),
                    dir.resolve("s1r1").resolve("backups"));
        }
    }

    @Test
    void partsOfOlderSchemasComeWithTheirMutations() throws Exception {
        new RestoredRows(cluster).partsOfOlderSchemasComeWithTheirMutations();
    }

    @Test
    void smallEnginesAndOneLogKeepTheirRows() throws Exception {
        new RestoredRows(cluster).smallEnginesAndOneLogKeepTheirRows();
    }

    @Test
    void laterRowsOfAKeyFindTheRestoredOnes() throws Exception {
        new RestoredRows(cluster).laterRowsOfAKeyFindTheRestoredOnes();
    }

    @Test
    void partitionsAreReplacedOnAllShardsOrNone() throws Exception {
        new RestoredRows(cluster).partitionsAreReplacedOnAllShardsOrNone();
    }
}
