package io.millrace.server.it.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.server.main.TestNode;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Limits;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3Store;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Two replicas with one bucket. Parts move without waiting to settle. */
final class ColdNodes implements AutoCloseable {
    /** Its address is one that nothing listens on. */
    private static final String AWAY = "away: {type: s3, endpoint: 'http://127.0.0.1:1/b/', no_sign_request: 1}";

    final SeaweedFs s3;
    /** What the disk {@code s3} has. */
    final ObjectStore bucket;
    final EmbeddedZooKeeper zooKeeper;
    final TestNode first;
    final TestNode second;
    private final Path directory;

    ColdNodes(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        s3 = new SeaweedFs(directory.resolve("s3"));
        bucket = new S3Store(S3Address.parse(s3.url("cold")), new S3Login.Keys(SeaweedFs.KEY, SeaweedFs.SECRET, ""),
                Optional.empty(), S3Options.USUAL, S3Limits.USUAL);
        zooKeeper = EmbeddedZooKeeper.start(directory.resolve("zookeeper"), "127.0.0.1", 0);
        first = start("n1", storage());
        second = start("n2", storage());
    }

    /** Another node of the cluster, which the caller closes. */
    TestNode start(String name, String keys) throws IOException {
        return TestNode.member(directory.resolve(name), name, zooKeeper, keys);
    }

    String storage() {
        return """
                storage_configuration:
                  move_quiet_seconds: 0
                  delete_grace_seconds: 1
                  disks:
                    s3: {type: s3, endpoint: '%s', access_key_id: %s, secret_access_key: %s}
                    cached: {type: cache, disk: s3, max_size: 64Mi}
                    %s
                  policies:
                    tiers: {move_factor: 0, volumes: {hot: {disk: default}, cold: {disk: cached}}}
                    lost: {move_factor: 0, volumes: {hot: {disk: default}, cold: {disk: away}}}
                    crowded: {move_factor: 1, volumes: {hot: {disk: default}, cold: {disk: s3, prefer_not_to_merge: true}}}
                """.formatted(s3.url("cold/"), SeaweedFs.KEY, SeaweedFs.SECRET, AWAY);
    }

    /** The URLs of the objects in a table's folder. */
    List<String> objectsOf(String table) throws IOException, InterruptedException {
        return objectsIn(uuidOf(table));
    }

    String uuidOf(String table) throws IOException, InterruptedException {
        return first.ask("SELECT uuid FROM system.tables WHERE name = '" + table + "'");
    }

    void awaitNoObjectsOf(String uuid) {
        awaitObjectsOf(uuid, List.of());
    }

    void awaitObjectsOf(String uuid, List<String> urls) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(90));
        while (!objectsIn(uuid).equals(urls)) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(50))).as("the objects go").isTrue();
        }
    }

    private List<String> objectsIn(String uuid) {
        List<String> urls = new ArrayList<>();
        bucket.list("", object -> urls.add(bucket.location() + "/" + object.key()));
        return urls.stream().filter(url -> url.contains("/" + uuid + "/")).toList();
    }

    /** Waits until both nodes show these disks: one for each partition, in order, separated by spaces. */
    void awaitDisks(String table, String disks) throws IOException, InterruptedException {
        for (TestNode node : List.of(first, second)) {
            node.await(
                    "SELECT arrayStringConcat(groupArray(disk_name), ' ') FROM (SELECT DISTINCT partition_id, disk_name"
                            + " FROM system.parts WHERE active AND table = '" + table + "' ORDER BY ALL)",
                    disks);
        }
    }

    @Override
    public void close() throws IOException {
        try (s3; bucket; zooKeeper; first) {
            second.close();
        }
    }
}
