package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.config.ConfigFiles;
import io.millrace.server.config.ConfigInForce;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup is restored into a new cluster, as docs/partitions.md describes it. Also the system tables that show such work. */
final class BackupIT {
    private static final String ROWS = "SELECT count(), sum(cityHash64(k, renamed, again, made)) FROM t FINAL";
    private static final String ID = "SELECT uuid FROM system.tables WHERE name = 't'";
    private static final String ATTACH = "ALTER TABLE t ATTACH PARTITION ALL";

    @TempDir
    private Path dir;
    private final HttpClient client = HttpClient.newHttpClient();

    private NodeServer start(String name) throws IOException {
        return start(name, "max_table_size_to_drop: 1000");
    }

    private NodeServer start(String name, String keys) throws IOException {
        Path config = Files.writeString(dir.resolve(name + ".yaml"), "display_name: n1\npath: " + dir.resolve(name)
                + "\nhttp_port: 0\ninterserver_http_port: 0\nrpc_port: 0\n" + keys);
        return NodeServer.start(new ConfigInForce(() -> ConfigFiles.load(config)), new ProcessEnd());
    }

    private String ask(NodeServer node, String statement) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/"))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(statement))
                .build(), HttpResponse.BodyHandlers.ofString()).body().strip();
    }

    private void run(NodeServer node, String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(node, statement)).as(statement).isEmpty();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    @Test
    void aDropOnAFullDiskKeepsNothing() throws Exception {
        String noRoom = "storage_configuration: {disks: {default: {keep_free_space_bytes: 999999999999999999}}}";
        try (client; NodeServer node = start("full", noRoom)) {
            run(node, "CREATE TABLE t (k UInt8) ORDER BY k");
            assertThat(ask(node, "INSERT INTO t VALUES (1)")).startsWith("Code: 243.");
            run(node, "DROP TABLE t");
            assertThat(ask(node, "SELECT count() FROM system.dropped_tables")).isEqualTo("0");
        }
    }

    @Test
    void aFrozenTableComesBackInANewCluster() throws Exception {
        try (client; NodeServer old = start("old"); NodeServer fresh = start("new")) {
            run(old, "CREATE TABLE t (again UInt8, k UInt32, v String, made UInt32 MATERIALIZED rand()) ENGINE = ReplacingMergeTree"
                    + " PARTITION BY k % 2 ORDER BY k SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0",
                    "INSERT INTO t SELECT 1, number, toString(number) FROM numbers(20000)",
                    "INSERT INTO t VALUES (1, 5, 'later')", "ALTER TABLE t DROP COLUMN again",
                    "ALTER TABLE t ADD COLUMN again UInt8 DEFAULT 7", "ALTER TABLE t RENAME COLUMN v TO renamed",
                    "ALTER TABLE t FREEZE WITH NAME '../monday'");
            String rows = ask(old, ROWS);
            String id = ask(old, ID);
            assertThat(ask(old, "SELECT min(is_frozen) FROM system.parts WHERE active")).isEqualTo("1");
            assertThat(ask(old, "TRUNCATE t")).startsWith("Code: 359.");
            run(old, "TRUNCATE t SETTINGS max_table_size_to_drop = 0");

            Path backup = dir.resolve("old/store/shadow/..%2Fmonday");
            String create = Files.readString(backup.resolve(id + ".sql"));
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("ORDER BY k", "ORDER BY renamed"),
                    "do not fit the ORDER BY");
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("k % 2", "k % 3"),
                    "do not fit the PARTITION BY");
            refusesAnotherTable(fresh, backup.resolve(id), create.replace("renamed", "v"), "lacks: renamed");
            run(fresh, create);
            refusesDamage(fresh, copyIn(fresh, backup.resolve(id)));
            run(fresh, ATTACH);
            assertThat(ask(fresh, ROWS)).startsWith("20000\t").isEqualTo(rows);

            run(old, "ALTER TABLE t UNFREEZE WITH NAME '../monday'");
            assertThat(backup).doesNotExist();
            showsTheLifeOfParts(fresh);
            showsZooKeeper(fresh);
        }
    }

    private Path copyIn(NodeServer node, Path parts) throws IOException, InterruptedException {
        Path detached = dir.resolve("new/store/detached").resolve(ask(node, ID));
        copy(parts, detached);
        return detached;
    }

    private void refusesAnotherTable(NodeServer node, Path parts, String create, String reason)
            throws IOException, InterruptedException {
        run(node, create);
        Path detached = copyIn(node, parts);
        assertThat(ask(node, ATTACH)).contains(reason);
        run(node, "DROP TABLE t SYNC");
        assertThat(detached).doesNotExist();
    }

    private void refusesDamage(NodeServer node, Path detached) throws IOException, InterruptedException {
        String name = ask(node, "SELECT max(name) FROM system.detached_parts");
        Random random = new Random(1);
        for (Path file : List.of(detached.resolve(name + "/data.sst"), detached.resolve(name + "/part.txt"))) {
            byte[] good = Files.readAllBytes(file);
            for (int i = 0; i < 10; i++) {
                byte[] bad = Arrays.copyOf(good, i % 2 == 0 ? good.length : 1 + random.nextInt(good.length));
                bad[random.nextInt(bad.length)] ^= 1;
                Files.write(file, bad);
                assertThat(ask(node, ATTACH)).containsPattern("^Code: (40|246)[.]").contains(file.toString());
            }
            Files.delete(file);
            assertThat(ask(node, ATTACH)).contains(file + ": no such file");
            Files.write(file, good);
        }
        copy(detached.resolve(name), detached.resolve(name + "_try1"));
        assertThat(ask(node, ATTACH)).contains("overlap");
        run(node, "ALTER TABLE t DROP DETACHED PART '" + name + "_try1' SETTINGS allow_drop_detached = 1");
        assertThat(ask(node, "SELECT count() FROM t")).isEqualTo("0");
    }

    private void showsTheLifeOfParts(NodeServer node) throws IOException, InterruptedException {
        URI unread = URI.create("http://127.0.0.1:" + node.httpPort()
                + "/?max_block_size=100&query=SELECT+repeat(renamed,1000)+FROM+t");
        try (InputStream reader = client
                .send(HttpRequest.newBuilder(unread).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(reader.read()).isEqualTo('0');
            run(node, "OPTIMIZE TABLE t PARTITION 1");
            assertThat(ask(node, "SELECT count(), sum(rows), min(remove_time) > 0 FROM system.parts WHERE NOT active"))
                    .isEqualTo("2\t10001\t1");
        }
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
        while (!ask(node, "SELECT count() FROM system.part_log WHERE event_type = 'RemovePart'").equals("2")) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(20))).as("the sources are deleted")
                    .isTrue();
        }
        assertThat(ask(node,
                "SELECT event_type, count(), sum(rows), sum(read_rows) FROM system.part_log GROUP BY 1 ORDER BY 1"))
                .isEqualTo("NewPart\t3\t20001\t0\nMergeParts\t1\t10000\t10001\nRemovePart\t2\t10001\t0");
        String part = ask(node, "SELECT name FROM system.parts WHERE partition = '1'");
        run(node, "ALTER TABLE t DETACH PART '" + part + "'");
        assertThat(ask(node, ROWS)).startsWith("10000\t");
        run(node, "ALTER TABLE t ATTACH PART '" + part + "'");
        assertThat(ask(node, ROWS)).startsWith("20000\t");
    }

    private void showsZooKeeper(NodeServer node) throws IOException, InterruptedException {
        assertThat(ask(node, "SELECT name FROM system.zookeeper WHERE path = '/'").lines()).contains("tables")
                .doesNotContain("zookeeper");
        assertThat(ask(node, "SELECT DISTINCT value FROM system.zookeeper WHERE path IN ('/ddl/log', '/cluster')"))
                .isEqualTo("[HIDDEN]");
        assertThat(ask(node,
                "SELECT name, JSONExtractString(value, 'millrace') FROM system.zookeeper WHERE path = '/nodes/'"
                        + " AND ephemeralOwner = (SELECT client_id FROM system.zookeeper_connection)"))
                .isEqualTo("n1\tnode/1");
        assertThat(ask(node, "SELECT * FROM system.zookeeper WHERE path = '/..'")).startsWith("Code: 36.");
        assertThat(ask(node, "SELECT * FROM system.zookeeper")).startsWith("Code: 36.");
        assertThat(ask(node, "SELECT host, index, is_expired FROM system.zookeeper_connection"))
                .isEqualTo("127.0.0.1\t0\t0");
    }
}
