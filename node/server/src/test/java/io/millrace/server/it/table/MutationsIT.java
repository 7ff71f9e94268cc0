package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.log.PartId;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutations on two whole nodes. */
final class MutationsIT {

    private static final String ROWS = "SELECT arraySort(groupArray((k, x))) FROM t";
    private static final String SECRET = "q7Zk2Xw9Lp4Vb8Nc";

    @TempDir
    private Path dir;

    private TestNode start(String name, EmbeddedZooKeeper zooKeeper) throws IOException {
        return TestNode.member(dir.resolve(name), name, zooKeeper, "");
    }

    @Test
    void deletedValuesLeaveEveryDisk() throws Exception {
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0);
                TestNode first = start("n1", zooKeeper)) {
            try (TestNode second = start("n2", zooKeeper)) {
                first.run(
                        "CREATE TABLE t (k UInt8, x UInt8, s LowCardinality(String), n Nullable(String),"
                                + " PROJECTION sorted (SELECT * ORDER BY s), PROJECTION grouped (SELECT s, sum(x), max(n) GROUP BY s))"
                                + " ENGINE = MergeTree ORDER BY k SETTINGS lightweight_mutation_projection_mode = 'rebuild'",
                        "INSERT INTO t VALUES (1, 0, '%1$s', ''), (2, 0, '', '%1$s'), (3, 0, '', '')"
                                .formatted(SECRET));
                second.run("SYSTEM SYNC REPLICA t");
            }
            Files.writeString(dir.resolve("n1/store/quarantine/" + new PartId(1, 2) + ".sst"), SECRET);
            first.run("ALTER TABLE t UPDATE x = x + 1, n = if(k = 2, NULL, n) WHERE 1 SETTINGS mutations_sync = 3");
            assertThat(first.ask("param_keys=%5B1%5D", "DELETE FROM t WHERE k IN {keys:Array(UInt8)}"))
                    .startsWith("Code: 341.")
                    .contains("n2");
            assertThat(first.ask("SELECT DISTINCT is_done, parts_to_do, done_replicas FROM system.mutations"))
                    .isEqualTo("0\t0\t['n1']");
            assertThat(filesWithSecret("n1")).isEmpty();
            assertThat(filesWithSecret("n2")).isNotEmpty();

            try (TestNode second = start("n2", zooKeeper)) {
                second.run("ALTER TABLE t APPLY DELETED MASK SETTINGS mutations_sync = 2");
                assertThat(filesWithSecret("n2")).isEmpty();
                assertThat(second.ask(ROWS)).isEqualTo("[(2,1),(3,1)]");
                assertThat(second.ask("SELECT sum(x) FROM t SETTINGS force_optimize_projection_name = 'grouped'"))
                        .isEqualTo("2");
                assertThat(second.ask("SELECT DISTINCT is_done FROM system.mutations")).isEqualTo("1");
            }
        }
    }

    @Test
    void aReplicaThatMayStillRecoverAPartFromOldRowsIsNotDone() throws Exception {
        String doneReplicas = "SELECT arraySort(done_replicas) FROM system.mutations ORDER BY mutation_id LIMIT 1";
        try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(dir.resolve("zookeeper"), "127.0.0.1", 0)) {
            try (TestNode first = start("n1", zooKeeper)) {
                try (TestNode second = start("n2", zooKeeper)) {
                    first.run("CREATE TABLE t (k UInt8, x UInt8) ENGINE = MergeTree PARTITION BY k ORDER BY x");
                    second.run("SYSTEM SYNC REPLICA t");
                }
                first.run("INSERT INTO t VALUES (1, 1), (1, 2)",
                        "ALTER TABLE t DELETE WHERE x = 1 SETTINGS mutations_sync = 1");
            }
            try (TestNode second = start("n2", zooKeeper)) {
                second.run("ALTER TABLE t DELETE IN PARTITION 2 WHERE x = 1 SETTINGS mutations_sync = 1");
                assertThat(second.ask(doneReplicas)).isEqualTo("['n1']");

                try (TestNode first = start("n1", zooKeeper)) {
                    first.await(doneReplicas, "['n1','n2']");
                    assertThat(second.ask(ROWS)).isEqualTo("[(1,2)]");
                }
            }
        }
    }

    private List<Path> filesWithSecret(String node) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(dir.resolve(node))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
