package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConditionCacheTest {
    private final ConditionCache cache = new ConditionCache();

    @Test
    void knowsOnlyWhatWasNotedForTheSameCondition() {
        cache.of("a", 3).note(0, false);
        cache.of("a", 3).note(1, true);

        assertThat(IntStream.range(0, 3).filter(cache.of("a", 3)::hasNoRow)).containsExactly(0);
        assertThat(IntStream.range(0, 3).filter(cache.of("a", 3)::hasRow)).containsExactly(1);
        assertThat(cache.of("b", 3).hasNoRow(0)).isFalse();
    }

    @Test
    void forgetsTheConditionThatWasNotAskedForLongest() {
        IntStream.range(0, ConditionCache.MOST).forEach(number -> cache.of("c" + number, 1).note(0, false));
        cache.of("c0", 1).note(0, false);

        cache.of("new", 1).note(0, false);

        assertThat(cache.of("c0", 1).hasNoRow(0)).isTrue();
        assertThat(cache.of("c2", 1).hasNoRow(0)).isTrue();
        assertThat(cache.of("c1", 1).hasNoRow(0)).isFalse();
    }
}
