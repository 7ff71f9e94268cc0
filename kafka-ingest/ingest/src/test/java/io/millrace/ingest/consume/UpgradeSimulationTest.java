package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MultiFault;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An upgrade from the first release, with virtual time: before and after it, topic partitions move between nodes, with and without notice,
 * topics are deleted and created again, connections to ZooKeeper are lost, and, with every second seed, another Kafka cluster has a group
 * and a topic of equal names. No message is ever stored twice, and in the end every message of the topics that are there is stored.
 */
final class UpgradeSimulationTest {
    private static final int PARTITIONS = 2;
    private static final int NODES = 2;
    private static final int ROUNDS = 1200;

    /** The nodes that read from one Kafka cluster. */
    private static final class Side {
        private final String name;
        private final World world;
        private final Random random;
        /** Lets the other nodes act while one is about to write. */
        private final Runnable others;
        private final List<LoopFixture> nodes = new ArrayList<>();
        /** Who has a topic partition, as the group sees it. */
        private final Map<TopicPartition, Integer> owners = new HashMap<>();
        /** Of the topic that is there now. */
        private final Set<Long> produced = new HashSet<>();
        private final Set<LoopFixture> inStep = new HashSet<>();
        private long produceCount;
        private int topicCount;

        Side(String name, World world, Random random, Runnable others) {
            this.others = others;
            this.name = name;
            this.world = world;
            this.random = random;
            world.kafka().cluster = name;
            world.kafka().topicId = name + "-topic-0";
            for (int i = 0; i < NODES; i++) {
                nodes.add(prepared(FirstRelease.node(world, name + i, limits(), random)));
            }
            for (int p = 0; p < PARTITIONS; p++) {
                assign(partition(p), p % NODES);
            }
        }

        private static BlockLimits limits() {
            return new BlockLimits(40, 1 << 20, Duration.ofSeconds(2));
        }

        private LoopFixture prepared(LoopFixture node) {
            node.source.maxPerPartition = 7;
            node.znodes.lagBehind(random.nextInt(8));
            node.znodes.injectFaults(_ -> {
                if (random.nextInt(8) == 0) {
                    others.run();
                }
                return switch (random.nextInt(60)) {
                    case 0 -> MultiFault.NOT_SENT;
                    case 1 -> MultiFault.LOST_BEFORE_APPLY;
                    case 2 -> MultiFault.LOST_AFTER_APPLY;
                    case 3 -> MultiFault.DELAYED;
                    default -> MultiFault.NONE;
                };
            });
            return node;
        }

        private static TopicPartition partition(int p) {
            return new TopicPartition(LoopFixture.TOPIC, p);
        }

        private void assign(TopicPartition partition, int to) {
            owners.put(partition, to);
            nodes.get(to).source.assign(List.of(partition));
        }

        /** All nodes are killed, and started with this release. */
        void upgrade() {
            for (int i = 0; i < NODES; i++) {
                nodes.set(i, prepared(new LoopFixture(world, name + i, limits(), ErrorMode.DEFAULT, 0,
                        ResetPolicy.EARLIEST, random)));
            }
            Map.copyOf(owners).forEach(this::assign);
        }

        void step() {
            for (int i = random.nextInt(4); i > 0; i--) {
                world.kafka().append(partition(random.nextInt(PARTITIONS)), LoopFixture.json(produceCount));
                produced.add(produceCount++);
            }
            TopicPartition partition = partition(random.nextInt(PARTITIONS));
            int from = owners.get(partition);
            int to = random.nextInt(NODES);
            switch (random.nextInt(120)) {
                case 0, 1 -> {
                    if (to != from) {
                        nodes.get(from).source.revoke(List.of(partition));
                        step(nodes.get(from));
                        assign(partition, to);
                    }
                }
                case 2 -> {
                    if (to != from) {
                        assign(partition, to);
                        step(nodes.get(to));
                        nodes.get(from).source.lose(List.of(partition));
                    }
                }
                case 3 -> world.zooKeeper().deliverDelayed();
                case 4 -> recreateWhileNobodyConsumes();
                case 5 -> recreate();
                default -> {
                }
            }
            stepNodes();
        }

        void stepNodes() {
            for (LoopFixture node : List.copyOf(nodes)) {
                if (random.nextBoolean()) {
                    step(node);
                }
            }
        }

        private void step(LoopFixture node) {
            if (inStep.add(node)) {
                try {
                    node.loop.step();
                } finally {
                    inStep.remove(node);
                }
            }
        }

        void calmDown() {
            nodes.forEach(node -> {
                node.znodes.lagBehind(0);
                node.znodes.injectFaults(_ -> MultiFault.NONE);
            });
        }

        private void recreateWhileNobodyConsumes() {
            owners.forEach((partition, owner) -> nodes.get(owner).source.revoke(List.of(partition)));
            nodes.forEach(this::step);
            nodes.forEach(this::step);
            recreate();
            Map.copyOf(owners).forEach((partition, _) -> assign(partition, random.nextInt(NODES)));
        }

        private void recreate() {
            world.kafka().recreate(name + "-topic-" + ++topicCount);
            produced.clear();
        }

        Map<Long, Integer> stored() {
            Map<Long, Integer> times = new HashMap<>();
            for (Block block : world.store().blocks()) {
                LongColumn ids = (LongColumn) block.column("id");
                for (int i = 0; i < block.rowCount(); i++) {
                    times.merge(ids.valueAt(i), 1, Integer::sum);
                }
            }
            return times;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void noMessageIsStoredTwiceAcrossTheUpgrade(long seed) {
        Random random = new Random(seed);
        List<Side> sides = new ArrayList<>();
        World here = new World();
        Runnable others = () -> sides.forEach(Side::stepNodes);
        sides.add(new Side("here", here, random, others));
        if (seed % 2 == 0) {
            sides.add(new Side("there", new World(new FakeKafka(), here.ticker(), here.zooKeeper(),
                    new StoreSink.Store(), here.tokens()), random, others));
        }
        run(sides, random.nextInt(ROUNDS / 2));
        sides.forEach(Side::upgrade);
        run(sides, ROUNDS / 4);
        sides.forEach(Side::calmDown);
        for (int calm = 0; calm < 60; calm++) {
            sides.forEach(side -> side.nodes.forEach(LoopFixture::flush));
        }
        for (Side side : sides) {
            Map<Long, Integer> stored = side.stored();
            assertThat(stored).as("seed %s", seed).allSatisfy((id, times) -> assertThat(times).isEqualTo(1));
            assertThat(stored.keySet()).as("seed %s %s", seed, side.name).containsAll(side.produced);
        }
    }

    private static void run(List<Side> sides, int rounds) {
        for (int round = 0; round < rounds; round++) {
            sides.forEach(Side::step);
        }
    }
}
