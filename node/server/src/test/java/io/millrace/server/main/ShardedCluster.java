package io.millrace.server.main;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Nodes of several shards in the test's process, on one ZooKeeper. After each start and stop, all running nodes have seen it. For the
 * test's thread; the nodes that it hands out are for any.
 */
public final class ShardedCluster implements AutoCloseable {
    private final Path directory;
    private final String commonKeys;
    private final EmbeddedZooKeeper zooKeeper;
    private final CuratorZnodes znodes;
    private final Map<String, String> keysByNode = new HashMap<>();
    private final Map<String, TestNode> running = new LinkedHashMap<>();

    /**
     * Without nodes yet.
     *
     * @param commonKeys configuration of every node, in YAML, each line with its line break
     */
    public ShardedCluster(Path directory, String commonKeys) throws IOException {
        this.directory = directory;
        this.commonKeys = commonKeys;
        zooKeeper = EmbeddedZooKeeper.start(directory.resolve("zookeeper"), "127.0.0.1", 0);
        znodes = CuratorZnodes.connect(ZooKeeperConfig.of(zooKeeper.connectString()), Ticker.SYSTEM);
    }

    /** {@code of(dir, "", 2, 1)} starts the nodes {@code s1r1} and {@code s1r2} in shard {@code 01}, and {@code s2r1} in {@code 02}. */
    public static ShardedCluster of(Path directory, String commonKeys, int... replicasByShard)
            throws IOException, InterruptedException {
        ShardedCluster cluster = new ShardedCluster(directory, commonKeys);
        try {
            for (int shard = 1; shard <= replicasByShard.length; shard++) {
                for (int replica = 1; replica <= replicasByShard[shard - 1]; replica++) {
                    cluster.add("s" + shard + "r" + replica, "%02d".formatted(shard));
                }
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    public TestNode add(String name, String shard) throws IOException, InterruptedException {
        return add(name, shard, "");
    }

    /** Starts a new node, or a stopped one with this configuration, and waits until it takes statements. */
    public TestNode add(String name, String shard, String keys) throws IOException, InterruptedException {
        keysByNode.put(name, "macros: {shard: '" + shard + "'}\n" + commonKeys + keys);
        return start(name);
    }

    /** Starts a stopped node again, on its data directory and on new ports. */
    public TestNode start(String name) throws IOException, InterruptedException {
        TestNode node = TestNode.member(directory.resolve(name), name, zooKeeper,
                Objects.requireNonNull(keysByNode.get(name), name));
        running.put(name, node);
        node.await("SELECT 1", "1");
        awaitSeen();
        return node;
    }

    public void stop(String name) throws IOException, InterruptedException {
        node(name).close();
        running.remove(name);
        awaitSeen();
    }

    public TestNode restart(String name) throws IOException, InterruptedException {
        stop(name);
        return start(name);
    }

    /** One that runs. */
    public TestNode node(String name) {
        return Objects.requireNonNull(running.get(name), () -> name + " does not run");
    }

    /** Those that run, in the order of their starts. */
    public List<TestNode> nodes() {
        return List.copyOf(running.values());
    }

    public EmbeddedZooKeeper zooKeeper() {
        return zooKeeper;
    }

    /** The cluster's tree, through a session of the test's own. */
    public Znodes znodes() {
        return znodes;
    }

    /** Runs {@code millrace admin} against a node. */
    public AdminRun admin(String name, String... arguments) {
        String address = new StartRetry(Ticker.SYSTEM, () -> false, _ -> {})
                .untilDone("connecting", () -> Members.live(znodes))
                .stream()
                .filter(node -> node.name().equals(name))
                .map(node -> node.addresses().get("rpc"))
                .findFirst()
                .orElseThrow();
        return AdminRun.at(Integer.parseInt(address.replaceFirst(".*:", "")), arguments);
    }

    /** Returns when a thread of the node is paused at the failpoint. */
    public void awaitPaused(String name, String failpoint) {
        awaitPaused(name, failpoint, 1);
    }

    public void awaitPaused(String name, String failpoint, int threadCount) {
        Pattern paused = Pattern.compile(Pattern.quote(failpoint) + " +\\d+ +\\d+ +" + threadCount + " ");
        assertTimeoutPreemptively(Duration.ofSeconds(90), () -> {
            while (!paused.matcher(admin(name, "failpoint", "list").text()).find()) {
                Thread.sleep(20);
            }
        }, name + " does not pause at " + failpoint);
    }

    /** ZooKeeper delivers a session's events before its later answers, so one read on each node is enough. */
    private void awaitSeen() throws IOException, InterruptedException {
        for (TestNode node : running.values()) {
            node.await("SELECT count() FROM system.zookeeper WHERE path = '/nodes'", String.valueOf(running.size()));
        }
    }

    @Override
    public void close() {
        running.values().parallelStream().forEach(TestNode::close);
        running.clear();
        znodes.close();
        zooKeeper.close();
    }
}
