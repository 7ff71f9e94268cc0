package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.shard.Placements;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GivenUpShardIT {

    /** A consumer pauses longer after each refusal, so it must not need one for each of its tables. */
    @Test
    void oneRefusalTeachesAWriterAllPlacementsThatNamedTheLostShard(@TempDir Path dir) throws Exception {
        try (ShardedCluster cluster = ShardedCluster.of(dir, "", 2, 1)) {
            TestNode writer = cluster.node("s1r1");
            Placements placements = writer.inside().storage().placements();
            List<Route> routes = new ArrayList<>();
            List<UUID> tables = new ArrayList<>();
            for (String table : List.of("a", "b")) {
                writer.run("CREATE TABLE " + table + " (id UInt64) ENGINE = MergeTree ORDER BY id",
                        "CREATE TABLE %s_all AS %1$s ENGINE = Distributed(default, default, %1$s, id)".formatted(table),
                        "INSERT INTO " + table + "_all SELECT number FROM numbers(10)");
                UUID id = UUID.fromString(writer.ask("SELECT uuid FROM system.tables WHERE name = '" + table + "'"));
                tables.add(id);
                routes.add(new Route.Placed("02", id, placements.known(id).orElseThrow().value()));
            }
            cluster.stop("s2r1");
            cluster.node("s1r2").run("SYSTEM DROP REPLICA 's2r1' FORCE");

            assertThat(new ShardRouter(writer.inside().storage()).noteAway("02", routes)).isTrue();

            assertThat(tables).allSatisfy(
                    id -> assertThat(placements.known(id).orElseThrow().value().slots()).containsOnly("01"));
        }
    }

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
