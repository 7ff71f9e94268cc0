package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GivenUpShardIT {

    @Test
    void aRepeatIsRefusedIfSomeOfItsRowsHaveMovedOutOfTheLostShard(@TempDir Path dir) throws Exception {
        String insert = "INSERT INTO t_all SETTINGS insert_deduplication_token = 'once' SELECT number FROM numbers(1000)";
        try (ShardedCluster cluster = ShardedCluster.of(dir, "", 1)) {
            TestNode first = cluster.node("s1r1");
            first.run("CREATE TABLE t (id UInt64) ENGINE = MergeTree ORDER BY id",
                    "CREATE TABLE t_all AS t ENGINE = Distributed(default, default, t, cityHash64(id))", insert);
            TestNode second = cluster.add("s2r1", "02");
            first.await("SELECT uniqExact(shard_num) FROM system.clusters", "2");
            first.run("SYSTEM START SHARD REBALANCE");
            first.await("SELECT state FROM system.rebalance", "DONE");
            String movedCount = second.ask("SELECT count() FROM t");
            cluster.stop("s1r1");
            second.run("SYSTEM DROP REPLICA 's1r1' FORCE");

            assertThat(second.ask(insert)).contains("Code: 117", "insert only those");
            assertThat(second.ask("SELECT count() FROM t_all")).isEqualTo(movedCount).isNotEqualTo("0");
        }
    }
}
