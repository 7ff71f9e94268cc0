package io.millrace.server.it.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job starts while a stopped shard still has to run an ON CLUSTER statement that was acknowledged before. */
final class JobAfterMissedStatementIT {
    @Test
    void theShardTruncatesBeforeTheJobReadsIt(@TempDir Path dir) throws Exception {
        try (ShardedCluster cluster = ShardedCluster.of(dir, "", 1, 1)) {
            TestNode running = cluster.node("s1r1");
            running.run("CREATE TABLE source (n UInt32) ORDER BY n",
                    "CREATE MATERIALIZED VIEW copy ORDER BY n AS SELECT n FROM source");
            cluster.node("s2r1").run("INSERT INTO source VALUES (1)");
            cluster.stop("s2r1");
            for (String table : List.of("source", "copy")) {
                assertThat(running.ask("TRUNCATE TABLE " + table + " ON CLUSTER default")).contains("is stopped");
            }
            running.run("INSERT INTO source VALUES (2)");
            assertThat(running.ask("wait_for_job=0",
                    "REPROCESS VIEW copy PARTITION ALL")).isEmpty();

            cluster.start("s2r1");
            running.await("SELECT status FROM system.jobs", "done");
            running.await("SELECT groupArray(n) FROM cluster(default, default.source)", "[2]");
            running.await("SELECT groupArray(n) FROM cluster(default, default.copy)", "[2]");
        }
    }
}
