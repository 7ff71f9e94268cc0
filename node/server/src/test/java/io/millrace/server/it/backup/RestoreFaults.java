package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.restore.RestoreFailpoints;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.util.List;
import java.util.stream.Stream;

/** The tests of {@link RestoreIT} in which something comes between the plan and the publishing. */
record RestoreFaults(ShardedCluster cluster) {
    private TestNode one() {
        return cluster.node("s1r1");
    }

    private void backUp(String database) throws Exception {
        one().run("CREATE DATABASE " + database,
                "CREATE TABLE " + database + ".t (k UInt8) ENGINE = ReplicatedMergeTree('/" + database
                        + "/{table}/{shard}', '{replica}') ORDER BY k",
                "INSERT INTO " + database + ".t VALUES (1), (2)");
        assertThat(one().ask("BACKUP DATABASE " + database + " TO File('" + database + "')"))
                .endsWith("BACKUP_CREATED");
    }

    private void failpoint(String... arguments) {
        assertThat(cluster
                .admin("s1r1", Stream.concat(Stream.of("failpoint"), Stream.of(arguments)).toArray(String[]::new))
                .status()).isZero();
    }

    void failAtEachStep() throws Exception {
        backUp("failing");
        for (String step : List.of(RestoreFailpoints.AFTER_STAGING, RestoreFailpoints.AFTER_LOADING,
                RestoreFailpoints.BEFORE_PUBLISHING)) {
            failpoint("arm", step + "=error");
            assertThat(one().ask("RESTORE TABLE failing.t AS failing.u FROM File('failing')")).contains(step);
            assertNothingOf("failing", "u");
        }
        failpoint("arm", RestoreFailpoints.AFTER_PUBLISHING + "=error");
        assertThat(one().ask("RESTORE TABLE failing.t AS failing.u FROM File('failing')"))
                .contains("Everything is restored");
        assertThat(one().ask("SELECT status FROM system.backups WHERE error LIKE '%Everything is restored%'"))
                .isEqualTo("RESTORED");
        cluster.node("s1r2").await("SELECT count() FROM failing.u", "2");
    }

    private void assertNothingOf(String database, String table) throws Exception {
        one().await("SELECT count() FROM system.zookeeper WHERE path = '/" + database + "/" + table + "'", "0");
        assertThat(one().ask("EXISTS " + database + "." + table)).isEqualTo("0");
    }

    /** Returns while the RESTORE stands still, after its last check. */
    private void begin(String table) throws Exception {
        failpoint("arm", RestoreFailpoints.BEFORE_PUBLISHING + "=pause:90000");
        assertThat(one()
                .ask("RESTORE TABLE met.t AS met." + table + " FROM File('met') SETTINGS id = '" + table + "' ASYNC"))
                .endsWith("RESTORING");
        cluster.awaitPaused("s1r1", RestoreFailpoints.BEFORE_PUBLISHING);
    }

    private String end(String table) throws Exception {
        failpoint("disarm", RestoreFailpoints.BEFORE_PUBLISHING);
        one().await("SELECT status != 'RESTORING' FROM system.backups WHERE id = '" + table + "'", "1");
        return one().ask("SELECT status, error FROM system.backups WHERE id = '" + table + "'");
    }

    void interfere() throws Exception {
        backUp("met");
        begin("taken");
        assertThat(one().ask("SELECT count() FROM system.tables WHERE database = 'met'")).isEqualTo("1");
        one().run("CREATE TABLE met.taken (other String) ENGINE = Memory");
        assertThat(end("taken")).startsWith("RESTORE_FAILED").contains("the cluster changed");
        one().run("DROP TABLE met.taken");
        assertNothingOf("met", "taken");

        one().run("CREATE TABLE met.filled AS met.t");
        begin("filled");
        cluster.node("s2r1").run("INSERT INTO met.filled VALUES (7)");
        assertThat(end("filled")).isEqualTo("RESTORED");
        assertThat(one().ask("SELECT notices FROM system.backups WHERE id = 'filled'"))
                .contains("Rows were inserted into met.filled while it was replaced");
        one().run("RENAME TABLE met.filled TO met.restored", "UNDROP TABLE met.filled");
        cluster.node("s2r1").await("SELECT k FROM met.filled", "7");

        begin("killed");
        assertThat(one().ask("KILL QUERY WHERE query LIKE 'RESTORE%met.killed%' ASYNC")).isNotEmpty();
        assertThat(end("killed")).startsWith("RESTORE_CANCELLED");
        assertNothingOf("met", "killed");

        cluster.stop("s1r2");
        begin("late");
        one().run("CREATE TABLE met.unrelated (x UInt8) ENGINE = Memory");
        TestNode returned = cluster.start("s1r2");
        assertThat(end("late")).isEqualTo("RESTORED");
        assertThat(returned.ask("SELECT count() FROM met.late")).isEqualTo("2");
    }
}
