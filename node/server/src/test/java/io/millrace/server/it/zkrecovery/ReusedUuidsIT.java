package io.millrace.server.it.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node comes late to a cluster in which a table's UUID was used again, as release 0.4 allowed. */
final class ReusedUuidsIT {
    private static final String NAME = "t UUID '00000000-0000-4000-8000-000000000001' (k UInt8) ";
    private static final String TABLE = "TABLE " + NAME + "ORDER BY k";
    private static final String ROWS = "SELECT arraySort(groupArray(k)) FROM t";

    @TempDir
    private Path dir;
    private FragileZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws IOException {
        zooKeeper = new FragileZooKeeper(dir.resolve("zookeeper"));
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    private TestNode start(String name, String shard) throws Exception {
        TestNode node = TestNode.named(dir.resolve(name), name,
                zooKeeper.keys("/millrace") + "macros: {shard: '" + shard + "'}\n");
        LostZooKeeperIT.awaitReadiness(node, "Ok.");
        return node;
    }

    private void createAgainAsLastRelease(TestNode node) throws Exception {
        zooKeeper.logAgain("/millrace", "default.t");
        node.run("CREATE DATABASE later"); // it is applied after that statement
    }

    @Test
    void aTableNeverGetsTheUuidOfAnEarlierOne() throws Exception {
        String uuid = "SELECT uuid FROM system.tables WHERE name = 't'";
        try (TestNode a = start("a", "01")) {
            a.run("CREATE " + TABLE, "CREATE TABLE IF NOT EXISTS " + NAME + "ORDER BY k");
            String named = a.ask(uuid);
            assertThat(NAME).contains(named);
            a.run("CREATE OR REPLACE " + TABLE);
            assertThat(a.ask(uuid)).isNotEqualTo(named);
            a.run("DROP TABLE t SYNC");
        }
        try (TestNode b = start("b", "01")) {
            assertThat(b.send("", "CREATE " + TABLE).headers().allValues("X-Millrace-Notice")).singleElement()
                    .asString()
                    .contains("gets another UUID");
            assertThat(NAME).doesNotContain(b.ask(uuid));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE " + TABLE, "CREATE OR REPLACE " + TABLE,
        "CREATE TABLE " + NAME + "ENGINE = KeeperMap('/t') PRIMARY KEY k",
        "CREATE MATERIALIZED VIEW " + NAME + "ENGINE = MergeTree ORDER BY k AS SELECT k FROM source"})
    void aNewNodeThatReplaysTheDropLeavesTheRowsOfTheLaterTable(String create) throws Exception {
        try (TestNode a = start("a", "01")) {
            a.run("CREATE TABLE source (k UInt8) ENGINE = Null", create, "INSERT INTO t VALUES (1)");
            if (!create.contains("REPLACE")) {
                a.run("DROP TABLE t SYNC");
            }
            createAgainAsLastRelease(a);
            a.run("INSERT INTO t VALUES (2)");
            try (TestNode b = start("b", "01")) {
                assertThat(b.ask(ROWS)).isEqualTo("[2]");
                b.run("INSERT INTO t VALUES (3)");
                a.await(ROWS, "[2,3]");
            }
        }
    }

    @Test
    void aShardThatWasAwayDropsItsOwnRowsAndKeepsTheLaterPlacement() throws Exception {
        String placements = "SELECT count() FROM system.zookeeper WHERE path = '/cluster/placements'";
        try (TestNode a = start("a", "01")) {
            try (TestNode b = start("b", "02")) {
                b.run("CREATE " + TABLE, "INSERT INTO t VALUES (1)");
            }
            a.run("DROP TABLE t SYNC");
            createAgainAsLastRelease(a);
            a.run("CREATE TABLE whole AS t ENGINE = Distributed(default, default, t, k)");
            // It makes the placement, which gives all keys to the shard that still has rows.
            assertThat(a.ask("INSERT INTO whole VALUES (2)")).contains("shard 02 cannot take rows");
            assertThat(a.ask(placements)).isEqualTo("1");
            try (TestNode b = start("b", "02")) {
                assertThat(b.ask("SELECT groupArray(k) FROM whole")).isEqualTo("[]");
                assertThat(b.ask(placements)).isEqualTo("1");
            }
        }
    }
}
