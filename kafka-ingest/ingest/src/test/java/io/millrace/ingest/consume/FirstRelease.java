package io.millrace.ingest.consume;

import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * Nodes of the release that knew no Kafka clusters: for them there is one path of ledgers, and a ledger of another topic is of one that was
 * created again.
 */
final class FirstRelease {
    private FirstRelease() {}

    static LoopFixture node(World world, String node) {
        return node(world, node, new BlockLimits(1000, 1 << 20, Duration.ofSeconds(7)), new Random(1));
    }

    static LoopFixture node(World world, String node, BlockLimits limits, Random random) {
        return new LoopFixture(world, node, limits, ErrorMode.DEFAULT, 0, ResetPolicy.EARLIEST, random,
                new NoClusters(world.kafka()));
    }

    private record NoClusters(TopicIds brokers) implements TopicIds {
        @Override
        public Optional<String> lookup(String topic) {
            return brokers.lookup(topic);
        }
    }
}
