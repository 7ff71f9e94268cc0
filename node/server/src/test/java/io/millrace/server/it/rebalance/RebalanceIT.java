package io.millrace.server.it.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster grows from one shard to two and shrinks to the other one, by the commands that a user types. */
final class RebalanceIT {
    private static final String USERS = "SELECT count(), sum(v) FROM users_all FINAL";
    private static final String EVENTS = "SELECT count(), sum(id) FROM events_all";

    @TempDir
    Path directory;

    private ShardedCluster cluster;
    private TestNode first;
    private TestNode second;

    @Test
    void growsAndShrinks() throws Exception {
        try (ShardedCluster started = ShardedCluster.of(directory,
                "user_files_path: " + Files.createDirectory(directory.resolve("files")) + "\n", 1)) {
            cluster = started;
            first = cluster.node("s1r1");
            first.run("CREATE TABLE users (id UInt64, v UInt32) ENGINE = ReplacingMergeTree(v) ORDER BY id",
                    "INSERT INTO users SELECT number, 1 FROM numbers(4096)",
                    "CREATE TABLE events (id UInt64) ENGINE = MergeTree PARTITION BY id % 10 ORDER BY id",
                    "CREATE TABLE events_all AS events ENGINE = Distributed(default, default, events, rand())",
                    "INSERT INTO events SELECT number FROM numbers(1000)");
            second = cluster.add("s2r1", "02");
            aRefusedTableStaysWhileTheOthersMove();
            theRemedyLetsItMove();
            straysAreMended();
            aNewKeyMovesTheRows();
            aRepeatIsStoredOnceAfterItsSlotHasMoved();
            aRemovalCanBeStoppedAndUndone();
            statementsDoTheSame();
            mergesMakeStrays();
            aStoppedShardKeepsItsRowsForALake();
            aShardIsRemovedOnceNothingIsLeft();
        }
    }

    @Test
    void anInsertIsStillARepeatAfterItsShardWasRemoved() throws Exception {
        try (ShardedCluster started = ShardedCluster.of(directory, "", 1, 1)) {
            TestNode staying = started.node("s1r1");
            String insert = "INSERT INTO t_all SETTINGS insert_deduplication_token = 'once' VALUES (1)";
            staying.run("CREATE TABLE t (n UInt64) ENGINE = ReplicatedMergeTree ORDER BY n",
                    "CREATE TABLE t_all AS t ENGINE = Distributed(default, default, t, n)", insert);
            assertThat(staying.ask("SELECT count() FROM t")).isEqualTo("0");
            staying.run("SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
            staying.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");

            staying.run(insert);
            assertThat(staying.ask("SELECT count() FROM t_all")).isEqualTo("1");
        }
    }

    @Test
    void aLeavingShardThatReturnsRefusesAMissedStatementAtOnce() throws Exception {
        try (ShardedCluster started = ShardedCluster.of(directory, "", 1, 1)) {
            TestNode staying = started.node("s1r1");
            staying.run("CREATE TABLE t (n UInt64) ORDER BY n", "CREATE TABLE other AS t");
            staying.inside().storage().topologies().setState("02", ShardState.LEAVING); // as a stopped rebalance leaves it
            started.stop("s2r1");
            assertThat(staying.ask("ALTER TABLE t ON CLUSTER default REPLACE PARTITION tuple() FROM other"
                    + " SETTINGS allow_replace_partition_from_empty_source = 1")).contains("Shard 02 is stopped");

            started.start("s2r1");
            staying.await("SELECT shard FROM system.distributed_ddl_queue WHERE exception_code = 242", "02");
        }
    }

    /** The roll-up comes first in the plan, and gets rows until the slots of its source have moved. */
    @Test
    void aShardIsRemovedWhileAViewFillsATableThere() throws Exception {
        try (ShardedCluster started = ShardedCluster.of(directory,
                "test: {failpoints: true, arm: ['move.6.after=pause:500@every']}\n", 1, 1)) {
            TestNode staying = started.node("s1r1");
            staying.run("CREATE TABLE source (n UInt64) ENGINE = MergeTree ORDER BY n",
                    "CREATE TABLE source_all AS source ENGINE = Distributed(default, default, source, n)",
                    "CREATE MATERIALIZED VIEW sums ENGINE = SummingMergeTree ORDER BY k AS SELECT n % 3 AS k, count() AS c FROM source GROUP BY k",
                    "INSERT INTO source_all SELECT number FROM numbers(10)",
                    "SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");
            Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(2));
            int rowCount = 10;
            for (; staying.ask("SELECT state FROM system.rebalance").equals("RUNNING")
                    && !deadline.isPassed(); rowCount += 10) {
                staying.run("INSERT INTO source_all SELECT number FROM numbers(" + rowCount + ", 10)");
            }

            assertThat(staying.ask("SELECT state, length(removed_shards) FROM system.rebalance")).isEqualTo("DONE\t1");
            staying.await("SELECT sum(c), (SELECT count() FROM source) FROM sums", rowCount + "\t" + rowCount);
        }
    }

    @Test
    void aRunnerThatLacksATableRemovesNoShard() throws Exception {
        try (ShardedCluster started = ShardedCluster.of(directory, "test: {failpoints: true}\n", 1, 1)) {
            TestNode runner = started.node("s1r1");
            TestNode leaving = started.node("s2r1");
            leaving.inside().storage().context().ephemerals().resign(true);
            started.admin("s1r1", "failpoint", "arm", DdlFailpoints.BEFORE_STORE + "=pause:120000").expect(0);
            assertThat(leaving.ask("distributed_ddl_task_timeout=1", "CREATE TABLE t (n UInt8) ORDER BY n"))
                    .startsWith("Code: 159.");
            leaving.await("SELECT count() FROM t", "0");
            leaving.run("INSERT INTO t VALUES (7)", "SYSTEM START SHARD REBALANCE REMOVE SHARD '02'");

            runner.await("SELECT state = 'DONE' OR waiting_for LIKE '%DDL log%' FROM system.rebalance", "1");
            String removedEarly = runner.ask("SELECT length(removed_shards) FROM system.rebalance");
            started.admin("s1r1", "failpoint", "disarm", DdlFailpoints.BEFORE_STORE).expect(0);
            assertThat(removedEarly).isEqualTo("0");
            runner.await("SELECT state, length(removed_shards) FROM system.rebalance", "DONE\t1");
            runner.await("SELECT n FROM t", "7");
        }
    }

    private String admin(int exitCode, String line) {
        AdminRun run = cluster.admin("s2r1", line.split(" "));
        assertThat(run.status()).as(run.text()).isEqualTo(exitCode);
        return run.text();
    }

    private Placement placementOfUsers() throws Exception {
        UUID uuid = UUID
                .fromString(first.ask("SELECT uuid FROM system.tables WHERE database = 'default' AND name = 'users'"));
        return new Placements(cluster.znodes(), Ticker.SYSTEM).read(uuid).orElseThrow().value();
    }

    private void aRefusedTableStaysWhileTheOthersMove() throws Exception {
        assertThat(admin(1, "rebalance")).containsPattern("default.events +whole parts +01 +02")
                .contains("default.users cannot move");
        assertThat(first.ask("SYSTEM START SHARD REBALANCE SETTINGS dry_run = 1")).contains(
                "parts\tdefault.events\t01\t02",
                "refused\tdefault.users", "remedy\tdefault.users\t\t\t\tCREATE TABLE", "shard\t\t\t02");
        assertThat(first.ask("SYSTEM START SHARD REBALANCE SETTINGS dryrun = 1")).contains("Code: 115", "dryrun");
        assertThat(first.ask("SELECT count() FROM system.rebalance")).isEqualTo("0");
        assertThat(second.ask("SELECT count() FROM events")).isEqualTo("0");
        assertThat(admin(1, "rebalance start")).contains("Incomplete", "default.users cannot move");
        second.await("SELECT count() BETWEEN 400 AND 600 FROM events", "1");
        assertThat(first.ask(EVENTS)).isEqualTo("1000\t499500");
        assertThat(first.ask("SELECT state, moves > 0, refusals[1].table FROM system.rebalance"))
                .isEqualTo("INCOMPLETE\t1\tdefault.users");
    }

    private void theRemedyLetsItMove() throws Exception {
        first.run(admin(1, "rebalance status").lines()
                .filter(line -> line.startsWith("  CREATE TABLE"))
                .findFirst()
                .orElseThrow());
        assertThat(admin(0, "rebalance start")).contains("Done");
        second.await("SELECT count() BETWEEN 1900 AND 2200 FROM users", "1");
        second.run("INSERT INTO users_all SELECT number, 2 FROM numbers(4096)");
        assertThat(first.ask(USERS)).isEqualTo("4096\t8192");
        assertThat(admin(0, "rebalance")).contains("The shards are in balance");
    }

    private void straysAreMended() throws Exception {
        second.run("INSERT INTO users SELECT number, 3 FROM numbers(100)");
        assertThat(placementOfUsers().isEnforced()).isFalse();
        assertThat(admin(0, "rebalance --table users")).containsPattern("misplaced rows +02 +01");
        admin(0, "rebalance start --table users");
        assertThat(placementOfUsers().isEnforced()).isTrue();
        assertThat(first.ask(USERS)).isEqualTo("4096\t8292");

        first.run(
                "CREATE TABLE marked (id UInt64, v UInt8, gone UInt8) ENGINE = ReplacingMergeTree(v, gone) ORDER BY id SETTINGS force_select_final = 1",
                "CREATE TABLE marked_all AS marked ENGINE = Distributed(default, default, marked, id)",
                "INSERT INTO marked_all SELECT number, 1, 0 FROM numbers(100)");
        second.run("INSERT INTO marked SELECT number, 2, 1 FROM numbers(100)");
        admin(0, "rebalance start --table marked");
        assertThat(first.ask("SELECT count() FROM marked_all")).as("the delete markers have moved").isEqualTo("0");
        first.run("DROP TABLE marked_all SYNC", "DROP TABLE marked SYNC");
    }

    private void aNewKeyMovesTheRows() throws Exception {
        first.run(
                "CREATE OR REPLACE TABLE users_all AS users ENGINE = Distributed(default, default, users, intDiv(id, 2))");
        admin(0, "rebalance start --table users");
        assertThat(placementOfUsers().key()).isEqualTo("intDiv(id, 2)");
        assertThat(placementOfUsers().isEnforced()).isTrue();
        assertThat(first.ask(USERS)).isEqualTo("4096\t8292");
    }

    private void aRepeatIsStoredOnceAfterItsSlotHasMoved() throws Exception {
        String insert = "INSERT INTO once_all SETTINGS insert_deduplication_token = 't' SELECT number FROM numbers(100)";
        first.run("CREATE TABLE once (n UInt64) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE once_all AS once ENGINE = Distributed(default, default, once, n)",
                "INSERT INTO once VALUES (100)", insert);
        admin(0, "rebalance start --table once");
        assertThat(second.ask("SELECT count() BETWEEN 40 AND 60 FROM once")).isEqualTo("1");
        second.run(insert);
        assertThat(first.ask("SELECT count() FROM once_all")).isEqualTo("101");
        first.run("DROP TABLE once_all", "DROP TABLE once SYNC");
    }

    /** Two values of the first shard add up to one whose slot is in the second. */
    private void mergesMakeStrays() throws Exception {
        first.run("CREATE TABLE sums (k UInt8, n UInt64) ENGINE = SummingMergeTree ORDER BY k",
                "CREATE TABLE sums_all AS sums ENGINE = Distributed(default, default, sums, intDiv(n, 4))",
                "INSERT INTO sums_all VALUES (1, 2), (1, 3)");
        assertThat(first.ask("SELECT n FROM sums")).isEqualTo("5");
        assertThat(first.ask("SELECT count() FROM sums_all WHERE n = 5 SETTINGS optimize_skip_unused_shards = 1"))
                .isEqualTo("1");
    }

    private void aRemovalCanBeStoppedAndUndone() throws Exception {
        assertThat(admin(1, "rebalance start --remove 01 --remove 02")).contains("At least one shard must stay");
        assertThat(admin(0, "rebalance start --remove 01 --rate 1 --detach")).contains("Running",
                "Shard 01 is leaving");
        assertThat(admin(1, "rebalance start --keep 01")).contains("Another rebalance is running");
        assertThat(admin(0, "rebalance stop")).contains("Stopped", "Shard 01 is leaving");
        assertThat(admin(0, "rebalance start --keep 01 --json")).contains("REBALANCE_STATE_DONE",
                "\"leavingShards\" : [ ]");
    }

    private void statementsDoTheSame() throws Exception {
        String status = "SELECT state, max_bytes_per_second, length(leaving_shards) FROM system.rebalance";
        assertThat(first.ask("SYSTEM START SHARD REBALANCE TABLE users_all"))
                .contains("default.users_all has the engine");
        first.run("SYSTEM START SHARD REBALANCE REMOVE SHARD '01' SETTINGS max_bytes_per_second = 1");
        second.await(status, "RUNNING\t1\t1");
        second.run("SYSTEM STOP SHARD REBALANCE");
        first.await(status, "STOPPED\t1\t1");
        second.run("SYSTEM START SHARD REBALANCE KEEP SHARD '01' SETTINGS max_bytes_per_second = 0");
        first.await(status, "DONE\t0\t0");
    }

    /** They wait in the outbox of shard 01 until that leaves. */
    private void aStoppedShardKeepsItsRowsForALake() throws Exception {
        first.run("CREATE TABLE lake (n UInt8) ENGINE = IcebergLocal('lake')"
                + " SETTINGS iceberg_shared_directory = 1, iceberg_commit_interval_ms = 86400000",
                "CREATE TABLE feed (n UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW fed TO lake AS SELECT n FROM feed",
                "INSERT INTO feed VALUES (1)", "DROP VIEW fed");
        second.run("INSERT INTO lake VALUES (2)");
        cluster.stop("s1r1");
        assertThat(second.ask("DROP TABLE lake")).contains("Code: 305", "No node of shard 01 runs");
        first = cluster.start("s1r1");
    }

    private void aShardIsRemovedOnceNothingIsLeft() throws Exception {
        first.run("CREATE TABLE notes (n UInt8) ENGINE = Log", "INSERT INTO notes VALUES (1)");
        admin(0, "rebalance start --remove 01 --rate 1 --detach");
        first = cluster.restart("s1r1");
        assertThat(admin(1, "rebalance start --rate 0")).contains("default.notes cannot move", "Shard 01 is leaving");
        first.run("TRUNCATE TABLE notes");
        assertThat(admin(0, "rebalance start")).contains("Shard 01 is empty and removed", "SYSTEM DROP REPLICA 's1r1'");
        assertThat(second.ask("SELECT count(), sum(v) FROM users FINAL")).isEqualTo("4096\t8292");
        assertThat(second.ask("SELECT n FROM sums")).isEqualTo("5");
        assertThat(second.ask("SELECT removed_shards FROM system.rebalance")).isEqualTo("[('01',['s1r1'])]");
        assertThat(second.ask("SELECT count(), sum(id) FROM events")).isEqualTo("1000\t499500");
        assertThat(second.ask("SELECT count(), sum(n) FROM file('lake/data/**/*.parquet')")).isEqualTo("2\t3");
        first.run("CREATE MATERIALIZED VIEW fed TO lake AS SELECT n FROM feed");
        first.await("SELECT count() FROM system.clusters", "1");
        assertThat(first.ask("INSERT INTO feed VALUES (3)")).as("rows that would go with the node")
                .contains("Code: 242");
    }
}
