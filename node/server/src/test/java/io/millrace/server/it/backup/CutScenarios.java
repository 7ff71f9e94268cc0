package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.storage.cut.CutFailpoints;

/** What {@link BackupIT} shows of the instant of a backup. */
record CutScenarios(ShardedCluster cluster) {
    private static final String PAUSE = CutFailpoints.AFTER_LEDGERS;

    /** Rows of a column that the backup's definitions lack would be lost. */
    void beginsAgainWhenADefinitionChanges() throws Exception {
        TestNode node = cluster.node("s1r1");
        node.run("CREATE DATABASE instant", "CREATE TABLE instant.t (k UInt8) ORDER BY k",
                "CREATE TABLE instant.all (k UInt8, v String) ENGINE = Distributed(default, instant, t, k)",
                "CREATE TABLE instant.shared (k UInt8) ENGINE = ReplicatedMergeTree('/instant/shared', '{replica}') ORDER BY k",
                "INSERT INTO instant.shared VALUES (7)");
        assertThat(cluster.admin("s1r1", "failpoint", "arm", PAUSE + "=pause:60000").status()).isZero();
        assertThat(node.ask("BACKUP DATABASE instant TO File('instant') SETTINGS id = 'instant' ASYNC"))
                .endsWith("CREATING_BACKUP");
        cluster.awaitPaused("s1r1", PAUSE);

        node.run("ALTER TABLE instant.t ADD COLUMN v String", "INSERT INTO instant.all VALUES (1, 'a'), (2, 'b')");
        assertThat(cluster.admin("s1r1", "failpoint", "disarm", PAUSE).status()).isZero();

        node.await("SELECT status FROM system.backups WHERE id = 'instant'", "BACKUP_CREATED");
        assertThat(node.ask("RESTORE DATABASE instant AS instant2 FROM File('instant')")).endsWith("RESTORED");
        assertThat(node.ask("SELECT k, v FROM instant2.all ORDER BY k")).isEqualTo("1\ta\n2\tb");
        assertThat(cluster.node("s2r1").ask("SELECT k FROM instant2.shared")).isEqualTo("7");
        assertThat(cluster.znodes().children("/cluster/cuts")).isEmpty();
    }
}
