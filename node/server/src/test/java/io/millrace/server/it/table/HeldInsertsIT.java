package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.replica.ReplicaFailpoints;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failpoint holds an INSERT up, while statements change its table. */
final class HeldInsertsIT {
    private static final String NODE = "s1r1";

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 1);
        node = cluster.node(NODE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Returns the answer to an INSERT that waits for the statements when it reaches the failpoint for the given time. */
    private static String heldUp(String insert, String failpoint, int time, String... statements) throws Exception {
        cluster.admin(NODE, "failpoint", "arm", failpoint + "=pause:120000@" + time).expect(0);
        var answer = node.client()
                .sendAsync(node.request("").POST(BodyPublishers.ofString(insert)).build(), BodyHandlers.ofString());
        cluster.awaitPaused(NODE, failpoint);
        node.run(statements);
        cluster.admin(NODE, "failpoint", "disarm", failpoint).expect(0);
        return answer.get().body();
    }

    @Test
    void itDoesNotFollowARenamedTablePastAViewOnTheOldName() throws Exception {
        node.run("CREATE TABLE visits (n UInt8) ORDER BY n");

        assertThat(heldUp("INSERT INTO visits VALUES (7)", ReplicaFailpoints.BEFORE_PREPARE, 1,
                "CREATE MATERIALIZED VIEW seen ORDER BY n AS SELECT n FROM visits", "RENAME TABLE visits TO former",
                "CREATE TABLE visits AS former")).isEmpty();

        assertThat(node
                .ask("SELECT (SELECT count() FROM visits), (SELECT count() FROM seen), (SELECT count() FROM former)"))
                .isEqualTo("1\t1\t0");
    }

    @Test
    void aRepeatThatFailsAfterItsFirstCommitDoesNotSayThatNothingWasInserted() throws Exception {
        String insert = "INSERT INTO parcels VALUES (1), (2)";
        node.run("CREATE TABLE parcels (id UInt8) ENGINE = ReplicatedMergeTree PARTITION BY id % 2 ORDER BY id",
                "CREATE TABLE copies (id UInt8) ENGINE = MergeTree ORDER BY id",
                "CREATE MATERIALIZED VIEW copying TO copies AS SELECT id FROM parcels", insert,
                "ALTER TABLE parcels DROP PARTITION 1");

        assertThat(heldUp(insert, ReplicaFailpoints.AFTER_VISIBLE, 1, "DROP TABLE parcels")).contains("Code: 319",
                "only some of the rows");

        assertThat(node.ask("SELECT count() FROM copies")).isEqualTo("4");
    }

    @Test
    void aTruncateDoesNotForgetABlockWhoseDroppedRowsAreBeingStoredAgain() throws Exception {
        String insert = "INSERT INTO crates VALUES (1), (2)";
        node.run("CREATE TABLE crates (id UInt8) ENGINE = ReplicatedMergeTree PARTITION BY id % 2 ORDER BY id", insert,
                "ALTER TABLE crates DROP PARTITION 1");

        assertThat(heldUp(insert, ReplicaFailpoints.BEFORE_PREPARE, 2, "TRUNCATE crates")).isEmpty();
        node.run(insert);

        assertThat(node.ask("SELECT arraySort(groupArray(id)) FROM crates")).isEqualTo("[1,2]");
        node.run("TRUNCATE crates", insert, insert);
        assertThat(node.ask("SELECT arraySort(groupArray(id)) FROM crates")).isEqualTo("[1,2]");
    }

    @Test
    void norDoesItForgetSuchABlockFromBeforeANewPartitionKey() throws Exception {
        String insert = "INSERT INTO tins VALUES (1), (2)";
        node.run("CREATE TABLE tins (id UInt8) ENGINE = ReplicatedMergeTree ORDER BY id", insert,
                "REBUILD TABLE tins PARTITION BY id % 2", "REBUILD TABLE tins COMMIT",
                "ALTER TABLE tins DROP PARTITION 1");

        assertThat(heldUp(insert, ReplicaFailpoints.BEFORE_PREPARE, 2, "TRUNCATE tins")).isEmpty();
        node.run(insert);

        assertThat(node.ask("SELECT arraySort(groupArray(id)) FROM tins")).isEqualTo("[1,2]");
    }

    @Test
    void aRepeatStoresNoDroppedRowsOfABlockThatATruncateHasJustForgotten() throws Exception {
        String insert = "INSERT INTO boxes VALUES (1), (2)";
        node.run("CREATE TABLE boxes (id UInt8) ENGINE = ReplicatedMergeTree PARTITION BY id % 2 ORDER BY id", insert,
                "CREATE MATERIALIZED VIEW of_boxes ENGINE = ReplicatedMergeTree ORDER BY id AS SELECT id FROM boxes",
                "ALTER TABLE boxes DROP PARTITION 1");

        assertThat(heldUp(insert, ReplicaFailpoints.AFTER_VISIBLE, 1, "TRUNCATE boxes")).contains("Code: 319",
                "Insert it again");
        node.run(insert);

        assertThat(node.ask("SELECT arraySort(groupArray(id)) FROM boxes")).isEqualTo("[1,2]");
    }

    @Test
    void anInsertWhoseOutboxClosesAfterTheCommitDoesNotSayThatNothingWasInserted() throws Exception {

        node.run("CREATE TABLE lake (id Int32) ENGINE = IcebergLocal('lake')", "INSERT INTO lake VALUES (1)");

        assertThat(heldUp("INSERT INTO lake VALUES (2)", ReplicaFailpoints.AFTER_VISIBLE, 1, "DETACH TABLE lake"))
                .contains("Code: 319", "Do not insert them again");
    }
}
