package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Decoding on the pool only saves time: a consumer stores and counts exactly what it does when it decodes every message itself. */
final class DecodeAheadTest {
    private static final List<TopicPartition> PARTITIONS = List.of(LoopFixture.P1, LoopFixture.P0);

    /** @param rows by topic partition, in the order in which they were stored */
    private record Outcome(Map<Long, List<String>> rows, List<Long> nextOffsets, List<Counters> counters,
            List<String> rejected, long messagesCommitted) {}

    enum Trouble {
        NONE, EMPTY_MESSAGES, SEVERAL_ROWS, BROKEN_MESSAGES, DELIVERED_TWICE, VIEW_SKIPS, VIEW_STOPS
    }

    @ParameterizedTest
    @EnumSource(Trouble.class)
    void theRowsAndLedgersAreThoseOfAConsumerWithoutAPool(Trouble trouble) {
        ThreadPool pool = new ThreadPool("decode", 2);
        pool.close(); // the caller now runs all pieces, so the test has one thread
        for (int maxRows : List.of(1000, 23)) {
            assertThat(consume(trouble, maxRows, pool)).isEqualTo(consume(trouble, maxRows, ThreadPool.NONE));
        }
    }

    private static Outcome consume(Trouble trouble, int maxRows, ThreadPool pool) {
        World world = new World();
        LoopFixture f = new LoopFixture(world, "node1", new BlockLimits(maxRows, 1 << 24, Duration.ofSeconds(2)),
                ErrorMode.DEAD_LETTER_QUEUE, 0, ResetPolicy.EARLIEST, new Random(1), world.kafka(), pool);
        f.sink.view = new PickyView();
        f.source.hasBatches = true;
        f.source.maxPerPartition = 32;
        f.source.isStuttering = trouble == Trouble.DELIVERED_TWICE;
        f.source.assign(PARTITIONS);
        for (TopicPartition partition : PARTITIONS) {
            for (int offset = 0; offset < 75; offset++) {
                world.kafka().append(partition, message(trouble, offset));
            }
            world.kafka().appendHole(partition);
        }
        f.steps(60);

        assertThat(f.source.copiedSlices > 0).isEqualTo(pool.threadCount() > 0);
        // The last message of a block may take it past its limit.
        assertThat(world.store().blocks()).isNotEmpty()
                .allMatch(block -> block.rowCount() <= maxRows + (trouble == Trouble.SEVERAL_ROWS ? 2 : 0));
        return new Outcome(rows(world), PARTITIONS.stream().map(each -> f.ledger(each).nextOffset()).toList(),
                PARTITIONS.stream().map(each -> f.ledger(each).counters()).toList(),
                Stream.of(ErrorPolicy.values())
                        .flatMap(policy -> world.store().rejected(policy).stream())
                        .sorted()
                        .toList(),
                f.log.status().counts().messagesCommitted());
    }

    private static String message(Trouble trouble, int offset) {
        String plain = LoopFixture.json(offset);
        return switch (trouble) {
            case NONE, DELIVERED_TWICE -> plain;
            case EMPTY_MESSAGES -> offset % 20 < 7 ? "" : plain;
            case SEVERAL_ROWS -> plain.repeat(1 + offset % 3);
            case BROKEN_MESSAGES -> offset % 21 == 12 || offset == 69 ? "{broken" : plain;
            case VIEW_SKIPS -> offset == 42 ? PickyView.poison(ErrorPolicy.SKIP) : plain;
            case VIEW_STOPS -> offset == 42 ? PickyView.poison(ErrorPolicy.STOP) : plain;
        };
    }

    private static Map<Long, List<String>> rows(World world) {
        Map<Long, List<String>> rows = new TreeMap<>();
        for (Block block : world.store().blocks()) {
            for (int row = 0; row < block.rowCount(); row++) {
                rows.computeIfAbsent(((LongColumn) block.column("_partition")).valueAt(row), _ -> new ArrayList<>())
                        .add(((LongColumn) block.column("_offset")).valueAt(row) + " "
                                + ((StringColumn) block.column("name")).stringAt(row));
            }
        }
        return rows;
    }
}
