package io.millrace.sql.aggregate.quantile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class RankSelectionTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void putsAtEachRankWhatASortPutsThere() {
        Random random = new Random(SEED);
        List<IntToLongFunction> kinds = List.of(_ -> random.nextLong(), _ -> random.nextInt(3), i -> i, i -> -i,
                i -> i % 100, _ -> Long.MAX_VALUE, _ -> Long.MAX_VALUE + random.nextInt(2),
                _ -> random.nextInt(100) == 0 ? random.nextLong() : 7);
        for (int round = 0; round < 400; round++) {
            int count = 1 + random.nextInt(1 << random.nextInt(15));
            long[] values = new long[count + 2];
            Arrays.setAll(values, kinds.get(round % kinds.size()));
            long[] sorted = values.clone();
            Arrays.sort(sorted, 0, count);
            int[] ranks = random.ints(1 + random.nextInt(6), -count / 8, count + count / 8)
                    .map(rank -> Math.clamp(rank, 0, count - 1))
                    .toArray();

            RankSelection.place(values, count, ranks);

            for (int rank : ranks) {
                assertThat(values[rank]).as("seed %d, round %d", SEED, round).isEqualTo(sorted[rank]);
            }
            Arrays.sort(values, 0, count);
            assertThat(Arrays.mismatch(values, sorted)).as("seed %d, round %d", SEED, round).isEqualTo(-1);
        }
    }
}
