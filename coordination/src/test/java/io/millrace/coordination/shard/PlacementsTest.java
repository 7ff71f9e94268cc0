package io.millrace.coordination.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.Znodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PlacementsTest {
    private static final UUID TABLE = new UUID(1, 2);

    private final Znodes znodes = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH)).connect();
    private final ManualTicker ticker = new ManualTicker();
    private final Placements placements = new Placements(znodes, ticker);

    private static Placement spread(int... weights) {
        SequencedMap<String, Integer> shards = new LinkedHashMap<>();
        for (int weight : weights) {
            shards.put(String.valueOf((char) ('a' + shards.size())), weight);
        }
        return Placement.spread("cityHash64(id)", shards);
    }

    @Test
    void theKeyModuloTheTotalWeightChoosesTheShard() {
        Placement placement = spread(1, 0, 2);
        for (int key = 0; key < 10_000; key++) {
            assertThat(placement.shardOf(key % placement.slotCount())).isEqualTo(key % 3 == 0 ? "a" : "c");
        }
    }

    @Test
    void textIsThatOfTheGoldenFile() throws IOException {
        Placement placement = spread(1, 1).withSlots(List.of(0, 2), "c").withMoves(7).frozen("n1");
        try (InputStream in = getClass().getResourceAsStream("/golden/placement-v1.txt")) {
            String file = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(placement.encode()).isEqualTo(file);
            assertThat(Placement.decode(file, "")).isEqualTo(placement);
        }
    }

    @Test
    void anySlotsAreReadAsTheyWereWritten() {
        Random random = new Random(1);
        Placement placement = spread(3, 1, 5);
        for (int move = 0; move < 20; move++) {
            placement = placement.withSlots(random.ints(50, 0, placement.slotCount()).boxed().toList(), "s" + move);
            assertThat(Placement.decode(placement.encode(), "")).isEqualTo(placement);
        }
        assertThat(Placement.decode(Placement.KEYLESS.encode(), "")).isEqualTo(Placement.KEYLESS);
    }

    @Test
    void theCachedFormChangesOnlyWithARead() {
        assertThat(placements.cached(TABLE)).isEmpty();
        znodes.multi(List.of(placements.create(TABLE, spread(1))));
        assertThat(placements.cached(TABLE)).isEmpty();
        assertThat(placements.read(TABLE)).contains(new Versioned<>(spread(1), 0)).isEqualTo(placements.cached(TABLE));
        placements.delete(TABLE);
        placements.delete(TABLE);
        assertThat(placements.cached(TABLE)).isEmpty();
    }

    @Test
    void aWriterThawsAFreezeThatLastsTooLongAndSoFencesItsMover() {
        znodes.multi(List.of(placements.create(TABLE, spread(1).frozen("n1"))));
        assertThatThrownBy(() -> placements.awaitThawed(TABLE, Deadline.after(ticker, Duration.ofSeconds(9))))
                .isInstanceOf(RetriableException.class)
                .hasMessageContaining("node n1 is moving");
        assertThat(placements.awaitThawed(TABLE, Deadline.after(ticker, Duration.ofSeconds(2))))
                .contains(new Versioned<>(spread(1), 1));
        assertThatThrownBy(() -> znodes.multi(List.of(Placements.check(TABLE, 0))))
                .isInstanceOf(ZnodeConflictException.class);
    }
}
