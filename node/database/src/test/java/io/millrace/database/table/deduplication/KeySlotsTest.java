package io.millrace.database.table.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeySlotsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aFullTableFindsEveryKeyAndFewOthers(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<long[]> additions = new ArrayList<>();
        try (KeySlots slots = new KeySlots(200_000)) {
            while (slots.room() > 0) {
                long[] hashes = random.longs(Math.min(slots.room(), random.nextInt(1, 3000))).toArray();
                // The first bucket's slots look unused, and the last bucket overflows into it.
                Arrays.fill(hashes, 0, Math.min(hashes.length, 3), additions.size() % 2 == 0 ? 0 : -1);
                slots.add(hashes, 10L * additions.size(), 10L * additions.size() + 5);
                additions.add(hashes);
                if (random.nextInt(2) == 0) {
                    slots.endStretch();
                }
            }
            for (int i = 0; i < additions.size(); i++) {
                for (long hash : additions.get(i)) {
                    OffsetRanges found = find(slots, hash);
                    if (!found.overlaps(10L * i, 10L * i) || !found.overlaps(10L * i + 5, 10L * i + 5)) {
                        throw new AssertionError("hash " + hash + " of addition " + i + " is missed");
                    }
                }
            }
            assertThat(random.longs(100_000).filter(hash -> !find(slots, hash).isEmpty()).count()).isLessThan(10);
        }
    }

    private static OffsetRanges find(KeySlots slots, long hash) {
        OffsetRanges found = new OffsetRanges();
        slots.find(new long[] {hash}, 1, found);
        return found;
    }

    @Test
    void rangesThatOverlapBecomeOne() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++) {
            OffsetRanges ranges = new OffsetRanges();
            BitSet model = new BitSet();
            for (int i = 0; i < 12; i++) {
                int first = random.nextInt(100);
                int last = first + random.nextInt(12);
                assertThat(ranges.overlaps(first, last)).isEqualTo(!model.get(first, last + 1).isEmpty());
                ranges.add(first, last);
                model.set(first, last + 1);
            }
        }
    }

    @Test
    void indexesTogetherKeepToTheLimit() {
        IndexMemory memory = new IndexMemory(10 << 20);
        KeySlots first = memory.allocate(300_000);
        KeySlots second = memory.allocate(5_000_000);

        assertThat(first.capacity()).isGreaterThan(600_000);
        assertThat(second.capacity()).isBetween(1_000_000L, 2_000_000L);
        assertThat(memory.usedBytes()).isLessThan((10 << 20) + 100_000);
        memory.free(first);
        memory.free(second);
        assertThat(memory.usedBytes()).isZero();
    }
}
