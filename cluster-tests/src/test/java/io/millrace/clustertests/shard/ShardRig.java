package io.millrace.clustertests.shard;

import io.millrace.clustertests.fault.NodeNetwork;
import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Distribution;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesRig;
import io.millrace.clustertests.shard.Pipelines.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A cluster under a keyed stream and a constant reader. It begins as one shard of two replicas; the spares become the shards 02 and 03.
 * Owned by the test's thread.
 */
final class ShardRig implements SeriesRig, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int KILLED = 137;
    private static final String NODE_YAML = """
            test:
              failpoints: true
            """;

    private final Cluster cluster;
    private final ChangeHistory history = new ChangeHistory();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    /** The nodes that must be up when all is calm, by shard. */
    private final Map<String, List<Node>> shards = new LinkedHashMap<>();
    private final ChangeProducer producer;
    private final ShardReader reader;
    private int firedCount;

    /** @param cluster of {@link #spec}; it runs */
    ShardRig(Cluster cluster, long seed) throws Exception {
        this(cluster, seed, false);
    }

    /** @param isOlderRelease whether the nodes have that until {@link #upgrade} */
    ShardRig(Cluster cluster, long seed, boolean isOlderRelease) throws Exception {
        this.cluster = cluster;
        shards.put("01", cluster.nodes());
        Topics.create(cluster.bootstrap(), ChangeProducer.TOPIC, ChangeHistory.PARTITIONS);
        Pipelines.create(first().sql(), cluster.setup());
        Pipelines.distribute(first().sql());
        producer = new ChangeProducer(cluster, history, seed, violations::add);
        reader = new ShardReader(cluster.nodes(), isOlderRelease, history, violations::add);
    }

    static Cluster.Spec spec(String name) {
        return new Cluster.Spec(name, 2, 4_000, 5_000, new Cluster.Faulty(true, 1, 2, NODE_YAML));
    }

    Cluster cluster() {
        return cluster;
    }

    /** A node of the shard 01. */
    Node first() {
        return cluster.nodes().getFirst();
    }

    List<Node> nodes() {
        return shards.values().stream().flatMap(List::stream).toList();
    }

    List<Node> shard(String name) {
        return shards.getOrDefault(name, List.of());
    }

    NodeNetwork network(Node node) {
        return cluster.network(node.name());
    }

    void addShards() throws IOException, InterruptedException {
        addSpares(() -> "0" + (shards.size() + 1));
    }

    void addShardOfTwoReplicas() throws IOException, InterruptedException {
        addSpares(() -> "02");
    }

    private void addSpares(Supplier<String> nextShard) throws IOException, InterruptedException {
        for (Node spare : cluster.spares()) {
            String name = nextShard.get();
            Path config = spare.directory().resolve("config.yaml");
            Files.writeString(config, Files.readString(config).replace("shard: \"01\"", "shard: \"" + name + "\""));
            spare.process().start();
            shards.put(name, Stream.concat(shard(name).stream(), Stream.of(spare)).toList());
        }
        awaitShards(shards.size());
        reader.follow(nodes());
    }

    /** Waits until every topic partition has brought rows that it had not before. */
    void awaitNewRows() throws InterruptedException {
        String newer = "SELECT uniqExact(partition) FROM events WHERE offset >= " + history.ends() + "[partition + 1]";
        Await.until("all topic partitions are read", TIMEOUT,
                () -> first().sql().number(newer) == ChangeHistory.PARTITIONS);
    }

    /** Kills a replica of the only shard, and returns when the reader has had its answers from before and after. */
    void killReplica() throws IOException, InterruptedException {
        Node victim = cluster.nodes().getLast();
        awaitAnswer(victim);
        victim.process().kill();
        fired();
        heal();
        awaitAnswer(victim);
    }

    private void awaitAnswer(Node node) throws InterruptedException {
        long before = reader.answerCount(node);
        Await.until("the reader has an answer of " + node, TIMEOUT, () -> reader.answerCount(node) > before,
                reader::lastError);
    }

    /** Restarts the nodes of the first shard with this build, one after the other. */
    void upgrade() throws IOException, InterruptedException {
        for (Node old : cluster.nodes()) {
            awaitNewRows();
            old.process().stop(TIMEOUT);
            Node node = cluster.with(Distribution.find(), old);
            node.process().start();
            node.awaitReady(Cluster.START_TIMEOUT);
            reader.follow(cluster.nodes());
        }
        reader.upgraded();
        shards.put("01", cluster.nodes());
    }

    /** Of a shard that was emptied. */
    void dismiss(String shard) throws IOException, InterruptedException {
        for (Node node : shards.remove(shard)) {
            node.process().stop(TIMEOUT);
            Await.until(node + " is dropped", TIMEOUT,
                    () -> first().sql().run("SYSTEM DROP REPLICA '" + node.name() + "'").isEmpty());
        }
        awaitShards(shards.size());
    }

    /** An emptied shard does not count, although its node runs. */
    void awaitShards(int count) throws InterruptedException {
        for (Node node : nodes()) {
            node.awaitReady(Cluster.START_TIMEOUT);
            Await.until(node + " knows " + count + " shards", TIMEOUT,
                    () -> node.sql().number("SELECT uniqExact(shard_num) FROM system.clusters") == count);
        }
    }

    /** Runs {@code millrace admin rebalance} to its end. */
    ChildProcess rebalance(String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(
                List.of("admin", "--port", Integer.toString(first().ports().rpc()), "rebalance"));
        all.addAll(List.of(arguments));
        ChildProcess command = cluster.tool(all.toArray(String[]::new));
        command.start();
        command.awaitExit(TIMEOUT);
        return command;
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

    /** Lets all that stand still there go on. */
    void disarm(String failpoint) {
        HeldSteps.release(nodes(), failpoint);
    }

    /** Waits until the reader has had whole answers, with newer messages of all topic partitions. */
    void awaitProgress() throws InterruptedException {
        List<Long> sent = history.ends();
        Await.until("the reader sees the offsets " + sent, TIMEOUT, () -> !violations.isEmpty() || isSeen(sent),
                () -> "it has seen " + reader.floor() + "; its last error: " + reader.lastError());
        requireNoViolation();
    }

    private boolean isSeen(List<Long> ends) {
        List<Long> seen = reader.floor();
        return Stream.iterate(0, p -> p < ends.size(), p -> p + 1)
                .allMatch(p -> seen.get(p) >= Math.max(1, ends.get(p)));
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        cluster.networks().forEach(NodeNetwork::heal);
        for (Node node : nodes()) {
            if (!node.process().isAlive()) {
                if (node.process().exitStatus() != KILLED) {
                    throw new AssertionError(node + " ended by itself:\n" + node.explain(40));
                }
                node.process().start();
            } else if (node.process().isSuspended()) {
                node.process().resume();
            }
        }
        for (Node node : nodes()) {
            node.awaitReady(Cluster.START_TIMEOUT);
        }
    }

    @Override
    public void compare() throws IOException, InterruptedException {
        producer.pause();
        awaitProgress();
        for (Node node : nodes()) {
            Await.until(node + " answers", TIMEOUT, () -> {
                reader.readWhole(node, history.ends());
                return true;
            });
        }
        requireNoViolation();
        for (Target target : Pipelines.TARGETS) {
            IdenticalReplicas.check(shard("01"), "default", target.name());
        }
        producer.resume();
    }

    /** Runs a check while the stream stands still, and all its messages are committed. */
    void whileCalm(Calm check) throws IOException, InterruptedException {
        producer.pause();
        awaitProgress();
        check.run(history);
        producer.resume();
    }

    interface Calm {
        void run(ChangeHistory sent) throws IOException, InterruptedException;
    }

    @Override
    public long comparedRowCount() {
        return reader.rowCount();
    }

    /** The share of a table's keys that each shard has, in the order of the shards. */
    List<Double> shares(Target target) throws IOException, InterruptedException {
        String counted = target.isPlaced() ? "uniqExact(key)" : "count()";
        List<Long> counts = new ArrayList<>();
        for (List<Node> shard : shards.values()) {
            counts.add(shard.getFirst().sql().number("SELECT " + counted + " FROM " + target.name()));
        }
        double total = counts.stream().mapToLong(Long::longValue).sum();
        return counts.stream().map(count -> count / total).toList();
    }

    private void requireNoViolation() {
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.size() + " wrong answers, the first: " + violations.getFirst());
        }
    }

    @Override
    public void close() throws InterruptedException {
        reader.close();
        producer.close();
    }
}
