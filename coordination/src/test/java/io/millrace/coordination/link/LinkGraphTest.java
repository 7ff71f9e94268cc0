package io.millrace.coordination.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LinkGraphTest {
    private static final String BROKER = "kafka-2:9092";

    private final Map<String, LinkReport> reports = new TreeMap<>();
    private Topology topology = cluster("a b c");

    /** Each argument has the nodes of one shard. All are live, and report no failure. */
    private Topology cluster(String... nodesByShard) {
        reports.clear();
        List<Shard> shards = new ArrayList<>();
        for (String names : nodesByShard) {
            String shard = "0" + (shards.size() + 1);
            List<ShardNode> nodes = Stream.of(names.split(" "))
                    .map(name -> new ShardNode(name,
                            Optional.of(NodeInfo.of(name, name, name, "", 0, Map.of(), Map.of("shard", shard)))))
                    .toList();
            nodes.forEach(node -> cut(node.name()));
            shards.add(new Shard(shard, shards.size() + 1, 1, ShardState.ACTIVE, nodes));
        }
        return new Topology(shards, List.of(), "01");
    }

    private void cut(String node, String... unreachable) {
        reports.put(node,
                new LinkReport(node, List.of(unreachable), List.of(), List.of(), LinkReport.Disk.WELL, false, false));
    }

    private void report(String node, LinkReport.Disk disk, List<String> silentBrokers, List<String> reachedBrokers) {
        reports.put(node, new LinkReport(node, List.of(), silentBrokers, reachedBrokers, disk, false, false));
    }

    private LinkGraph graph() {
        return new LinkGraph(topology, reports);
    }

    private List<String> troubled() {
        return reports.keySet().stream().filter(node -> graph().troubleOf(node).isPresent()).toList();
    }

    @Test
    void aNodeThatNoPeerReachesLeavesAndIsNotWaitedFor() {
        cut("a", "c");
        assertThat(troubled()).as("a gets the parts of c from b").isEmpty();
        assertThat(graph().isAway("c", "a")).isFalse();

        cut("b", "c");
        assertThat(troubled()).containsExactly("c");
        assertThat(graph().isAway("c", "a")).isTrue();
        assertThat(graph().failures()).containsExactly("Node a cannot reach the interserver port of c.",
                "Node b cannot reach the interserver port of c.");
    }

    /** Else it would make the parts of the healthy nodes again, and put copies in their place that nobody can fetch. */
    @Test
    void aNodeThatReachesNobodyLeavesAndGivesNobodyUp() {
        cut("a", "b", "c");

        assertThat(troubled()).containsExactly("a");
        assertThat(graph().isAway("b", "a")).isFalse();
    }

    @Test
    void ofTwoReplicasTheOneStaysThatTheOtherCanFetchFrom() {
        topology = cluster("a b");
        cut("b", "a");
        assertThat(troubled()).containsExactly("a");

        reports.put("a", new LinkReport("a", List.of("b"), List.of(), List.of(), LinkReport.Disk.WELL, false, true));
        assertThat(troubled()).as("the one that is at work already").containsExactly("a");
        cut("b");
        assertThat(troubled()).as("also if the other could pass its parts on, since it lacks the newest")
                .containsExactly("a");
    }

    @Test
    void noNodeLeavesItsWorkToOneThatDeclinesItOrDoesNotReport() {
        topology = cluster("a b");
        reports.put("a", new LinkReport("a", List.of("b"), List.of(), List.of(), LinkReport.Disk.WELL, true, false));
        assertThat(troubled()).containsExactly("a");

        reports.remove("a");
        cut("b", "a");
        assertThat(troubled()).isEmpty();
    }

    @Test
    void aNodeLeavesIfOnlyOthersReachAShard() {
        topology = cluster("a b", "c d");
        cut("a", "c");
        assertThat(troubled()).isEmpty();
        cut("a", "c", "d");
        assertThat(graph().troubleOf("a")).map(Trouble::text).contains("reaches no node of shard 02");
        cut("b", "c", "d");
        assertThat(troubled()).isEmpty();
    }

    @Test
    void aNodeLeavesForABrokerOnlyIfAnotherReachesIt() {
        report("a", LinkReport.Disk.WELL, List.of(BROKER), List.of());
        assertThat(troubled()).isEmpty();
        assertThat(graph().failures()).isEmpty();

        report("b", LinkReport.Disk.WELL, List.of(), List.of(BROKER));
        assertThat(troubled()).containsExactly("a");
        assertThat(graph().failures()).containsExactly("Node a cannot reach the Kafka broker at kafka-2:9092.");
    }

    @Test
    void aBadDiskLeavesItsTopicPartitionsEvenToAnotherShard() {
        topology = cluster("a", "b");
        report("a", LinkReport.Disk.FULL, List.of(), List.of());
        assertThat(troubled()).containsExactly("a");
        assertThat(graph().isReplaced("a")).isTrue();

        report("b", LinkReport.Disk.HANGING, List.of(), List.of());
        assertThat(troubled()).isEmpty();
    }

    /** The nodes take their steps in a random order, while the links change a few times. */
    @Test
    void oneReplicaStaysAndTheNodesSettleWhateverFails() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<String> nodes = List.of("a", "b", "c", "d", "e").subList(0, 2 + random.nextInt(4));
            topology = cluster(String.join(" ", nodes));
            Map<String, SelfDrain> drains = new HashMap<>();
            long nowNs = 0;
            for (int change = 0; change < 3; change++) {
                double loss = random.nextDouble();
                nodes.forEach(node -> reports.put(node, new LinkReport(node,
                        nodes.stream().filter(other -> !other.equals(node) && random.nextDouble() < loss).toList(),
                        List.of(), List.of(),
                        random.nextInt(8) == 0 ? LinkReport.Disk.FULL : LinkReport.Disk.WELL, false,
                        graph().isDrained(node))));
                for (int round = 0; round < 30; round++) {
                    nowNs += Duration.ofSeconds(3).toNanos();
                    step(nodes, drains, nowNs, random);
                    assertThat(nodes).as("seed %d", seed).anyMatch(node -> !graph().isDrained(node));
                }
                assertThat(nodes.stream().filter(graph()::isDrained)).as("seed %d: %s", seed, reports)
                        .isEqualTo(troubled());
            }
        }
    }

    private void step(List<String> nodes, Map<String, SelfDrain> drains, long nowNs, Random random) {
        List<String> order = new ArrayList<>(nodes);
        Collections.shuffle(order, random);
        for (String node : order) {
            SelfDrain next = drains.getOrDefault(node, SelfDrain.NONE)
                    .next(graph().troubleOf(node), graph().isReplaced(node), nowNs);
            drains.put(node, next);
            reports.computeIfPresent(node, (_, report) -> report.drained(next.isDrained()));
        }
    }

    @Test
    void theReportsAreStoredByCompareAndSetAndCountOnlyForTheirProcess() {
        try (Znodes znodes = new MemoryZooKeeper(InstantSource.system()).connect()) {
            cut("a", "b");
            LinkReports empty = LinkReports.read(znodes);
            LinkReport ofFormerProcess = new LinkReport("former", List.of(), List.of(BROKER), List.of(),
                    LinkReport.Disk.FULL, false, true);
            empty.with("a", reports.get("a")).with("b", ofFormerProcess).write(znodes);

            assertThatThrownBy(() -> empty.with("c", reports.get("c")).write(znodes))
                    .isInstanceOf(ZnodeConflictException.class);
            assertThat(LinkReports.read(znodes).byNode()).containsEntry("b", ofFormerProcess);
            assertThat(LinkReports.read(znodes).ofLive(topology).byNode()).isEqualTo(Map.of("a", reports.get("a")));
        }
    }
}
