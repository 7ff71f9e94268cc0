package io.millrace.server.it.backup;

import io.millrace.server.main.ShardedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a cluster: shard 01 has the nodes s1r1 and s1r2, shard 02 has s2r1. Each test leaves them all running. */
final class BackupIT {
    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 2, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void operationsAreSeenAndCancelledFromEveryNode() throws Exception {
        new BackupOperationCases(cluster).operationsAreSeenAndCancelledFromEveryNode();
    }

    @Test
    void theCommandLineMakesChecksRestoresAndDeletes() throws Exception {
        new BackupOperationCases(cluster).theCommandLineMakesChecksRestoresAndDeletes(dir.resolve("s1r1/backups"));
    }

    @Test
    void theScheduleKeepsItsLatestBackupsAndWarnsOfFailures() throws Exception {
        new BackupOperationCases(cluster).theScheduleKeepsItsLatestBackupsAndWarnsOfFailures(dir.resolve("s1r1.yaml"));
    }

    @Test
    void aCutBeginsAgainWhenADefinitionChanges() throws Exception {
        new CutScenarios(cluster).beginsAgainWhenADefinitionChanges();
    }

    @Test
    void aDamagedPartIsTakenFromAnotherReplica() throws Exception {
        new BackupWriteCases(cluster, dir).aDamagedPartIsTakenFromAnotherReplica();
    }
}
