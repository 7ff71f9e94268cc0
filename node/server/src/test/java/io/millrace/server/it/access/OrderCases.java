package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.backup.write.BackupFailpoints;
import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.coordination.oncluster.OnClusterFailpoints;
import io.millrace.server.main.AdminRun;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Statements and jobs that something overtakes while they are under way. */
record OrderCases(RightsRig rig) {
    private static final String ROWS = "SELECT arraySort(groupArray(n)) FROM race.t";

    @FunctionalInterface
    private interface Meanwhile {
        void run() throws Exception;
    }

    void anOrderIsGivenWithTheRightsOfItsStatementOrNotAtAll() throws Exception {
        rig.admin("CREATE DATABASE race", "CREATE TABLE race.t (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE race.other AS race.t", "INSERT INTO race.t VALUES (1), (2), (7)");
        rig.cluster().node("s2r1").run("INSERT INTO race.t VALUES (1), (2), (8)");
        String user = rig.newUser("SELECT, ALTER DELETE, TRUNCATE ON race.t", "CLUSTER ON *.*");
        rig.admin("CREATE ROW POLICY small ON race.t USING n < 5 TO " + user);
        String delete = "DELETE FROM race.t ON CLUSTER default WHERE ";

        assertThat(overtaken(user, delete + "n != 2", "CREATE TABLE race.unrelated AS race.t")).doesNotContain("Code:");
        assertThat(rows()).isEqualTo("[2,7][2,8]");

        String answer = overtaken(user, delete + "1", "DROP ROW POLICY small ON race.t");
        assertThat(rows()).isEqualTo("[2,7][2,8]");
        assertThat(answer).contains("Code: 236", "No rows were changed", "rights");
        assertThat(overtaken(user, "TRUNCATE TABLE race.t ON CLUSTER default", "EXCHANGE TABLES race.t AND race.other"))
                .contains("Code: 236", "No rows were changed", "race.t");
        rig.admin("EXCHANGE TABLES race.t AND race.other");
        assertThat(overtaken(user, delete + "1", "DROP USER " + user)).contains("Code: 192").doesNotContain("Shard");
        assertThat(rows()).isEqualTo("[2,7][2,8]");
    }

    void aTableThatTookTheNameIsNotReplaced() throws Exception {
        rig.admin("CREATE DATABASE swapped", "CREATE VIEW swapped.t AS SELECT 1 AS n");
        RightsRig.Caller user = rig.as(rig.newUser("CREATE TABLE, INSERT, DROP VIEW ON swapped.t"));
        Meanwhile swap = () -> rig.cluster()
                .node("s2r1")
                .run("CREATE OR REPLACE TABLE swapped.t (n UInt8) ENGINE = MergeTree ORDER BY n");

        String answer = heldAt(DdlFailpoints.AFTER_APPEND,
                () -> user.http("CREATE OR REPLACE TABLE swapped.t ENGINE = Memory AS SELECT 2 AS n"), swap);

        denied(answer, "DROP TABLE ON swapped.t");

        rig.admin("CREATE OR REPLACE VIEW swapped.t AS SELECT 1 AS n");
        denied(heldAt(DdlFailpoints.BEFORE_APPEND, () -> user.http("DROP TABLE swapped.t"), swap),
                "DROP TABLE ON swapped.t");
        assertThat(rig.as("default").http("SELECT name, engine FROM system.tables WHERE database = 'swapped'"))
                .isEqualTo("t\tMergeTree");
    }

    void onlyTheCreatorFills() throws Exception {
        rig.admin("CREATE DATABASE twice");
        String create = "CREATE TABLE IF NOT EXISTS twice.t ENGINE = MergeTree ORDER BY n AS SELECT 1 AS n";

        assertThat(heldAt(DdlFailpoints.BEFORE_APPEND, () -> rig.as("default").http(create),
                () -> rig.cluster().node("s2r1").run(create))).isEmpty();

        assertThat(rig.as("default").http("SELECT count() FROM cluster(default, twice.t)")).isEqualTo("1");
    }

    void aJobIsCancelledWithTheGrantsOfKillQuery() throws Exception {
        rig.admin("CREATE DATABASE jobs", "CREATE TABLE jobs.t (n UInt8) ENGINE = MergeTree ORDER BY n");
        String user = rig.newUser("BACKUP, SELECT ON jobs.t", "WRITE ON FILE");
        RightsRig.Caller watcher = rig.as(rig.newUser("SELECT ON system.backups", "CLUSTER ON *.*"));
        RightsRig.Caller stranger = rig.as(rig.newUser());
        // The command waits for the end of the job.
        FutureTask<AdminRun> cancel = new FutureTask<>(() -> rig.as(user).rpc("backup", "cancel", "held"));
        String answer = heldAt(BackupFailpoints.AFTER_LOCK,
                () -> rig.as(user).http("BACKUP TABLE jobs.t TO File('cancelled') SETTINGS id = 'held'"), () -> {
                    assertThat(stranger.rpc("backup", "status").text()).doesNotContain("held");
                    assertThat(stranger.rpc("backup", "cancel", "held").text()).contains("no job with the id");
                    denied(watcher.rpc("backup", "cancel", "held").text(), "KILL QUERY ON *.*");
                    Thread.ofVirtual().start(cancel);
                    watcher.node()
                            .await("SELECT toUInt8(interface) FROM system.query_log WHERE type != 'QueryStart'"
                                    + " AND query LIKE 'KILL%' AND user = '" + user + "'", "3");
                });
        assertThat(answer).contains("Code: 394");
        assertThat(cancel.get().text()).contains("BACKUP_CANCELLED");
    }

    private String rows() throws Exception {
        return rig.as("default").http(ROWS) + rig.as("default", "s2r1").http(ROWS);
    }

    /** The other statement runs after this one is checked, and before its order is logged. */
    private String overtaken(String user, String statement, String other) throws Exception {
        return heldAt(OnClusterFailpoints.BEFORE_LOG, () -> rig.as(user).http(statement), () -> rig.admin(other));
    }

    private String heldAt(String failpoint, Callable<String> held, Meanwhile meanwhile) throws Exception {
        RightsRig.Caller admin = rig.as("default");
        admin.rpc("failpoint", "arm", failpoint + "=pause:120000").expect(0);
        FutureTask<String> answer = new FutureTask<>(held);
        Thread.ofVirtual().start(answer);
        try {
            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
                while (!answer.isDone() && !admin.rpc("failpoint", "list")
                        .text()
                        .matches("(?s).*" + failpoint + " +\\d+ +\\d+ +1 .*")) {
                    Thread.sleep(10);
                }
            });
            meanwhile.run();
        } finally {
            admin.rpc("failpoint", "disarm", failpoint).expect(0);
        }
        return answer.get();
    }
}
