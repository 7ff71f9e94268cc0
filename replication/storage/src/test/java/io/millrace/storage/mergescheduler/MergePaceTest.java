package io.millrace.storage.mergescheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.merge.MergeSettings;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergePaceTest {
    @ParameterizedTest
    @CsvSource({"100, 1000, 1, 2, 150", "100, 1000, 2, 2, 350", "300, 1000, 1, 2, 30", "500, 1000, 2, 2, 0",
        "75, 150, 2, 2, 0", "60, 1000, 2, 16, 0"})
    void mergesGiveWayUntilPartsPileUp(int partCount, int delayAt, int mergeCount, int processorCount, long restMs) {
        assertThat(MergePace.restAfter(Duration.ofMillis(50), partCount,
                new MergeSettings(100, 1 << 30, 0, delayAt, 3000), mergeCount, processorCount)).hasMillis(restMs);
    }
}
