package io.millrace.database.table.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.memory.ManualTicker;
import io.millrace.sql.settings.SettingValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReplicaOrderTest {
    private static final List<String> NODES = List.of("east1", "west1", "west2");

    private final ManualTicker ticker = new ManualTicker();
    private final ReplicaHealth health = new ReplicaHealth(ticker);
    private final Random random = new Random(1);

    private List<String> order(String self, long turn, Map<String, String> settings) {
        return new ReplicaOrder(self, SettingValues.of(settings), health::errors, turn, random).of(NODES);
    }

    private Set<String> firstOnes(String self, Map<String, String> settings) {
        return LongStream.range(0, 50)
                .mapToObj(turn -> order(self, turn, settings).getFirst())
                .collect(Collectors.toSet());
    }

    @Test
    void theNodePrefersItselfUnlessItHasFailed() {
        assertThat(firstOnes("west2", Map.of())).containsExactly("west2");
        assertThat(firstOnes("west2", Map.of("prefer_localhost_replica", "0"))).hasSize(3);
        health.failed("west2");
        assertThat(firstOnes("west2", Map.of())).containsExactlyInAnyOrder("east1", "west1");
    }

    @Test
    void loadBalancingChoosesAmongEquals() {
        assertThat(order("other", 5, Map.of("load_balancing", "in_order"))).isEqualTo(NODES);
        assertThat(order("other", 4, Map.of("load_balancing", "round_robin"))).containsExactly("west1", "west2",
                "east1");
        assertThat(firstOnes("other", Map.of("load_balancing", "first_or_random", "load_balancing_first_offset", "1")))
                .containsExactly("west1");
        assertThat(firstOnes("west9", Map.of("load_balancing", "nearest_hostname"))).containsOnly("west1", "west2");
        assertThat(firstOnes("aneast1", Map.of("load_balancing", "hostname_levenshtein_distance")))
                .containsOnly("east1");
        assertThatThrownBy(() -> order("other", 0, Map.of("load_balancing", "best"))).hasMessageContaining("'best'");
    }

    @Test
    void errorsHalveEveryMinute() {
        IntStream.range(0, 4).forEach(_ -> health.failed("east1"));
        ticker.advance(Duration.ofSeconds(90));
        assertThat(health.errors("east1")).isEqualTo(2);
        health.failed("east1");
        ticker.advance(Duration.ofSeconds(30));
        assertThat(health.errors("east1")).isEqualTo(1);
        ticker.advance(Duration.ofDays(1));
        assertThat(health.errors("east1")).isZero();
    }
}
