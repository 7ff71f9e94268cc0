package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One shard loses the only copy of its rows of an INSERT, and the client sends that INSERT again. */
@Tag("slow") // A part is declared lost only after a minute.
final class LostInsertIT {

    @Test
    void theRepeatIsNotDroppedBecauseAnotherShardHasTheBlock(@TempDir Path dir) throws Exception {
        String insert = "INSERT INTO spread SETTINGS insert_deduplication_token = 'once' SELECT * FROM numbers(100)";
        try (ShardedCluster cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 1, 2)) {
            TestNode other = cluster.node("s1r1");
            TestNode survivor = cluster.node("s2r2");
            other.run("CREATE TABLE t (n UInt64) ENGINE = ReplicatedMergeTree ORDER BY n",
                    "CREATE TABLE spread AS t ENGINE = Distributed(default, default, t, n)");
            cluster.admin("s2r2", "failpoint", "arm", ReplicaFailpoints.BEFORE_FETCH + "=pause:120000").expect(0);
            cluster.node("s2r1").run(insert);
            cluster.stop("s2r1");
            cluster.admin("s2r2", "failpoint", "disarm", ReplicaFailpoints.BEFORE_FETCH).expect(0);
            other.run("SYSTEM DROP REPLICA 's2r1' FORCE");
            survivor.await("SELECT lost_part_count, queue_size FROM system.replicas WHERE table = 't'", "1\t0");
            assertThat(other.ask("SELECT count() FROM spread")).isEqualTo("50");

            assertThat(other.ask(insert)).contains("Code: 117", "was lost since");
            assertThat(other.ask("SELECT count() FROM spread")).isEqualTo("50");
        }
    }
}
