package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.NodeNetwork;
import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.Login;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The nodes as the manual secures them, each with its own proxy to S3. Owned by the test's thread. */
final class Site implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    static final String SECOND_SHARD = "02";
    static final int KEPT_ENTRIES = 100;
    static final int KEPT_HASHES = 100;
    static final int KEPT_BACKUPS = 3;
    static final int BACKUPS_PER_FULL_ONE = 10;
    static final String ROOT = "/millrace";
    static final String ZOOKEEPER_IDENTITY = "millrace:keeper";
    static final String COLD_FOLDER = "cold/";
    static final String BACKUP_FOLDER = "scheduled";
    static final String BACKUP_PASSWORD = "sealed";
    private static final String PASSWORD = "root";
    private static final int REPLICAS = 2;

    private final Cluster cluster;
    private final SeaweedFs s3;
    private final Path keys;
    private final Map<String, S3Proxy> proxies = new LinkedHashMap<>();

    /** @param cluster of {@link #spec}, not started */
    Site(Cluster cluster, SeaweedFs s3) throws Exception {
        this.cluster = cluster;
        this.s3 = s3;
        keys = Files.createDirectories(cluster.directory().resolve("keys"));
        Files.writeString(keys.resolve("password"), PASSWORD);
        openssl("req -x509 -days 30 -subj /CN=authority -keyout authority.key -out authority.crt");
        cluster.logInWith(Login.trusting(keys.resolve("authority.crt")).as("default", PASSWORD));
        for (Node node : nodes()) {
            openssl("req -x509 -days 30 -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt -CA authority.crt -CAkey authority.key"
                    .formatted(node) + " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE");
            proxies.put(node.name(), new S3Proxy(s3.port()));
            String shard = shards().getFirst().contains(node) ? "01" : SECOND_SHARD;
            configure(node, yaml -> yaml.replace("http_port:", "https_port:")
                    .replace("shard: \"01\"", "shard: \"" + shard + "\"")
                    .replace("zookeeper:\n", "zookeeper:\n  identity: " + ZOOKEEPER_IDENTITY + "\n")
                    + securityYaml(node) + storageYaml(node));
        }
        cluster.startAll();
        awaitMembers();
    }

    /** The logs and the deduplication windows are short, so that they are full long before the end. */
    static Cluster.Spec spec(String name) {
        return new Cluster.Spec(name, 2 * REPLICAS, 8_000, 8_000, new Cluster.Faulty(true, 3, 0,
                "test: {kept_entries: " + KEPT_ENTRIES + ", max_hashes: " + KEPT_HASHES + "}\n"));
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        String command = "openssl " + arguments + " -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";
        Process openssl = new ProcessBuilder(command.split(" ")).directory(keys.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).as(printed).isZero();
    }

    private String securityYaml(Node node) {
        return """
                rpc_secure: true
                openSSL:
                  server: {certificateFile: '%1$s.crt', privateKeyFile: '%1$s.key', caConfig: '%2$s'}
                  client: {certificateFile: '%1$s.crt', privateKeyFile: '%1$s.key', caConfig: '%2$s'}
                interserver_http_credentials: {user: parts, password: between}
                users:
                  default: {password: %3$s}
                """.formatted(keys.resolve(node.name()), keys.resolve("authority.crt"), PASSWORD);
    }

    /** The lake's address is in a collection, because each node has another. */
    private String storageYaml(Node node) {
        return """
                named_collections:
                  bucket: {url: '%1$s', %2$s}
                storage_configuration:
                  move_quiet_seconds: 2
                  delete_grace_seconds: 10
                  disks:
                    s3: {type: s3, endpoint: '%1$s%3$s', %2$s}
                    cached: {type: cache, disk: s3, max_size: 64Mi}
                    archive: {type: s3, endpoint: '%1$sarchive/', %2$s}
                  policies:
                    tiered: {move_factor: 0, volumes: {hot: {disk: default}, cold: {disk: cached}}}
                backups:
                  allowed_disk: archive
                  schedule: {to: "Disk('archive', '%4$s')", every: 1m, full_every: %5$dm, keep: %6$d, password: %7$s}
                """.formatted("http://127.0.0.1:" + proxy(node).port() + "/" + SeaweedFs.BUCKET + "/",
                "access_key_id: " + SeaweedFs.KEY + ", secret_access_key: " + SeaweedFs.SECRET, COLD_FOLDER,
                BACKUP_FOLDER, BACKUPS_PER_FULL_ONE, KEPT_BACKUPS, BACKUP_PASSWORD);
    }

    private static void configure(Node node, UnaryOperator<String> change) throws IOException {
        Path file = node.directory().resolve("config.yaml");
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    Cluster cluster() {
        return cluster;
    }

    SeaweedFs s3() {
        return s3;
    }

    List<Node> nodes() {
        return cluster.nodes();
    }

    List<List<Node>> shards() {
        return List.of(nodes().subList(0, REPLICAS), nodes().subList(REPLICAS, 2 * REPLICAS));
    }

    List<Node> shardOf(Node node) {
        return shards().stream().filter(shard -> shard.contains(node)).findFirst().orElseThrow();
    }

    S3Proxy proxy(Node node) {
        return proxies.get(node.name());
    }

    /** The administrator at the first node. */
    SqlClient sql() {
        return nodes().getFirst().sql().within(TIMEOUT);
    }

    /** Runs {@code millrace admin}, which must succeed. */
    void admin(String arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--secure", "--host", "127.0.0.1", "--ca-certificate",
                keys.resolve("authority.crt").toString(), "--password-file", keys.resolve("password").toString()));
        all.addAll(List.of(arguments.split(" ")));
        ChildProcess command = cluster.admin(all.toArray(String[]::new));
        assertThat(command.awaitExit(TIMEOUT)).as(() -> command.tail(40)).isZero();
    }

    void awaitMembers() throws InterruptedException {
        for (Node node : nodes()) {
            Await.until(node + " knows all nodes", TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM system.clusters") == nodes().size());
        }
    }

    /** Waits for one that begins from now on, and returns its place. */
    String awaitScheduledBackup() throws IOException, InterruptedException {
        String made = "SELECT name FROM system.backups WHERE status = 'BACKUP_CREATED' AND start_time > toDateTime("
                + sql().value("SELECT toUnixTimestamp(now()) + 5") + ") ORDER BY start_time LIMIT 1 FORMAT TSVRaw";
        Await.until("the schedule makes a backup", TIMEOUT, () -> !sql().run(made).isEmpty());
        return sql().run(made).strip();
    }

    /** Kafka forgets the messages below {@code saved}, so their rows can only come from the backup. */
    void restore(String backup, Dashboards.Floor saved) throws Exception {
        Topics.deleteBelow(cluster.bootstrap(), ChangeProducer.TOPIC, saved.changes());
        Topics.deleteBelow(cluster.bootstrap(), Clicks.TOPIC, saved.clicks());
        // The lake and the outgoing topic keep what came after the backup, and get it again.
        sql().run(
                "RESTORE ALL FROM " + backup + " SETTINGS allow_duplicates = 1, password = '" + BACKUP_PASSWORD + "'");
    }

    /** Everything runs and passes again. */
    void heal() throws IOException, InterruptedException {
        cluster.networks().forEach(NodeNetwork::heal);
        proxies.values().forEach(S3Proxy::heal);
        for (ChildProcess service : Stream.concat(cluster.zooKeepers().stream(), Stream.of(cluster.broker()))
                .toList()) {
            if (!service.isAlive()) {
                service.start();
            }
        }
        for (Node node : nodes()) {
            if (node.process().isSuspended()) {
                node.process().resume();
            }
        }
        cluster.awaitZooKeeper();
        cluster.awaitBroker();
        cluster.restartKilled();
    }

    /** Kills the nodes. They start again with empty disks, an empty folder for cold parts and an empty root in ZooKeeper. */
    void replaceCluster() throws IOException, InterruptedException {
        for (Node node : nodes()) {
            node.process().kill();
            Cluster.deleteTree(node.data());
            configure(node, yaml -> yaml.replace("root: " + ROOT, "root: /restored")
                    .replace("/" + COLD_FOLDER + "'", "/restored/'")
                    .replaceFirst("  schedule: .*\n", ""));
        }
        cluster.startNodes();
        awaitMembers();
    }

    @Override
    public void close() throws IOException {
        for (S3Proxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
