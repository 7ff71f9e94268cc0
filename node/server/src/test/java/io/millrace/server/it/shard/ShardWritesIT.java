package io.millrace.server.it.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.DroppedBlocks;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writing through Distributed tables. The shards' own tables are read, so that nothing depends on how a query finds its rows. */
final class ShardWritesIT {
    private static final String REPLICATED = "ReplicatedMergeTree ORDER BY n";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;

    /** The tables {@code old_*} are from the time of one shard. */
    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "", 2);
        create("old_keyed", "ReplacingMergeTree ORDER BY n", "n");
        create("old_random", "ReplacingMergeTree ORDER BY n", "rand()");
        create("old_plain", REPLICATED, "rand()");
        a().run("INSERT INTO old_keyed_all VALUES (1, 'a'), (2, 'a')", "INSERT INTO old_random_all VALUES (1, 'a')",
                "INSERT INTO old_plain_all VALUES (1, 'a'), (2, 'a')");
        cluster.add("s2r1", "02");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestNode a() {
        return cluster.node("s1r1");
    }

    private static TestNode b() {
        return cluster.node("s2r1");
    }

    private static void create(String table, String engine, String key) throws Exception {
        a().run("CREATE TABLE " + table + " (n UInt64, s String) ENGINE = " + engine,
                "CREATE TABLE " + table + "_all AS " + table
                        + " ENGINE = Distributed(default, default, " + table + (key.isEmpty() ? "" : ", " + key) + ")");
    }

    /** The numbers in the first shard, a slash, and those in the second. */
    private static String rows(String table) throws Exception {
        List<String> shards = new ArrayList<>();
        for (TestNode node : List.of(a(), b())) {
            node.run("SYSTEM SYNC REPLICA " + table);
            shards.add(node.ask("SELECT arrayStringConcat(arraySort(groupArray(n)), ' ') FROM " + table));
        }
        return String.join("/", shards);
    }

    private static List<String> allRows(String table) throws Exception {
        return Stream.of(rows(table).split("[ /]")).filter(n -> !n.isEmpty()).sorted().toList();
    }

    private static boolean isEnforced(String table) throws Exception {
        UUID id = UUID.fromString(a().ask("SELECT uuid FROM system.tables WHERE name = '" + table + "'"));
        return new Placements(cluster.znodes(), Ticker.SYSTEM).read(id).orElseThrow().value().isEnforced();
    }

    @Test
    void rowsGoWhereClickHousePutsThemAndViewsFollow() throws Exception {
        create("t", REPLICATED, "n");
        a().run("CREATE TABLE behind (n UInt64) ENGINE = Log",
                "CREATE MATERIALIZED VIEW v TO behind AS SELECT n + 1 AS n FROM t",
                "CREATE TABLE whole (n UInt64) ENGINE = ReplicatedMergeTree('/one/log', '{replica}') ORDER BY n",
                "CREATE MATERIALIZED VIEW w TO whole AS SELECT n FROM t",
                "INSERT INTO t_all SELECT number, 'x' FROM numbers(4)");
        b().run("INSERT INTO t_all VALUES (10, 'y')");

        assertThat(rows("t")).isEqualTo("0 2 10/1 3");
        assertThat(b().ask("SELECT arraySort(groupArray(n)) FROM behind")).isEqualTo("[2,4]");
        assertThat(rows("whole")).isEqualTo("0 1 2 3 10/0 1 2 3 10");
        b().run("INSERT INTO t VALUES (5, 'in its place')");
        assertThat(isEnforced("t")).isTrue();
        cluster.node("s1r2").run("INSERT INTO t VALUES (7, 'stray')");
        assertThat(isEnforced("t")).isFalse();
    }

    @Test
    void changesThatIgnoreTheKeyEndTheEnforcement() throws Exception {
        List<String> changes = List.of("UPDATE s = 'c' WHERE 1", "MODIFY COLUMN s FixedString(1)",
                "ATTACH PARTITION tuple() FROM source");
        a().run("CREATE TABLE source (n UInt64, s String) ENGINE = " + REPLICATED,
                "INSERT INTO source VALUES (1, 'a')");
        for (int i = 0; i < changes.size(); i++) {
            String table = "changed" + i;
            create(table, REPLICATED, "cityHash64(s)");
            a().run("INSERT INTO " + table + "_all VALUES (1, 'a')", "ALTER TABLE " + table + " DELETE WHERE s = 'b'");
            assertThat(isEnforced(table)).isTrue();
            a().run("ALTER TABLE " + table + " " + changes.get(i));
            assertThat(isEnforced(table)).as(changes.get(i)).isFalse();
        }
    }

    @Test
    void otherWaysToChangeTheKeyEndTheEnforcement() throws Exception {
        assertThat(List.of(
                staysEnforced("computed",
                        "a UInt64 ALIAS n, m UInt64 MATERIALIZED a, k UInt64 MATERIALIZED m) ORDER BY id",
                        "UPDATE n = 2 WHERE 1"),
                staysEnforced("rocks", "k UInt64) ENGINE = EmbeddedRocksDB PRIMARY KEY id", "UPDATE k = 1 WHERE 1"),
                staysEnforced("grouped",
                        "k UInt64, d Date) ORDER BY id TTL d + INTERVAL 1 DAY GROUP BY id SET k = sum(n)",
                        "REMOVE TTL"),
                staysEnforced("defaulted", "k UInt64 DEFAULT n) ORDER BY id", "UPDATE n = 2 WHERE 1")))
                .containsExactly(false, false, false, true);
    }

    /** Of a table that is placed by its column {@code k}. */
    private static boolean staysEnforced(String table, String restOfDefinition, String change) throws Exception {
        a().run("CREATE TABLE " + table + " (id UInt64, n UInt64, " + restOfDefinition,
                "CREATE TABLE " + table + "_all AS " + table + " ENGINE = Distributed(default, default, " + table
                        + ", k)",
                "INSERT INTO " + table + "_all (id, n) VALUES (1, 0)");
        assertThat(isEnforced(table)).isTrue();
        a().run("ALTER TABLE " + table + " " + change);
        return isEnforced(table);
    }

    @Test
    void aRefreshAppendsToAllShards() throws Exception {
        create("appended", REPLICATED, "n");
        a().run("CREATE MATERIALIZED VIEW refresh REFRESH EVERY 1 YEAR APPEND TO appended_all EMPTY AS SELECT number AS n FROM numbers(4)",
                "SYSTEM REFRESH VIEW refresh", "SYSTEM WAIT VIEW refresh");

        assertThat(rows("appended")).isEqualTo("0 2/1 3");
    }

    @Test
    void aRepeatIsStoredOnceWhereverItIsRoutedUntilItsRowsAreDropped() throws Exception {
        create("r", "ReplicatedMergeTree PARTITION BY s ORDER BY n", "rand()");
        for (int shard : new int[] {1, 2, 0, 0}) {
            (shard == 0 ? b() : a()).run(
                    "INSERT INTO r_all SETTINGS insert_shard_id = " + shard + " VALUES (1, 'p'), (2, 'q')",
                    "INSERT INTO r_all SETTINGS insert_deduplication_token = 't' VALUES (3" + shard + ", 'r')");
        }
        assertThat(allRows("r")).containsExactly("1", "2", "31");

        for (TestNode node : List.of(a(), b())) {
            node.run("ALTER TABLE r DROP PARTITION 'p'");
        }
        for (int i = 0; i < 2; i++) {
            b().run("INSERT INTO r_all VALUES (1, 'p'), (2, 'q')");
        }
        assertThat(allRows("r")).containsExactly("1", "2", "31");

        a().run("TRUNCATE TABLE r");
        b().run("TRUNCATE TABLE r", "INSERT INTO r_all VALUES (1, 'p'), (2, 'q')");
        assertThat(allRows("r")).containsExactly("1", "2");
    }

    @Test
    void aFileIsLoadedOnceWhereverItIsRouted() throws Exception {
        create("f", "MergeTree ORDER BY n", "rand()");
        String load = "INSERT INTO f_all SETTINGS insert_shard_id = %d FORMAT Lenient\nn;s\n1;a\n2;b\n";
        assertThat(a().ask(load.formatted(2))).contains("already_loaded\t0");
        for (int shard = 0; shard <= 2; shard++) {
            assertThat(b().ask(load.formatted(shard))).contains("already_loaded\t2");
        }
        assertThatThrownBy(() -> b().run(load.formatted(1).replace(" FORMAT", ", load_last_row = 'skip' FORMAT")))
                .hasMessageContaining("loaded before with other rows");
        assertThat(rows("f")).isEqualTo("/1 2");
    }

    @Test
    void asynchronousInsertsShareTheirPartsAndAreDeduplicated() throws Exception {
        create("queued", REPLICATED, "n");
        String insert = "INSERT INTO queued_all SETTINGS async_insert = 1, wait_for_async_insert = 0,"
                + " async_insert_busy_timeout_ms = 60000, async_insert_use_adaptive_busy_timeout = 0 VALUES ";
        a().run(insert + "(1, ''), (2, '')", insert + "(3, ''), (4, '')", "SYSTEM FLUSH ASYNC INSERT QUEUE");
        assertThat(b().ask("SELECT DISTINCT _part FROM queued")).isEqualTo("all_0_0_0");
        b().run(insert + "(1, ''), (2, '')", insert + "(5, '')", "SYSTEM FLUSH ASYNC INSERT QUEUE");

        assertThat(rows("queued")).isEqualTo("2 4/1 3 5");
    }

    @Test
    void tablesFromTheTimeOfOneShardKeepTheirKeysTogether() throws Exception {
        b().run("INSERT INTO old_keyed_all VALUES (3, 'b'), (4, 'b')",
                "INSERT INTO old_random_all VALUES (2, 'b'), (3, 'b')",
                "INSERT INTO old_plain_all VALUES (1, 'a'), (2, 'a')",
                "INSERT INTO old_plain_all VALUES (3, 'b'), (4, 'b')");

        assertThat(rows("old_keyed")).isEqualTo("1 2 3 4/");
        assertThat(isEnforced("old_keyed")).isTrue();
        assertThat(rows("old_random")).isEqualTo("1 2 3/");
        assertThat(rows("old_plain")).isIn("1 2 3/4", "1 2 4/3");
        assertThat(a().ask("SELECT message FROM system.warnings"))
                .contains("old_random_all has no deterministic sharding key");
    }

    @Test
    void whatWouldSeparateKeysOrHasNoShardIsRefused() throws Exception {
        create("k", "ReplacingMergeTree ORDER BY n", "n");
        create("keyless", REPLICATED, "");
        create("memory", "Memory", "n");
        a().run("INSERT INTO k VALUES (1, '')");
        b().run("INSERT INTO k VALUES (2, '')");

        assertThat(a().ask("INSERT INTO k_all VALUES (1, '')")).contains("Code: 48", "[01, 02]", "rebalance");
        assertThat(a().ask("CREATE TABLE k_any AS k ENGINE = Distributed(default, default, k, rand())")).contains(
                "Code: 36",
                "not deterministic");
        assertThat(a().ask("INSERT INTO memory_all VALUES (1, '')")).contains("Code: 48", "Memory");
        assertThat(a().ask("INSERT INTO keyless_all VALUES (1, '')")).contains("Code: 55");
        assertThat(a().ask("INSERT INTO keyless_all SETTINGS insert_shard_id = 3 VALUES (1, '')"))
                .contains("Code: 577");
        a().run("INSERT INTO keyless_all SETTINGS insert_distributed_one_random_shard = 1 VALUES (1, ''), (2, '')");
        assertThat(rows("keyless")).isIn("1 2/", "/1 2");
    }

    @Test
    void whatOneShardRefusesIsStoredInNone() throws Exception {
        create("gated", REPLICATED, "n");
        b().run("SYSTEM STOP MERGES gated", "INSERT INTO gated VALUES (1, '')", "INSERT INTO gated VALUES (3, '')");

        assertThat(a().ask("INSERT INTO gated_all SETTINGS parts_to_throw_insert = 2 VALUES (4, ''), (5, '')"))
                .contains("Code: 252", "shard 02");
        assertThat(a().ask("INSERT INTO gated_all SETTINGS insert_quorum = 2 VALUES (4, ''), (5, '')")).contains(
                "Code: 285",
                "shard 02");
        assertThat(rows("gated")).isEqualTo("/1 3");

        b().run("INSERT INTO gated_all SETTINGS insert_quorum = 2, insert_shard_id = 1 VALUES (6, '')");
        assertThat(cluster.node("s1r2").ask("SELECT n FROM gated")).isEqualTo("6");
        assertThat(a().ask("SELECT n FROM gated")).isEqualTo("6");
    }

    @Test
    void aShardThatIsAwayIsNamedOrPassedOver() throws Exception {
        create("by_key", REPLICATED, "n");
        create("anywhere", REPLICATED, "rand()");
        cluster.stop("s2r1");
        try {
            assertThat(a().ask("INSERT INTO by_key_all VALUES (1, ''), (2, '')")).contains("Code: 279", "shard 02");
            a().run("INSERT INTO by_key_all VALUES (4, '')", "INSERT INTO anywhere_all VALUES (1, ''), (2, '')");
        } finally {
            cluster.start("s2r1");
        }
        a().run("INSERT INTO by_key_all VALUES (1, ''), (2, '')");

        assertThat(rows("by_key")).isEqualTo("2 4/1");
        assertThat(rows("anywhere")).isEqualTo("1 2/");
    }

    @Test
    void aDistributedTableMayDeclareANarrowerFloat() throws Exception {
        a().run("CREATE TABLE wide (n UInt8, f Float64) ORDER BY n",
                "CREATE TABLE narrow (n UInt8, f Float32) ENGINE = Distributed(default, default, wide)");
        b().run("INSERT INTO wide VALUES (1, 0.1)");

        assertThat(a().ask("SELECT f FROM narrow")).isEqualTo("0.1");
    }

    @Test
    void aRepeatOfALostPartIsStoredAgainOrFailsIfAnotherShardHasTheBlock() throws Exception {
        create("lost", REPLICATED, "n");
        String spread = "INSERT INTO lost_all SETTINGS async_insert = 0 VALUES (1, 'a'), (2, 'a')";
        String direct = "INSERT INTO lost SETTINGS async_insert = 0 VALUES (3, 'a')";
        b().run("SYSTEM STOP MERGES lost", spread, direct);
        StorageServices storage = b().inside().storage();
        UUID id = UUID.fromString(b().ask("SELECT uuid FROM system.tables WHERE name = 'lost'"));
        TableReplica replica = storage.replicas().find(id).orElseThrow();
        // This is what a repair does before it declares a part lost. The rows stay here, so a second copy shows that they were taken.
        for (PartRecord part : replica.storage().partSet()) {
            new DroppedBlocks(storage.context().znodes(), storage.context().fence(), replica.path(), id.toString())
                    .forgetLostPart(part.fact(), List.of(part.fact()), true);
        }

        create("after_loss", REPLICATED, "n");
        a().run("CREATE MATERIALIZED VIEW to_after_loss TO after_loss AS SELECT * FROM lost");
        assertThat(a().ask(spread)).contains("Code: 117", "was lost since");
        assertThat(rows("after_loss")).as("a refused block reaches no view").isEqualTo("/");
        b().run(direct, direct);
        assertThat(rows("lost")).isEqualTo("2/1 3 3");
    }
}
