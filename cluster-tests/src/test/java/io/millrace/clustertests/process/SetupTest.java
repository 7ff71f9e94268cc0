package io.millrace.clustertests.process;

import static io.millrace.clustertests.process.Setup.LEAN;
import static io.millrace.clustertests.process.Setup.SHIPPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SetupTest {
    private static final List<String> CELLS = List.of("a", "b", "c");

    @Test
    void theHalvesSwapWithTheSeed() {
        assertThat(Setup.deal(CELLS, Setup.ofRun("", 7, false, SHIPPED)))
                .isEqualTo(Map.of(SHIPPED, List.of("a", "c"), LEAN, List.of("b")));
        assertThat(Setup.deal(CELLS, Setup.ofRun("", 8, false, SHIPPED)))
                .isEqualTo(Map.of(LEAN, List.of("a", "c"), SHIPPED, List.of("b")));
    }

    @Test
    void aShortFormHasItsOwnSetupUnlessOneIsNamed() {
        assertThat(Setup.ofRun("", 8, true, SHIPPED)).containsExactly(SHIPPED);
        assertThat(Setup.ofRun("", 7, true, LEAN)).containsExactly(LEAN);
        assertThat(Setup.ofRun("lean", 7, true, SHIPPED)).containsExactly(LEAN);
        assertThatThrownBy(() -> Setup.ofRun("large", 7, true, SHIPPED)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theShippedSetupNamesNoFlushInterval() {
        assertThat(SHIPPED.kafkaSettings(500)).isEmpty();
        assertThat(SHIPPED.kafkaSettings(500, "a = 1")).isEqualTo(" SETTINGS a = 1");
        assertThat(LEAN.kafkaSettings(500, "a = 1")).isEqualTo(" SETTINGS a = 1, kafka_flush_interval_ms = 500");
    }
}
