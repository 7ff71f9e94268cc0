package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The cases of {@link BackupIT} about the files of a backup.
 *
 * @param dir has the data directories of the nodes
 */
record BackupWriteCases(ShardedCluster cluster, Path dir) {
    void aDamagedPartIsTakenFromAnotherReplica() throws Exception {
        TestNode one = cluster.node("s1r1");
        TestNode other = cluster.node("s2r1");
        one.run("CREATE DATABASE saved",
                "CREATE TABLE saved.t (d Date, k UInt64) ENGINE = MergeTree PARTITION BY toYYYYMM(d) ORDER BY k",
                "CREATE TABLE saved.map (k UInt8, v String) ENGINE = KeeperMap('/saved') PRIMARY KEY k",
                "INSERT INTO saved.map VALUES (1, 'a')",
                "INSERT INTO saved.t SELECT '2026-01-01', cityHash64(number) FROM numbers(5000)");
        other.run("INSERT INTO saved.t VALUES ('2026-02-01', 1)");
        cluster.node("s1r2").await("SELECT count() FROM saved.t WHERE NOT ignore(k) AND d < '2026-02-01'", "5000");

        // This node has no replica of the first part.
        assertThat(other.ask("BACKUP TABLE saved.t PARTITION 202601 TO File('saved/january.zip')"))
                .endsWith("BACKUP_CREATED");
        assertThat(other.ask("SHOW BACKUPS FROM File('saved')").split("\t")[5]).as("parts").isEqualTo("1");
        assertThat(other.ask("BACKUP TABLE saved.t PARTITION (1, 2) TO File('saved/none')")).contains("Code: 248.");

        String part;
        try (ZipFile zip = new ZipFile(dir.resolve("s2r1/backups/saved/january.zip").toFile())) {
            part = zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.contains("/parts/"))
                    .findFirst()
                    .orElseThrow()
                    .replaceAll(".*/|-.*", "");
        }
        damage(dir.resolve("s1r1"), part);
        assertThat(one.ask("BACKUP DATABASE saved TO File('saved/all')")).endsWith("BACKUP_CREATED");
        assertThat(one.ask("CHECK BACKUP File('saved/all')")).startsWith("1\t");
        one.await("SELECT damaged_parts_total FROM system.replicas WHERE database = 'saved'", "1");
        one.run("DROP DATABASE saved SYNC");
    }

    private static void damage(Path data, String part) throws IOException {
        try (Stream<Path> files = Files.find(data, 3, (path, _) -> path.getFileName().toString().startsWith(part));
                RandomAccessFile file = new RandomAccessFile(files.findFirst().orElseThrow().toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.writeLong(0);
        }
    }
}
