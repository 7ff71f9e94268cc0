package io.millrace.clustertests.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.fault.S3Proxy.Fate;
import io.millrace.clustertests.fault.S3Proxy.Request;
import io.millrace.clustertests.oracle.ColdBucket;
import io.millrace.clustertests.oracle.IdenticalReplicas;
import io.millrace.clustertests.oracle.LakeReader;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.TableComparison;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.HeldSteps;
import io.millrace.clustertests.series.SeriesRig;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Two replicas of the {@link Warehouse} under a stream and a {@link Churn}, each with its own proxy to S3. Owned by the test's thread. */
final class ColdRig implements SeriesRig, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The time rules cold parts out. The shelf does not, because parts keep no range of it. */
    static final String HOT = "shelf = 'hot' AND time > now()";
    private static final int MESSAGES_PER_SECOND = 20;

    private final Cluster cluster;
    private final long seed;
    private final LakeReader lake;
    private final ColdBucket bucket;
    private final Map<Node, S3Proxy> proxies = new LinkedHashMap<>();
    private final ProducerRecordBook registry = new ProducerRecordBook(Warehouse.TOPIC_PARTITIONS);
    private final RecordingProducer producer;
    private final Churn churn;
    private boolean isThoroughNext;
    private int firedCount;
    private long comparedRowCount;

    /** @param cluster of {@link #spec}, not started */
    ColdRig(Cluster cluster, SeaweedFs s3, long seed) throws Exception {
        this.cluster = cluster;
        this.seed = seed;
        lake = new LakeReader(cluster.directory().resolve("logs"));
        bucket = new ColdBucket(s3, Warehouse.DISK_FOLDER);
        for (Node node : nodes()) {
            proxies.put(node, new S3Proxy(s3.port()));
            Files.writeString(node.directory().resolve("config.yaml"), Warehouse.nodeYaml(proxy(node).port()),
                    StandardOpenOption.APPEND);
        }
        cluster.startAll();
        Topics.create(cluster.bootstrap(), Warehouse.TOPIC, Warehouse.TOPIC_PARTITIONS);
        Warehouse.create(nodes().getFirst().sql().within(TIMEOUT), cluster.setup());
        producer = new RecordingProducer(cluster.bootstrap(), Warehouse.TOPIC, registry, new Random(seed),
                Long.MAX_VALUE,
                MESSAGES_PER_SECOND, cluster.setup(), _ -> "");
        churn = new Churn(nodes());
    }

    static Cluster.Spec spec() {
        return new Cluster.Spec("cold", 2, 8_000, 8_000, new Cluster.Faulty(true, 1, 0, "test:\n  failpoints: true\n"));
    }

    void startLoad() throws IOException, InterruptedException {
        producer.allow(Churn.TOUCHED_MESSAGES);
        producer.start();
        Await.until("the first messages are sent", TIMEOUT, () -> registry.count() == Churn.TOUCHED_MESSAGES);
        awaitMessages();
        resumeStream();
        churn.start();
        awaitNewColdPart(nodes().getFirst());
    }

    Cluster cluster() {
        return cluster;
    }

    long seed() {
        return seed;
    }

    List<Node> nodes() {
        return cluster.nodes();
    }

    Node other(Node node) {
        return nodes().get(1 - nodes().indexOf(node));
    }

    ColdBucket bucket() {
        return bucket;
    }

    Churn churn() {
        return churn;
    }

    S3Proxy proxy(Node node) {
        return proxies.get(node);
    }

    /** On the way from all nodes to S3. */
    void treat(Predicate<Request> aim, Fate fate) {
        proxies.values().forEach(proxy -> proxy.treat(aim, fate));
    }

    /** Waits until a proxy has hit a request, and returns its node. */
    Node awaitHit() throws InterruptedException {
        Predicate<Node> isHit = node -> !proxy(node).hits().isEmpty();
        Await.until("a request to S3 is hit", TIMEOUT, () -> nodes().stream().anyMatch(isHit));
        return nodes().stream().filter(isHit).findFirst().orElseThrow();
    }

    /** Kills the first of these nodes that reaches the step. */
    void killAt(List<Node> candidates, String step) throws InterruptedException {
        HeldSteps.hold(candidates, step);
        killHeld(candidates, step);
    }

    void killHeld(List<Node> candidates, String step) throws InterruptedException {
        HeldSteps.awaitHeld(candidates, step).process().kill();
        HeldSteps.release(candidates, step);
        fired();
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

    /** Returns when each node has all messages. */
    void pauseStream() throws InterruptedException {
        producer.quiesce(TIMEOUT);
        awaitMessages();
    }

    /** Of a stream that is paused. */
    void sendOneMessage() throws InterruptedException {
        long count = registry.count() + 1;
        producer.allow(count);
        producer.resume();
        Await.until("one message is sent", TIMEOUT, () -> registry.count() == count);
    }

    void resumeStream() {
        producer.allow(Long.MAX_VALUE);
        producer.resume();
    }

    /** Waits until each node shows hot rows that are sent from now on. The query needs no cold part. */
    void awaitIngestion() throws InterruptedException {
        long sent = registry.count();
        for (Node node : nodes()) {
            Await.until(node + " has hot rows beyond " + sent, TIMEOUT,
                    () -> node.sql().number("SELECT max(sequence) FROM events WHERE " + HOT) > sent);
        }
    }

    /** Waits until the node has a cold part that it does not have now. */
    void awaitNewColdPart(Node node) throws IOException, InterruptedException {
        Set<String> before = bucket.namedBy(node);
        Await.until(node + " has a new cold part", TIMEOUT, () -> !before.containsAll(bucket.namedBy(node)));
    }

    /** Waits until each node has fetched all parts and tails that it knows of. */
    void awaitFetched() throws InterruptedException {
        for (Node node : nodes()) {
            awaitNone(node, "SELECT * FROM system.replication_queue");
        }
    }

    /** Waits until all parts that are due are cold on this node. */
    void awaitMoved(Node node) throws InterruptedException {
        awaitNone(node, "SELECT name FROM system.parts"
                + " WHERE active AND table = 'events' AND partition != 'hot' AND disk_name = 'default'");
    }

    private static void awaitNone(Node node, String query) throws InterruptedException {
        Await.nothingWrong(node + " has no rows for " + query, TIMEOUT,
                () -> Optional.of(node.sql().run(query)).filter(rows -> !rows.isEmpty()));
    }

    void runEverywhere(String statement) throws IOException, InterruptedException {
        for (Node node : nodes()) {
            node.sql().run(statement);
        }
    }

    /** Returns when the lake shows all that the node has. */
    void flushLake(Node node) throws IOException, InterruptedException {
        node.sql().within(TIMEOUT).run("SYSTEM FLUSH OUTBOX lake");
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        proxies.values().forEach(S3Proxy::heal);
        cluster.restartKilled();
        runEverywhere("SYSTEM START MOVES");
    }

    /** The next comparison includes the lake, the bucket and the disks. What is wrong there stays wrong, so it may wait some steps. */
    void compareThoroughlyNext() {
        isThoroughNext = true;
    }

    @Override
    public void compare() throws Exception {
        if (isThoroughNext) {
            churn.resume();
            churn.awaitWork();
        }
        churn.pause();
        pauseStream();
        comparedRowCount += registry.count() * nodes().size();
        for (Node node : nodes()) {
            Await.nothingWrong(node + " has each mutation and drop once", TIMEOUT, () -> churn.judge(node.sql()));
        }
        if (isThoroughNext) {
            isThoroughNext = false;
            compareLake();
            compareStorage();
        }
        resumeStream();
        churn.resume();
    }

    private void compareLake() throws IOException, InterruptedException {
        flushLake(nodes().getFirst());
        TableComparison rows = lake.compare(bucket.s3(), Warehouse.LAKE_FOLDER, Warehouse.COLUMNS, registry);
        assertThat(rows.isEqual()).as("the lake has " + rows).isTrue();
        comparedRowCount += rows.rowCount();
    }

    private void compareStorage() throws IOException, InterruptedException {
        for (Node node : nodes()) {
            awaitMoved(node);
            awaitNone(node, "SELECT mutation_id FROM system.mutations WHERE NOT is_done");
        }
        IdenticalReplicas.check(nodes(), "default", "events");
        bucket.awaitExact(nodes());
        for (Node node : nodes()) {
            IdenticalReplicas.checkNothingElse(node);
        }
    }

    private void awaitMessages() throws InterruptedException {
        producer.check();
        for (Node node : nodes()) {
            Await.nothingWrong(node + " has each message once", TIMEOUT, () -> {
                node.sql().run("SYSTEM DROP FILESYSTEM CACHE");
                TableComparison rows = TableComparison.of(node.sql(), Warehouse.MESSAGES, Warehouse.COLUMNS, registry);
                assertThat(rows.isOnlyBehind()).as(node + " has " + rows).isTrue();
                return rows.isEqual() ? Optional.empty() : Optional.of(rows.toString());
            });
        }
    }

    @Override
    public long comparedRowCount() {
        return comparedRowCount;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        churn.close();
        producer.close();
        for (S3Proxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
