package io.millrace.server.formatschema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RecentAnswersTest {
    @Test
    void forgetsWhatWasUsedLeastRecently() {
        RecentAnswers<Integer, String> cache = new RecentAnswers<>(250_000);
        cache.put(1, "a", 100_000);
        cache.put(2, "b", 100_000);
        cache.put(2, "b", 100_000);
        assertThat(cache.find(1)).isEqualTo("a");
        cache.put(3, "c", 100_000);
        assertThat(Stream.of(1, 2, 3).filter(key -> cache.find(key) != null)).containsExactly(1, 3);
    }
}
