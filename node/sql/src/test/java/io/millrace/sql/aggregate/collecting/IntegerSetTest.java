package io.millrace.sql.aggregate.collecting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IntegerSetTest {
    private static final long SEED = Long.getLong("seed", 1);

    @Test
    void holdsWhatAHashSetHolds() {
        Random random = new Random(SEED);
        for (int round = 0; round < 300; round++) {
            boolean isWide = random.nextBoolean();
            int shift = random.nextInt(isWide ? 56 : 24);
            IntegerSet[] sets = {new IntegerSet(isWide), new IntegerSet(isWide)};
            Set<Long> expected = new HashSet<>();
            for (int left = random.nextInt(1 << random.nextInt(12)); left > 0; left--) {
                long value = (long) random.nextInt(512) << shift;
                sets[random.nextInt(2)].add(value);
                expected.add(value);
            }

            sets[0].addAll(sets[1]);

            Set<Long> actual = new HashSet<>();
            sets[0].forEach(actual::add);
            assertThat(actual).as("seed %d, round %d", SEED, round).isEqualTo(expected);
            assertThat(sets[0].size()).as("seed %d, round %d", SEED, round).isEqualTo(expected.size());
        }
    }

    @Test
    void tellsHowMuchItGrew() {
        IntegerSet set = new IntegerSet(false);
        long grownBytes = 0;
        for (int value = 1; value <= 25_000; value++) {
            grownBytes += set.add(value);
        }
        assertThat(grownBytes).isEqualTo(32_768L * Integer.BYTES);
    }
}
