package io.millrace.server.it.shard;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DroppedReplicaIT {

    /** A replica that stayed would keep their mutations from ending, and their logs from being trimmed. */
    @Test
    void itAlsoLeavesTheTablesThatCanComeBack(@TempDir Path dir) throws Exception {
        String replicas = "SELECT groupArray(total_replicas) FROM system.replicas WHERE table IN ('rebuilt', 'dropped')";
        try (ShardedCluster cluster = ShardedCluster.of(dir, "", 2)) {
            TestNode first = cluster.node("s1r1");
            first.run("CREATE TABLE rebuilt (a UInt8, b UInt8) ORDER BY a", "CREATE TABLE dropped AS rebuilt");
            first.await(replicas, "[2,2]");
            first.run("REBUILD TABLE rebuilt ORDER BY b", "DROP TABLE dropped");
            cluster.stop("s1r2");

            first.run("SYSTEM DROP REPLICA 's1r2'", "REBUILD TABLE rebuilt ROLLBACK", "UNDROP TABLE dropped");

            first.await(replicas, "[1,1]");
        }
    }
}
