package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentSearchesTest {
    private RecentSearches recent = RecentSearches.NONE;
    private int readCount;

    /** The granule that has a value is the sum of column and value. */
    private int[] search(int columnId, int value) {
        recent = recent.with(columnId, value, 10);
        IntPredicate mayContain = recent.remembering(granule -> {
            readCount++;
            return granule == columnId + value;
        });
        return IntStream.range(0, 10).filter(mayContain).toArray();
    }

    @Test
    void readsEachGranuleOnceForAColumnAndValue() {
        for (int round = 0; round < 2; round++) {
            assertThat(search(1, 2)).containsExactly(3);
            assertThat(search(1, 3)).containsExactly(4);
            assertThat(search(5, 2)).containsExactly(7);
        }
        assertThat(readCount).isEqualTo(30);
    }

    @Test
    void forgetsTheOldestOfFive() {
        IntStream.of(0, 1, 2, 3, 4, 1).forEach(value -> search(0, value));
        assertThat(readCount).isEqualTo(50);
        assertThat(search(0, 0)).containsExactly(0);
        assertThat(readCount).isEqualTo(60);
    }
}
