package io.millrace.sql.aggregate.quantile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeptValuesTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void sharedPagesGiveTheRanksOfASortAndLeaveTheSourceAlone() {
        Random random = new Random(SEED);
        QuantileNumbers numbers = new QuantileNumbers(NumberType.INT64);
        long[] values = random.longs(300_000).toArray();
        KeptValues all = new KeptValues(numbers);
        for (int from = 0; from < values.length;) {
            KeptValues piece = new KeptValues(numbers);
            int pieceFrom = from;
            for (int i = 0; i < 4; i++) {
                int end = Math.min(values.length, from + 1 + random.nextInt(random.nextBoolean() ? 50 : 30_000));
                piece.addAll(values, from, end);
                from = end;
            }
            all.merge(piece);
            assertMedian(all, Arrays.copyOf(values, from));
            assertMedian(piece, Arrays.copyOfRange(values, pieceFrom, from));
        }
    }

    private static void assertMedian(KeptValues kept, long[] values) {
        Arrays.sort(values);
        int rank = values.length / 2;
        KeptValues.Ranked ranked = kept.rank(new int[] {rank});
        assertThat(kept.totalCount()).isEqualTo(values.length);
        assertThat(ranked.words()[ranked.placeOf().applyAsInt(rank)]).as("seed %d", SEED).isEqualTo(values[rank]);
    }
}
