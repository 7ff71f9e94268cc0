package io.millrace.clustertests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.series.SeriesRig;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Three nodes under a keyed stream and a {@link Clerk}. Usually two are the shard 01 and one is 02. Owned by the test's thread. */
final class BackupRig implements SeriesRig, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(4);
    static final List<String> TWO_SHARDS = List.of("01", "01", "02");
    private static final String NODE_YAML = """
            test:
              failpoints: true
            backups:
              allowed_path: ../../backups
            # The cells check that nothing is left of replaced tables.
            profiles:
              default:
                database_atomic_wait_for_drop_and_detach_synchronously: 1
            """;

    private final Cluster cluster;
    private final ChangeHistory history = new ChangeHistory();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final ChangeProducer producer;
    private final Clerk clerk;
    private List<String> shards = TWO_SHARDS;
    private int nameCount;
    private int firedCount;
    private long comparedRowCount;

    /** @param cluster of {@link #spec}, not started */
    BackupRig(Cluster cluster, long seed) throws Exception {
        this.cluster = cluster;
        configureShards();
        cluster.startAll();
        awaitShards(cluster);
        Topics.create(cluster.bootstrap(), ChangeProducer.TOPIC, ChangeHistory.PARTITIONS);
        first().sql().run("CREATE DATABASE " + Shop.NAME);
        Shop.create(first().sql(Shop.NAME), cluster.setup());
        producer = new ChangeProducer(cluster, history, seed, violations::add);
        clerk = new Clerk(nodes(), Duration.ofMillis(400));
    }

    static Cluster.Spec spec() {
        return new Cluster.Spec("backups", TWO_SHARDS.size(), 4_000, 5_000, new Cluster.Faulty(false, 1, 0, NODE_YAML));
    }

    Cluster cluster() {
        return cluster;
    }

    List<Node> nodes() {
        return cluster.nodes();
    }

    Node first() {
        return nodes().getFirst();
    }

    SqlClient sql() {
        return first().sql().within(TIMEOUT);
    }

    Clerk clerk() {
        return clerk;
    }

    /** One that this run has not used. */
    String newName(String start) {
        return start + ++nameCount;
    }

    void fired() {
        firedCount++;
    }

    @Override
    public int takeFiredCount() {
        int count = firedCount;
        firedCount = 0;
        return count;
    }

    /** Waits until all that was sent so far is stored, and the clerk has worked. Returns the offsets after the stored rows. */
    List<Long> awaitWork() throws InterruptedException {
        clerk.awaitWork();
        List<Long> sent = history.ends();
        AtomicReference<List<Long>> stored = new AtomicReference<>(List.of());
        Await.until("the offsets " + sent + " are stored", TIMEOUT, () -> {
            stored.set(Shop.ends(first().sql(Shop.NAME)));
            return IntStream.range(0, sent.size()).allMatch(p -> stored.get().get(p) >= sent.get(p));
        }, () -> "stored are " + stored.get());
        return stored.get();
    }

    /** Kills the nodes, and starts them with empty disks and an empty root in ZooKeeper, in these shards. */
    void replaceCluster(List<String> newShards) throws Exception {
        killNodes();
        for (Node node : nodes()) {
            Cluster.deleteTree(node.data());
        }
        shards = newShards;
        configureShards();
        configureNewRoot();
        cluster.startNodes();
        awaitShards(cluster);
        fired();
    }

    void killNodes() throws InterruptedException {
        for (Node node : nodes()) {
            if (node.process().isAlive()) {
                node.process().kill();
            }
        }
    }

    /** Returns the root that the nodes have had. */
    String configureNewRoot() throws IOException {
        String root = "root: /" + newName("millrace");
        String old = "";
        for (Node node : nodes()) {
            old = configure(node, "root: /\\w+", root);
        }
        return old.substring("root: ".length());
    }

    private void configureShards() throws IOException {
        for (int i = 0; i < shards.size(); i++) {
            configureShard(nodes().get(i), shards.get(i));
        }
    }

    static void configureShard(Node node, String shard) throws IOException {
        configure(node, "shard: \"\\d+\"", "shard: \"" + shard + "\"");
    }

    /** Returns what it has replaced. */
    private static String configure(Node node, String pattern, String text) throws IOException {
        Path file = node.directory().resolve("config.yaml");
        String config = Files.readString(file);
        Files.writeString(file, config.replaceFirst(pattern, text));
        return Pattern.compile(pattern).matcher(config).results().findFirst().orElseThrow().group();
    }

    static void awaitShards(Cluster cluster) throws InterruptedException {
        for (Node node : cluster.nodes()) {
            Await.until(node + " knows all nodes", TIMEOUT,
                    () -> node.sql().number("SELECT count() FROM system.clusters") == cluster.nodes().size());
        }
    }

    /** Kills the first node that reaches the step, which {@code cause} brings about. Of several, it prefers one that was not asked. */
    void killAt(String step, SeriesCell.Fault<BackupRig> cause) throws Exception {
        HeldSteps.hold(nodes(), step);
        cause.fire(this);
        HeldSteps.awaitHeld(nodes().reversed(), step).process().kill();
        HeldSteps.release(nodes(), step);
        fired();
        heal();
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        cluster.restartKilled();
    }

    @Override
    public void compare() throws Exception {
        awaitWork();
        clerk.pause();
        producer.pause();
        for (Node node : nodes()) {
            awaitRight(node, Shop.NAME);
            Await.nothingWrong(node + " has each INSERT and mutation once", TIMEOUT,
                    () -> clerk.judge(node.sql(Shop.NAME)));
        }
        assertThat(violations).isEmpty();
        for (String shard : Set.copyOf(shards)) {
            List<Node> replicas = IntStream.range(0, shards.size())
                    .filter(i -> shards.get(i).equals(shard))
                    .mapToObj(nodes()::get)
                    .toList();
            for (String table : Shop.TABLES) {
                IdenticalReplicas.check(replicas, Shop.NAME, table);
            }
        }
        for (Node node : nodes()) {
            IdenticalReplicas.checkNothingElse(node);
        }
        producer.resume();
        clerk.resume();
    }

    /** Compares the stream's targets in a copy of the database. */
    void compareCopy(String database) throws InterruptedException {
        producer.pause();
        for (Node node : nodes()) {
            awaitRight(node, database);
        }
        producer.resume();
    }

    private void awaitRight(Node node, String database) throws InterruptedException {
        Await.nothingWrong(node + " has each message once in " + database, TIMEOUT,
                () -> Shop.judgeStream(node.sql(database), history));
        comparedRowCount += history.ends().stream().mapToLong(Long::longValue).sum() + 2L * history.totals().size();
    }

    @Override
    public long comparedRowCount() {
        return comparedRowCount;
    }

    @Override
    public void close() throws InterruptedException {
        clerk.close();
        producer.close();
    }
}
