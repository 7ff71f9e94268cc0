package io.millrace.server.it.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.AdminRun;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Cold parts as users see them. All cases share the nodes and the bucket, and each has tables of its own. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ColdStorageIT {
    private static ColdNodes nodes;
    private static TestNode first;
    private static TestNode second;
    /** The node takes seconds to give up, so this runs beside the other cases. */
    private static FutureTask<String> failingMove;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new ColdNodes(directory);
        first = nodes.first;
        second = nodes.second;
        first.run(create("cut_off", "SETTINGS storage_policy = 'lost'"), fill("cut_off"));
        failingMove = new FutureTask<>(() -> first.ask("ALTER TABLE cut_off MOVE PARTITION 0 TO DISK 'away'"));
        Thread.startVirtualThread(failingMove);
    }

    @AfterAll
    static void stop() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static String create(String table, String clauses) {
        return "CREATE TABLE " + table
                + " (p UInt8, k UInt32, d DateTime) ENGINE = MergeTree PARTITION BY p ORDER BY k "
                + clauses;
    }

    /** Partition 0 is of the year 2001, and partition 1 of now. */
    private static String fill(String table) {
        return "INSERT INTO " + table + " SELECT number % 2 AS p, number, if(p = 0, toDateTime('2001-01-01 00:00:00'),"
                + " now()) FROM numbers(1000)";
    }

    private static String gauge(TestNode node, String name, String table) throws Exception {
        return node.client()
                .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics")).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains("\"" + table + "\""))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void finalHidesRowsOfColdPartsAndByThem() throws Exception {
        first.run("CREATE TABLE keyed (k UInt32, v UInt8) ENGINE = ReplacingMergeTree(v) ORDER BY k"
                + " SETTINGS storage_policy = 'tiers', max_bytes_to_merge_at_max_space_in_pool = 0",
                "INSERT INTO keyed SELECT number, 2 * (number % 2) FROM numbers(100000)");
        String query = "SELECT count(), sum(v) FROM keyed FINAL SETTINGS min_rows_for_final_masks = 0";
        first.run("INSERT INTO keyed VALUES (0, 9)");
        assertThat(first.ask(query)).isEqualTo("100000\t100009");

        first.run("ALTER TABLE keyed MOVE PARTITION tuple() TO VOLUME 'cold'",
                "INSERT INTO keyed SELECT number, 1 FROM numbers(50000)");
        nodes.awaitDisks("keyed", "cached default");

        for (TestNode node : List.of(first, second)) {
            node.await(query, "100000\t125008");
        }
        first.run("DROP TABLE keyed SYNC");
    }

    @Test
    void aStatementMovesAPartitionOnceForAllReplicasAndBack() throws Exception {
        first.run(create("by_hand", "SETTINGS storage_policy = 'tiers'"), fill("by_hand"),
                "SYSTEM STOP MERGES by_hand");
        second.run("ALTER TABLE by_hand MOVE PARTITION 0 TO VOLUME 'cold'");
        nodes.awaitDisks("by_hand", "cached default");

        String cold = " FROM system.parts WHERE active AND table = 'by_hand' AND partition = '0'";
        assertThat(nodes.objectsOf("by_hand")).containsExactly(first.ask("SELECT path" + cold));
        assertThat(first.ask("SELECT count(), sum(k) FROM by_hand")).isEqualTo("1000\t499500");
        assertThat(gauge(first, "millrace_table_cold_bytes", "by_hand")).isEqualTo(first.ask("SELECT bytes" + cold));
        assertThat(first.ask("SELECT DISTINCT disk_name FROM system.parts_columns WHERE table = 'by_hand' ORDER BY 1"))
                .isEqualTo("cached\ndefault");
        assertThat(second.ask("SELECT disk_name, rows, error FROM system.part_log WHERE table = 'by_hand'"
                + " AND event_type = 'MovePart'")).isEqualTo("cached\t500\t0");
        assertThat(first.ask("ALTER TABLE by_hand MOVE PARTITION 0 TO DISK 'cached'")).contains("479",
                "already on disk");

        first.run("ALTER TABLE by_hand RESET SETTING storage_policy");
        String warnings = "SELECT message FROM system.warnings WHERE message LIKE '%by_hand%'";
        assertThat(first.ask(warnings)).contains("which its storage policy lacks");
        first.run("ALTER TABLE by_hand MOVE PART '" + first.ask("SELECT name" + cold) + "' TO DISK 'default'");
        nodes.awaitDisks("by_hand", "default default");
        assertThat(second.ask("SELECT count(), sum(k) FROM by_hand")).isEqualTo("1000\t499500");
        assertThat(first.ask(warnings)).isEmpty();
    }

    @Test
    void jobsReadAndReplaceColdParts() throws Exception {
        String tiered = "TTL d + INTERVAL 1 YEAR TO VOLUME 'cold' SETTINGS storage_policy = 'tiers'";
        first.run(create("aged", tiered), create("aged_copy", tiered), fill("aged"));
        nodes.awaitDisks("aged", "cached default");
        first.run("CREATE MATERIALIZED VIEW aged_mv TO aged_copy POPULATE AS SELECT * FROM aged");
        nodes.awaitDisks("aged_copy", "cached default");

        second.run("ALTER TABLE aged_mv MODIFY QUERY SELECT p, 2 * aged.k AS k, d FROM aged",
                "REPROCESS VIEW aged_mv PARTITION ALL", "REBUILD TABLE aged ORDER BY (d, k)",
                "REBUILD TABLE aged COMMIT");

        for (String table : List.of("aged", "aged_copy")) {
            nodes.awaitDisks(table, "cached default");
            first.await("SELECT count(), sum(k) FROM " + table, table.equals("aged") ? "1000\t499500" : "1000\t999000");
        }
    }

    private static long event(String name) throws Exception {
        return Long.parseLong(first.ask("SELECT toUInt64(sum(value)) FROM system.events WHERE event = '" + name + "'"));
    }

    @Test
    void queriesOfColdPartsFetchWhatTheyNeedAndAnswerAsBefore() throws Exception {
        String rows = "INSERT INTO ranges SELECT number, cityHash64(number), hex(SHA256(toString(number))), number %% 7,"
                + " concat('{\"x\":', toString(number), ',\"y\":\"', toString(intHash32(number)), '\"}') FROM numbers(%d)";
        first.run("CREATE TABLE ranges (k UInt32, v UInt64, s String, g UInt8, j JSON, INDEX by_v v TYPE bloom_filter"
                + " GRANULARITY 1, PROJECTION by_g (SELECT g, sum(v) GROUP BY g)) ENGINE = ReplacingMergeTree ORDER BY k"
                + " SETTINGS storage_policy = 'tiers', deduplicate_merge_projection_mode = 'rebuild'",
                "SYSTEM STOP MERGES ranges");
        second.await("SELECT count() FROM system.tables WHERE name = 'ranges'", "1");
        second.run("SYSTEM STOP MERGES ranges");
        first.run(rows.formatted(70_000), rows.formatted(100));
        List<String> queries = List.of("SELECT sum(cityHash64(v)) FROM ranges", "SELECT * FROM ranges WHERE k = 40000",
                "SELECT k, length(s) FROM ranges WHERE v = cityHash64(toUInt64(50000))",
                "SELECT k, s FROM ranges ORDER BY k DESC LIMIT 2", "SELECT g, sum(v) FROM ranges GROUP BY g ORDER BY g",
                "SELECT sum(j.x::UInt64), max(j.y::String) FROM ranges", "SELECT count(), max(s) FROM ranges FINAL",
                "SELECT count(), max(arrayMap(i -> i + v, [1])) FROM ranges PREWHERE g = 3 WHERE s > '8'");
        List<String> local = new ArrayList<>();
        for (String query : queries) {
            local.add(first.ask(query));
        }
        assertThat(local).noneMatch(answer -> answer.isEmpty() || answer.contains("Exception"));
        first.run("ALTER TABLE ranges MOVE PARTITION tuple() TO VOLUME 'cold'");
        nodes.awaitDisks("ranges", "cached");

        long partBytes = Long
                .parseLong(first.ask("SELECT sum(bytes) FROM system.parts WHERE active AND table = 'ranges'"));
        long cachedBefore = event("CachedReadBufferCacheWriteBytes");
        assertThat(first.ask(queries.getFirst())).isEqualTo(local.getFirst());
        assertThat(event("CachedReadBufferCacheWriteBytes") - cachedBefore).isBetween(550_000L, 650_000L)
                .isLessThan(partBytes / 4);
        for (int query = 0; query < queries.size(); query++) {
            assertThat(first.ask(queries.get(query))).as(queries.get(query)).isEqualTo(local.get(query));
        }

        long fetchedBefore = event("ReadBufferFromS3Bytes");
        assertThat(first.ask(queries.getFirst())).isEqualTo(local.getFirst());
        assertThat(event("ReadBufferFromS3Bytes") - fetchedBefore).as("with a warm cache").isLessThan(100_000L);
        first.run("SYSTEM DROP FILESYSTEM CACHE");
        assertThat(first.ask(queries.getFirst())).isEqualTo(local.getFirst());
        assertThat(event("ReadBufferFromS3Bytes") - fetchedBefore).isGreaterThan(550_000L);
    }

    @Test
    void aTtlMovesWhatIsDueUnlessMovesAreStopped() throws Exception {
        first.run(create("by_age", "TTL d + INTERVAL 1 DAY TO VOLUME 'cold' SETTINGS storage_policy = 'tiers'"));
        assertThat(first.ask("SYSTEM STOP MOVES ON CLUSTER default by_age")).doesNotContain("Exception");
        first.run(fill("by_age"));
        second.await(
                "SELECT value FROM system.asynchronous_metrics WHERE metric LIKE 'millrace_table_parts_to_move%by_age%'",
                "1");
        assertThat(first.ask("ALTER TABLE by_age MOVE PARTITION 1 TO VOLUME 'cold'")).contains("SYSTEM START MOVES");
        assertThat(nodes.objectsOf("by_age")).isEmpty();

        assertThat(first.ask("SYSTEM START MOVES ON CLUSTER default by_age")).doesNotContain("Exception");
        nodes.awaitDisks("by_age", "cached default");
        assertThat(nodes.objectsOf("by_age")).hasSize(1);

        // No statistics bound this expression, so the rows are read.
        first.run("ALTER TABLE by_age MODIFY TTL toDate(k + 1) TO DISK 'cached'");
        nodes.awaitDisks("by_age", "cached cached");
        assertThat(second.ask("SELECT count(), sum(k) FROM by_age")).isEqualTo("1000\t499500");
    }

    @Test
    void partsLeaveAFullDiskAndOneThatTheTableDoesNotName() throws Exception {
        first.run(create("no_room", "SETTINGS storage_policy = 'crowded'"), create("only_s3", "SETTINGS disk = 's3'"),
                fill("no_room"), fill("only_s3"));
        nodes.awaitDisks("no_room", "s3 s3");
        nodes.awaitDisks("only_s3", "s3 s3");
        assertThat(gauge(second, "millrace_table_bytes", "only_s3")).isEqualTo("0");
    }

    @Test
    void aVolumeThatPrefersNotToMergeKeepsItsParts() throws Exception {
        String parts = "SELECT count(), min(disk_name != 'default') FROM system.parts WHERE active AND table = ";
        String eager = ", min_age_to_force_merge_seconds = 1";
        first.run(create("unmerged", "SETTINGS storage_policy = 'crowded'" + eager),
                create("merged", "SETTINGS disk = 's3'" + eager));
        for (String table : List.of("unmerged", "merged")) {
            first.run("INSERT INTO " + table + " VALUES (0, 1, 0)");
            first.await(parts + "'" + table + "'", "1\t1");
            first.run("INSERT INTO " + table + " VALUES (0, 2, 0)");
        }
        first.await(parts + "'merged'", "1\t1");
        first.await(parts + "'unmerged'", "2\t1");
    }

    @Test
    void coldPartsAreBackedUpDetachedAndCopiedAndTheirObjectsGoWhenNothingNeedsThem() throws Exception {
        String tiers = "SETTINGS storage_policy = 'tiers'";
        String rows = "SELECT count(), sum(k) FROM ";
        first.run(create("saved", tiers), create("replaced", tiers), create("taken", ""), fill("saved"),
                "INSERT INTO replaced VALUES (0, 7, 0)",
                "ALTER TABLE saved MOVE PARTITION 0 TO VOLUME 'cold'",
                "ALTER TABLE saved MOVE PARTITION 1 TO VOLUME 'cold'");
        nodes.awaitDisks("saved", "cached cached");
        assertThat(first.ask("BACKUP TABLE saved TO File('cold')")).contains("BACKUP_CREATED");
        assertThat(first.ask("BACKUP TABLE saved TO File('cold_again') SETTINGS base_backup = File('cold')"))
                .contains("BACKUP_CREATED");
        first.run("ALTER TABLE saved FREEZE WITH NAME 'cold'", "ALTER TABLE replaced REPLACE PARTITION 0 FROM saved",
                "ALTER TABLE saved MOVE PARTITION 1 TO TABLE taken", "ALTER TABLE saved DETACH PARTITION 0");
        nodes.awaitNoObjectsOf(nodes.uuidOf("saved"));

        nodes.awaitDisks("replaced", "cached");
        nodes.awaitDisks("taken", "default");
        first.run("ALTER TABLE saved ATTACH PARTITION 0");
        assertThat(first.ask(rows + "saved")).isEqualTo(first.ask(rows + "replaced")).isEqualTo("500\t249500");
        assertThat(first.ask(rows + "taken")).isEqualTo("500\t250000");
        assertThat(first.ask("RESTORE TABLE saved AS restored FROM File('cold_again')")).contains("RESTORED");
        assertThat(first.ask(rows + "restored")).isEqualTo("1000\t499500");
        nodes.awaitDisks("restored", "cached cached");
    }

    /** No rule moves a part of these tables, so what is cold was written so. */
    @Test
    void aRestoreKeepsColdPartsColdWhereTheTableHasAColdDisk() throws Exception {
        String tiers = "SETTINGS storage_policy = 'tiers'";
        String adding = " FROM File('mixed') SETTINGS allow_non_empty_tables = 1, allow_different_table_def = 1";
        first.run(create("mixed", tiers), create("added", tiers), create("plain", ""), fill("mixed"), fill("plain"),
                "INSERT INTO added VALUES (1, 0, 0)", "ALTER TABLE mixed MOVE PARTITION 0 TO VOLUME 'cold'");
        assertThat(first.ask("BACKUP TABLE mixed TO File('mixed')")).contains("BACKUP_CREATED");
        String replaced = nodes.uuidOf("mixed");
        String replacing = "RESTORE TABLE mixed FROM File('mixed') SETTINGS replace_existing_tables = 1";
        assertThat(first.ask(replacing + ", dry_run = 1")).contains("straight to S3");
        assertThat(first.ask("database_atomic_wait_for_drop_and_detach_synchronously=1", replacing))
                .contains("RESTORED");
        assertThat(first.ask("RESTORE TABLE mixed AS added" + adding)).contains("RESTORED");
        assertThat(first.ask("RESTORE TABLE mixed AS plain" + adding)).contains("RESTORED");
        nodes.awaitDisks("mixed", "cached default");
        nodes.awaitDisks("added", "cached default");
        nodes.awaitDisks("plain", "default default");
        nodes.awaitNoObjectsOf(replaced);
        assertThat(
                second.ask("SELECT _table, count(), sum(k) FROM merge('^(mixed|added|plain)$') GROUP BY 1 ORDER BY 1"))
                .isEqualTo("added\t1001\t499500\nmixed\t1000\t499500\nplain\t2000\t999000");
    }

    @Test
    void aShardWithColdPartsIsFilledSavedAndEmptiedAndItsObjectsGo(@TempDir Path dir) throws Exception {
        try (ShardedCluster cluster = ShardedCluster.of(dir, nodes.storage(), 1, 1)) {
            TestNode kept = cluster.node("s1r1");
            for (String table : List.of("keyed", "whole")) {
                kept.run(create(table, "SETTINGS storage_policy = 'tiers'"));
            }
            kept.run("CREATE TABLE keyed_all AS keyed ENGINE = Distributed(default, default, keyed, intDiv(k, 2))",
                    fill("keyed_all"));
            cluster.node("s2r1").run(fill("whole"), "ALTER TABLE whole MOVE PARTITION 0 TO VOLUME 'cold'");
            for (TestNode node : cluster.nodes()) {
                node.run("ALTER TABLE keyed MOVE PARTITION 0 TO VOLUME 'cold'");
            }
            assertThat(kept.ask("BACKUP TABLE keyed TO File('shards')")).contains("BACKUP_CREATED");

            AdminRun.of(kept, "rebalance", "start", "--remove", "02").expect(0);
            cluster.stop("s2r1");
            kept.run("SYSTEM DROP REPLICA 's2r1'");
            assertThat(kept.ask("RESTORE TABLE keyed AS joined FROM File('shards')")).contains("RESTORED");
            List<String> tables = List.of("keyed", "whole", "joined");
            String parts = " FROM system.parts WHERE active AND table = '%s'";
            for (String table : tables) {
                assertThat(kept.ask("SELECT DISTINCT partition, disk_name" + parts.formatted(table) + " ORDER BY ALL"))
                        .as(table)
                        .isEqualTo("0\tcached\n1\tdefault");
                kept.run("OPTIMIZE TABLE " + table + " FINAL");
            }
            for (String table : tables) {
                nodes.awaitObjectsOf(kept.ask("SELECT uuid FROM system.tables WHERE name = '" + table + "'"),
                        List.of(kept.ask("SELECT path" + parts.formatted(table) + " AND partition = '0'")));
                assertThat(kept.ask("SELECT count(), sum(k) FROM " + table)).as(table).isEqualTo("1000\t499500");
            }
        }
    }

    @Test
    void aTableThatUndropCanBringBackKeepsItsObjects() throws Exception {
        first.run(create("undropped", "SETTINGS disk = 's3'"), create("dropped", "SETTINGS disk = 's3'"),
                fill("undropped"), fill("dropped"));
        nodes.awaitDisks("undropped", "s3 s3");
        nodes.awaitDisks("dropped", "s3 s3");
        String dropped = nodes.uuidOf("dropped");
        first.run("DROP TABLE undropped", "DROP TABLE dropped SYNC");
        nodes.awaitNoObjectsOf(dropped);
        first.run("UNDROP TABLE undropped");
        assertThat(nodes.objectsOf("undropped")).hasSizeGreaterThanOrEqualTo(2);
        second.await("SELECT count(), sum(k) FROM undropped", "1000\t499500");
        first.await("SELECT sum(is_sweeper), sum(deleted_objects) >= 2 FROM clusterAllReplicas(default, system.disks)"
                + " WHERE name = 's3'", "1\t1");
    }

    @Test
    void anotherClusterInTheBucketKeepsItsColdPartsThroughALostZooKeeperAndDeletesThemLater(@TempDir Path dir)
            throws Exception {
        try (TestNode node = TestNode.alone(dir.resolve("n"), nodes.storage())) {
            node.run(create("t", "SETTINGS storage_policy = 'tiers'"), fill("t"),
                    "ALTER TABLE t MOVE PARTITION 0 TO VOLUME 'cold'");
            node.await("SELECT is_sweeper FROM system.disks WHERE name = 's3'", "1");
            node.run("ALTER TABLE t MOVE PARTITION 0 TO DISK 'default'",
                    "ALTER TABLE t MOVE PARTITION 0 TO VOLUME 'cold'");
            node.await("SELECT deleted_objects FROM system.disks WHERE name = 's3'", "1");
        }
        SavedDirectory.delete(dir.resolve("n/zookeeper"));
        try (TestNode node = TestNode.alone(dir.resolve("n"), nodes.storage())) {
            node.await("SELECT 1", "1");
            AdminRun.of(node, "recover", "--wait", "90", "--apply").expect(0, "ZooKeeper is rebuilt.");
            assertThat(node.ask("SELECT count(), sum(k) FROM t")).isEqualTo("1000\t499500");
            String[] key = node.ask("SELECT path FROM system.parts WHERE active AND disk_name = 'cached'")
                    .substring(nodes.bucket.location().length() + 1)
                    .split("/", -1);
            node.run("DROP TABLE t SYNC");
            node.await("SELECT deletion_held_by LIKE '%7 days%' FROM system.disks WHERE name = 's3'", "1");
            nodes.bucket.delete(List.of(key[0] + "/users/" + key[0]));
            nodes.awaitNoObjectsOf(key[1]);
        }
    }

    @Test
    void namesThatAConfiguredPolicyLacksAreRefused() throws Exception {
        String tiers = " SETTINGS storage_policy = 'tiers'";
        assertThat(first.ask(create("named", "TTL d TO VOLUME 'clod'" + tiers))).contains("450", "'hot', 'cold'");
        first.run(create("named", "TTL d TO DISK IF EXISTS 'hdd', d + 1 TO DISK 'cached'" + tiers));
        assertThat(first.ask("ALTER TABLE named MODIFY SETTING storage_policy = 'crowded'")).contains("450",
                "'cached'");
        assertThat(first.ask(create("inline", "SETTINGS disk = disk(type = s3, secret_access_key = 'hush')")))
                .contains("Exception");
        assertThat(first.ask("ALTER TABLE named MOVE PARTITION 0 TO VOLUME 'clod'")).contains("548");
        assertThat(first.ask("ALTER TABLE named MOVE PARTITION 0 TO DISK 'away'")).contains("479", "No such disk");
        assertThat(first.ask("SELECT count() FROM system.warnings WHERE message LIKE '%named%'")).isEqualTo("0");
    }

    @Test
    void aQueryOfALostObjectNamesTheTableAsItIsCalledNow() throws Exception {
        first.run(create("before_loss", "SETTINGS storage_policy = 'tiers'"),
                "INSERT INTO before_loss SELECT 0, cityHash64(number), 0 FROM numbers(30000)",
                "ALTER TABLE before_loss MOVE PARTITION 0 TO VOLUME 'cold'", "RENAME TABLE before_loss TO lost");
        nodes.awaitDisks("lost", "cached");
        nodes.bucket
                .delete(List.of(nodes.objectsOf("lost").getFirst().substring(nodes.bucket.location().length() + 1)));
        assertThat(first.ask("SELECT sum(k) FROM lost")).contains("Code: 499", "of table default.lost from disk 's3'",
                "does not exist");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aDiskThatIsAwayIsShownAndKeepsTheRowsLocal() throws Exception {
        assertThat(failingMove.get()).contains("Code: 499");
        assertThat(first.ask("SELECT name, is_remote, is_broken, cache_path != '' FROM system.disks"))
                .isEqualTo("default\t0\t0\t0\naway\t1\t1\t0\ncached\t1\t0\t1\ns3\t1\t0\t1");
        assertThat(first.ask("SELECT message FROM system.warnings")).contains("is away", "127.0.0.1:1");
        assertThat(first.ask("SELECT count(), sum(k) FROM cut_off")).isEqualTo("1000\t499500");

        first.run("ALTER TABLE cut_off MODIFY TTL d TO VOLUME 'cold' SETTINGS alter_sync = 0",
                "INSERT INTO cut_off SELECT number, 0, 1 FROM numbers(20)"); // this node is the executor of some partition
        first.await("SELECT count() FROM system.warnings WHERE message LIKE 'Parts of table default.cut_off cannot%'",
                "1");
        first.run("DROP TABLE cut_off SYNC");
    }

    @Test
    void systemTablesShowThePoliciesAndNoSecret() throws Exception {
        assertThat(first.ask("SELECT volume_name, volume_priority, disks, move_factor, prefer_not_to_merge"
                + " FROM system.storage_policies WHERE policy_name = 'crowded'"))
                .isEqualTo("hot\t1\t['default']\t1\t0\ncold\t2\t['s3']\t1\t1");
        assertThat(first.ask("SELECT * FROM system.disks WHERE name = 's3'"))
                .contains(nodes.s3.url("cold/"), "18446744073709551615")
                .doesNotContain(SeaweedFs.SECRET, SeaweedFs.KEY);
    }

    @Test
    void theTableFunctionReadsAndWritesObjects(@TempDir Path directory) throws Exception {
        S3FunctionCases.run(nodes.s3, directory);
    }
}
