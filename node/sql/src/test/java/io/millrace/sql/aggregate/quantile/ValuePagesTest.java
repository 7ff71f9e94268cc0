package io.millrace.sql.aggregate.quantile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.aggregate.quantile.ValuePages.Page;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValuePagesTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void findsWhatASortFindsEvenIfTheSampleMisleads() {
        Random random = new Random(SEED);
        List<IntToLongFunction> kinds = List.of(_ -> random.nextLong(), _ -> random.nextInt(3), i -> -i, _ -> 7,
                _ -> Long.MAX_VALUE + random.nextInt(2));
        for (int round = 0; round < 40; round++) {
            long[] values = new long[20_000 + random.nextInt(20_000)];
            Arrays.setAll(values, kinds.get(round % kinds.size()));
            int split = random.nextInt(values.length);
            List<Page> pages = List.of(new Page(values.clone(), split),
                    new Page(Arrays.copyOfRange(values, split, values.length), values.length - split));
            int[] ranks = random.ints(round % 3 == 0 ? 20 : 3, -2000, values.length + 2000)
                    .map(rank -> Math.clamp(rank, 0, values.length - 1))
                    .sorted()
                    .toArray();
            Arrays.sort(values);

            assertThat(new ValuePages(pages, values.length, round % 2 == 0 ? 256 : 0).valuesAt(ranks))
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(IntStream.of(ranks).mapToLong(rank -> values[rank]).toArray());
        }
    }
}
