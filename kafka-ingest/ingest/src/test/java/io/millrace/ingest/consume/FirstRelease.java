package io.millrace.ingest.consume;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Nodes of the release that knew no Kafka clusters: for them there is one path of ledgers, and a ledger of another topic is of one that was
 * created again. As long as one of them is known, the cluster has the first format level.
 */
final class FirstRelease {
    private FirstRelease() {}

    static LoopFixture node(World world, String node) {
        return node(world, node, new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), new Random(1));
    }

    static LoopFixture node(World world, String node, BlockLimits limits, Random random) {
        world.zooKeeper().connect().ensurePath("/writers");
        commit(world, new ZnodeOp.Create(writer(node), new ValueFormat("writer", 1)
                .encode(new Fields().with("installation", "first-" + node).with("instance", "run")),
                CreateMode.PERSISTENT));
        return new LoopFixture(world, node, limits, ErrorMode.DEFAULT, 0, ResetPolicy.EARLIEST, random,
                new NoClusters(world.kafka()));
    }

    /** The node is gone, or has started with today's release. */
    static void ends(World world, String node) {
        commit(world, new ZnodeOp.Delete(writer(node), Znodes.ANY_VERSION));
    }

    /** Beside the fence of the fixture, which tells today's level. */
    private static String writer(String node) {
        return "/writers/" + node + "-as-first-release";
    }

    private static void commit(World world, ZnodeOp op) {
        try (MemoryZnodes znodes = world.zooKeeper().connect()) {
            List<String> _ = znodes.multi(List.of(op));
        }
    }

    private record NoClusters(TopicIds brokers) implements TopicIds {
        @Override
        public Optional<String> lookup(String topic) {
            return brokers.lookup(topic);
        }
    }
}
