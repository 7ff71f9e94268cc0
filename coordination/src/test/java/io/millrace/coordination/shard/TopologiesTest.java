package io.millrace.coordination.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ddl.NodeRemoval;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.memory.Transit;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.znode.ZnodeOp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TopologiesTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ManualTicker ticker = new ManualTicker();
    /** Where a search finds replicas. */
    private final Map<String, String> replicas = new HashMap<>();
    private int starts;

    /** One run of a node, with its fence raised. */
    private final class Node {
        final List<String> reads = new ArrayList<>();
        final MemoryZnodes znodes = zooKeeper.connect(new Transit() {
            @Override
            public int readsTogether(ZnodeCall call, int readsLeft) {
                reads.add("one of many");
                return 1;
            }

            @Override
            public void request(ZnodeCall call) {
                reads.add(call.path());
            }
        });
        final NodeInfo info;
        final Topologies topologies;

        Node(String name, String installationId, String shard, OptionalInt weight) {
            info = NodeInfo.of(name, installationId, "run" + ++starts, "1", 0, Map.of(), Map.of("shard", shard));
            WriterFence.open(znodes, ticker, name, installationId, info.instanceId(), Duration.ofSeconds(1));
            topologies = new Topologies(znodes, ticker, new OwnNode(name, installationId, shard, weight),
                    stopped -> stopped.stream()
                            .filter(node -> replicas.containsKey(node.node()))
                            .collect(Collectors.toMap(node -> node.node(), node -> replicas.get(node.node()))));
        }

        Node(String name, String shard) {
            this(name, "disk of " + name, shard, OptionalInt.empty());
        }

        Node listed(int formatLevel) {
            znodes.ensurePath("/nodes");
            znodes.multi(List.of(new ZnodeOp.Create("/nodes/" + info.name(),
                    NodeInfo.CODEC.text(info.withFormatLevel(formatLevel)),
                    ZnodeOp.CreateMode.EPHEMERAL)));
            return this;
        }

        Node joined() {
            topologies.enter();
            return listed(FormatLevel.CURRENT);
        }

        /** Such as {@code 01:a,(b) 02:c}, with stopped nodes in parentheses. */
        String sees() {
            return topologies.current()
                    .shards()
                    .stream()
                    .map(shard -> shard.name() + ":" + shard.nodes()
                            .stream()
                            .map(node -> node.live().isPresent() ? node.name() : "(" + node.name() + ")")
                            .collect(Collectors.joining(",")))
                    .collect(Collectors.joining(" "));
        }

        void stop() {
            znodes.close();
        }
    }

    @Test
    void namesAreOrderedAsPeopleCount() {
        List<String> ordered = List.of("", "01", "1", "1a", "2", "10", "99999999999999999999", "a", "s2", "s2r9",
                "s2r10", "s10");
        assertThat(ordered.reversed().stream().sorted(NaturalOrder::compare)).containsExactlyElementsOf(ordered);
        Node node = new Node("n10", "10").joined();
        new Node("n9", "10").joined();
        new Node("x", "2").joined();
        assertThat(node.sees()).isEqualTo("2:x 10:n9,n10");
        assertThat(node.topologies.current().own().number()).isEqualTo(2);
    }

    @Test
    void aShardCountsFromItsEntryUntilItsLastNodeIsDropped() {
        Node a = new Node("a", "01").joined();
        Node b = new Node("b", "02").listed(FormatLevel.CURRENT);
        assertThat(a.topologies.current().isOneShard()).isTrue();
        b.topologies.enter();
        assertThat(a.sees()).isEqualTo("01:a 02:b");
        b.stop();
        assertThat(a.sees()).isEqualTo("01:a 02:(b)");
        new NodeRemoval(a.znodes).remove("b");
        assertThat(a.sees()).isEqualTo("01:a");
    }

    @Test
    void stoppedNodesThatEnteredNothingAreFoundByTheirReplicas() {
        new Node("stopped", "03").stop();
        new Node("stopped", "03").stop();
        Node a = new Node("a", "01").listed(FormatLevel.CURRENT);
        assertThat(a.sees()).isEqualTo("01:a");
        replicas.put("stopped", "03");
        a.topologies.tablesChanged();
        assertThat(a.sees()).isEqualTo("01:a 03:(stopped)");
        a.topologies.enter();
        replicas.clear();
        a.topologies.tablesChanged();
        assertThat(a.sees()).as("what was found is written").isEqualTo("01:a 03:(stopped)");
    }

    @Test
    void aDirectoryUnderANewNameIsOneNodeButItsRunningCopyIsAnother() {
        Node a = new Node("a", "01").joined();
        new Node("b", "disk", "02", OptionalInt.empty()).joined().stop();
        new Node("c", "disk", "02", OptionalInt.empty()).joined();
        assertThat(a.sees()).isEqualTo("01:a 02:c");
        new Node("d", "disk", "02", OptionalInt.empty()).joined();
        assertThat(a.sees()).isEqualTo("01:a 02:c,d");
    }

    @Test
    void aShardIsSealedOnlyWhileItIsLeaving() {
        Node a = new Node("a", "01").joined();
        Node b = new Node("b", "02").joined();
        a.topologies.seal("02");
        assertThat(b.topologies.fresh().own().isSealed()).isFalse();

        a.topologies.setState("02", ShardState.LEAVING);
        a.topologies.seal("02");
        a.topologies.setState("02", ShardState.LEAVING);
        assertThat(new Node("c", "02").joined().topologies.current().own().isSealed()).isTrue();

        a.topologies.setState("02", ShardState.ACTIVE);
        a.topologies.setState("02", ShardState.LEAVING);
        assertThat(b.topologies.fresh().own().isSealed()).isFalse();
    }

    @Test
    void anEmptiedShardStaysSoUntilItsLastNodeIsDropped() {
        Node a = new Node("a", "01").joined();
        new Node("b", "02").joined().stop();
        a.topologies.remove("02");
        assertThatThrownBy(() -> a.topologies.setState("01", ShardState.LEAVING)).isInstanceOf(ConflictException.class);
        assertThatThrownBy(() -> a.topologies.remove("03")).isInstanceOf(ConflictException.class);
        for (String name : List.of("b", "c")) {
            Node node = new Node(name, "02").joined();
            assertThat(node.sees()).isEqualTo("01:a");
            assertThat(node.topologies.current().isOneShard()).isFalse();
            assertThat(node.topologies.current().own().isEmptied()).isTrue();
            node.stop();
        }
        assertThat(a.topologies.current().isOneShard()).isTrue();
        Stream.of("b", "c").forEach(new NodeRemoval(a.znodes)::remove);
        a.topologies.forgetDropped();
        new Node("b", "02").joined();
        assertThat(a.sees()).isEqualTo("01:a 02:b");
    }

    @Test
    void onlyANodeThatStatesAWeightSetsIt() {
        Node a = new Node("a", "x", "01", OptionalInt.of(3)).joined();
        new Node("b", "01").joined();
        assertThat(a.topologies.current().own().weight()).isEqualTo(3);
        new Node("c", "y", "01", OptionalInt.of(2)).joined();
        assertThat(a.topologies.current().own().weight()).isEqualTo(2);
    }

    @Test
    void aLostWriteIsRepeatedAndARestartWritesNothing() {
        Node a = new Node("a", "01");
        a.znodes.failNextMulti(
                List.of(MultiFault.NONE, MultiFault.LOST_BEFORE_APPLY, MultiFault.NONE, MultiFault.LOST_AFTER_APPLY));
        a.joined().stop();
        new Node("a", "01").joined();
        assertThat(zooKeeper.read(ShardRoster.PATH).orElseThrow().version()).isZero();
    }

    @Test
    void aNodeThatComesBackCostsOneReadAndNoChangeCostsNone() {
        Node a = new Node("a", "01").joined();
        List<Node> others = Stream.of("b", "c", "d", "e").map(name -> new Node(name, "02").joined()).toList();
        others.getFirst().stop();
        Topology before = a.topologies.current();
        a.reads.clear();
        assertThat(a.topologies.current()).isSameAs(before);
        assertThat(a.reads).isEmpty();
        new Node("b", "02").joined();
        assertThat(a.topologies.lastSeen()).containsSame(before);
        assertThat(a.reads).isEmpty();
        assertThat(a.sees()).isEqualTo("01:a 02:b,c,d,e");
        assertThat(a.reads).containsOnlyOnce("one of many").doesNotContain(ShardRoster.PATH);
    }

    @Test
    void aRestartBetweenTwoLooksIsNoticed() {
        Node a = new Node("a", "01").joined();
        Node b = new Node("b", "02").joined();
        assertThat(a.sees()).isEqualTo("01:a 02:b");
        b.stop();
        NodeInfo again = new Node("b", "02").joined().info;
        assertThat(a.topologies.current().shards().getLast().liveNodes()).containsExactly(again);
    }

    @Test
    void aLostNoticeIsMadeUpForAndWithoutZooKeeperTheLastTopologyHolds() {
        Node a = new Node("a", "01").joined();
        assertThat(a.sees()).isEqualTo("01:a");
        a.znodes.muteWatches(true);
        new Node("b", "02").joined();
        assertThat(a.sees()).isEqualTo("01:a");
        ticker.advance(Topologies.MAX_AGE);
        assertThat(a.sees()).isEqualTo("01:a 02:b");
        new Node("c", "03").joined();
        assertThat(a.topologies.fresh().names()).containsExactly("01", "02", "03");
        a.znodes.disconnect();
        ticker.advance(Topologies.MAX_AGE);
        assertThat(a.sees()).isEqualTo("01:a 02:b 03:c");
        assertThatThrownBy(a.topologies::fresh).isInstanceOf(RetriableException.class);
    }

    @Test
    void theRosterIsThatOfTheGoldenFile() throws IOException {
        Node a = new Node("a", "disk of a", "2", OptionalInt.of(3)).joined();
        new Node("b", "10").joined();
        new Node("c", "11").joined();
        a.topologies.setState("10", ShardState.LEAVING);
        a.topologies.remove("11");
        try (InputStream in = TopologiesTest.class.getResourceAsStream("/golden/topology-v1.txt")) {
            String golden = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            assertThat(zooKeeper.read(ShardRoster.PATH).orElseThrow().text()).isEqualTo(golden);
            assertThat(ShardRoster.decode(golden).encode()).isEqualTo(golden);
        }
    }
}
