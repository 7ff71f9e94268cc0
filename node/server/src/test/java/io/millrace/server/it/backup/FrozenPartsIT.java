package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.SavedDirectory;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup is restored into a new cluster, as docs/sql/partitions.md describes it. Also the system tables that show such work. */
final class FrozenPartsIT {
    private static final String ROWS = "SELECT count(), sum(cityHash64(k, renamed, again, made)) FROM t FINAL";
    private static final String ID = "SELECT uuid FROM system.tables WHERE name = 't'";
    private static final String ATTACH = "ALTER TABLE t ATTACH PARTITION ALL";

    @TempDir
    private Path dir;

    private TestNode start(String name) throws IOException {
        return start(name, "max_table_size_to_drop: 1000");
    }

    private TestNode start(String name, String keys) throws IOException {
        return TestNode.alone(dir.resolve(name), keys);
    }

    @Test
    void aDropOnAFullDiskKeepsNothing() throws Exception {
        String noRoom = "storage_configuration: {disks: {default: {keep_free_space_bytes: 999999999999999999}}}";
        try (TestNode node = start("full", noRoom)) {
            node.run("CREATE TABLE t (k UInt8) ORDER BY k");
            assertThat(node.ask("INSERT INTO t VALUES (1)")).startsWith("Code: 243.");
            node.run("DROP TABLE t");
            assertThat(node.ask("SELECT count() FROM system.dropped_tables")).isEqualTo("0");
        }
    }

    @Test
    void aFrozenTableComesBackInANewCluster() throws Exception {
        try (TestNode old = start("old"); TestNode fresh = start("new")) {
            old.run("CREATE TABLE t (again UInt8, k UInt32, v String, made UInt32 MATERIALIZED rand()) ENGINE = ReplacingMergeTree"
                    + " PARTITION BY k % 2 ORDER BY k SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
                    "INSERT INTO t SELECT 1, number, toString(number) FROM numbers(20000)",
                    "INSERT INTO t VALUES (1, 5, 'later')", "ALTER TABLE t DROP COLUMN again",
                    "ALTER TABLE t ADD COLUMN again UInt8 DEFAULT 7", "ALTER TABLE t RENAME COLUMN v TO renamed",
                    "ALTER TABLE t FREEZE WITH NAME '../monday'");
            String rows = old.ask(ROWS);
            String id = old.ask(ID);
            assertThat(old.ask("SELECT min(is_frozen) FROM system.parts WHERE active")).isEqualTo("1");
            assertThat(old.ask("TRUNCATE t")).startsWith("Code: 359.");
            old.run("TRUNCATE t SETTINGS max_table_size_to_drop = 0");

            Path backup = dir.resolve("old/store/shadow/..%2Fmonday");
            String create = Files.readString(backup.resolve(id + ".sql"));
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("ORDER BY k", "ORDER BY renamed"),
                    "do not fit the ORDER BY");
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("k % 2", "k % 3"),
                    "do not fit the PARTITION BY");
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("renamed", "v"), "lacks: renamed");
            fresh.run(create);
            refusesDamage(fresh, copyIn(fresh, backup.resolve(id)));
            fresh.run(ATTACH);
            assertThat(fresh.ask(ROWS)).startsWith("20000\t").isEqualTo(rows);

            old.run("ALTER TABLE t UNFREEZE WITH NAME '../monday'");
            assertThat(backup).doesNotExist();
            showsTheLifeOfParts(fresh);
            showsZooKeeper(fresh);
        }
    }

    private Path copyIn(TestNode node, Path parts) throws IOException, InterruptedException {
        Path detached = dir.resolve("new/store/detached").resolve(node.ask(ID));
        SavedDirectory.copy(parts, detached);
        return detached;
    }

    private void refusesAnotherTable(TestNode node, Path parts, String create, String reason)
            throws IOException, InterruptedException {
        node.run(create);
        Path detached = copyIn(node, parts);
        assertThat(node.ask(ATTACH)).contains(reason);
        node.run("DROP TABLE t SYNC");
        assertThat(detached).doesNotExist();
    }

    private void refusesDamage(TestNode node, Path detached) throws IOException, InterruptedException {
        String name = node.ask("SELECT max(name) FROM system.detached_parts");
        Random random = new Random(1);
        for (Path file : List.of(detached.resolve(name + "/data.sst"), detached.resolve(name + "/part.txt"))) {
            byte[] good = Files.readAllBytes(file);
            for (int i = 0; i < 10; i++) {
                byte[] bad = Arrays.copyOf(good, i % 2 == 0 ? good.length : 1 + random.nextInt(good.length));
                bad[random.nextInt(bad.length)] ^= 1;
                Files.write(file, bad);
                assertThat(node.ask(ATTACH)).containsPattern("^Code: (40|246)[.]").contains(file.toString());
            }
            Files.delete(file);
            assertThat(node.ask(ATTACH)).contains(file + ": no such file");
            Files.write(file, good);
        }
        SavedDirectory.copy(detached.resolve(name), detached.resolve(name + "_try1"));
        assertThat(node.ask(ATTACH)).contains("overlap");
        node.run("ALTER TABLE t DROP DETACHED PART '" + name + "_try1' SETTINGS allow_drop_detached = 1");
        assertThat(node.ask("SELECT count() FROM t")).isEqualTo("0");
    }

    private void showsTheLifeOfParts(TestNode node) throws IOException, InterruptedException {
        HttpRequest.Builder unread = node.request("max_block_size=100&query=SELECT+repeat(renamed,1000)+FROM+t");
        try (InputStream reader = node.client()
                .send(unread.build(), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(reader.read()).isEqualTo('0');
            node.run("OPTIMIZE TABLE t PARTITION 1");
            assertThat(node.ask("SELECT count(), sum(rows), min(remove_time) > 0 FROM system.parts WHERE NOT active"))
                    .isEqualTo("2\t10001\t1");
        }
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
        while (!node.ask("SELECT count() FROM system.part_log WHERE event_type = 'RemovePart'").equals("2")) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))).as("the sources are deleted")
                    .isTrue();
        }
        assertThat(node.ask(
                "SELECT event_type, count(), sum(rows), sum(read_rows) FROM system.part_log GROUP BY 1 ORDER BY 1"))
                .isEqualTo("NewPart\t3\t20001\t0\nMergeParts\t1\t10000\t10001\nRemovePart\t2\t10001\t0");
        String part = node.ask("SELECT name FROM system.parts WHERE partition = '1'");
        node.run("ALTER TABLE t DETACH PART '" + part + "'");
        assertThat(node.ask(ROWS)).startsWith("10000\t");
        node.run("ALTER TABLE t ATTACH PART '" + part + "'");
        assertThat(node.ask(ROWS)).startsWith("20000\t");
    }

    private void showsZooKeeper(TestNode node) throws IOException, InterruptedException {
        assertThat(node.ask("SELECT name FROM system.zookeeper WHERE path = '/'").lines()).contains("tables")
                .doesNotContain("zookeeper");
        assertThat(node.ask("SELECT DISTINCT value FROM system.zookeeper WHERE path IN ('/ddl/log', '/cluster')"))
                .isEqualTo("[HIDDEN]");
        assertThat(node
                .ask("SELECT name, JSONExtractString(value, 'millrace') FROM system.zookeeper WHERE path = '/nodes/'"
                        + " AND ephemeralOwner = (SELECT client_id FROM system.zookeeper_connection)"))
                .isEqualTo("n1\tnode/1");
        assertThat(node.ask("SELECT * FROM system.zookeeper WHERE path = '/..'")).startsWith("Code: 36.");
        assertThat(node.ask("SELECT * FROM system.zookeeper")).startsWith("Code: 36.");
        assertThat(node.ask("SELECT host, index, is_expired FROM system.zookeeper_connection"))
                .isEqualTo("127.0.0.1\t0\t0");
    }
}
