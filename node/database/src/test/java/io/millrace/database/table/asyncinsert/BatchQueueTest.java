package io.millrace.database.table.asyncinsert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.settings.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When batches are flushed. The time stays 0. */
final class BatchQueueTest {
    private static BatchQueue<String> queue(Map<String, String> settings) {
        return new BatchQueue<>(BatchLimits.of(SettingValues.of(settings)));
    }

    /** Adds inserts of 10 bytes. @return milliseconds until the next flush */
    private static long add(BatchQueue<String> queue, int count, boolean isAwaited) {
        IntStream.range(0, count).forEach(_ -> queue.add(_ -> "insert", 10, isAwaited, 0));
        return queue.delayNs(0).orElseThrow() / 1_000_000;
    }

    private static List<Long> delays(BatchQueue<String> queue, boolean isAwaited, int... batchSizes) {
        List<Long> delays = new ArrayList<>();
        for (int size : batchSizes) {
            delays.add(add(queue, size, isAwaited));
            queue.beginFlush(0);
            queue.endFlush(true);
        }
        return delays;
    }

    @Test
    void aLoneClientWaitsOnlyIfItAsksForATimeout() {
        assertThat(delays(queue(Map.of()), true, 1, 1)).containsExactly(0L, 0L);
        assertThat(delays(queue(Map.of("async_insert_busy_timeout_min_ms", "70")), true, 1)).containsExactly(70L);
        assertThat(delays(queue(Map.of("async_insert_use_adaptive_busy_timeout", "0")), true, 1)).containsExactly(200L);
    }

    @Test
    void aBatchWaitsForAsManyClientsAsTheLastOneSaw() {
        BatchQueue<String> queue = queue(Map.of());
        add(queue, 1, true);
        assertThat(queue.beginFlush(0)).hasSize(1);
        add(queue, 3, true);
        queue.endFlush(true);
        assertThat(add(queue, 0, true)).isEqualTo(50);
        assertThat(delays(queue, true, 1, 1, 1)).containsExactly(0L, 60L, 0L);
    }

    @Test
    void theTimeoutFollowsTheLoadWithinItsBounds() {
        assertThat(delays(queue(Map.of("async_insert_busy_timeout_ms", "80")), false, 2, 2, 2, 1, 1, 1, 1))
                .containsExactly(50L, 60L, 72L, 80L, 66L, 55L, 50L);
        assertThat(delays(queue(Map.of("async_insert_busy_timeout_max_ms", "5")), false, 2, 2)).containsExactly(5L, 5L);
    }

    @ParameterizedTest
    @CsvSource({"async_insert_max_query_number, 3", "async_insert_max_data_size, 25"})
    void aFullBatchIsDueAndABacklogStopsEarlyAnswers(String setting, String value) {
        BatchQueue<String> queue = queue(Map.of(setting, value));
        assertThat(add(queue, 2, false)).isEqualTo(50);
        assertThat(add(queue, 5, false)).isZero();
        assertThat(queue.isHealthy(0)).isFalse();
        assertThat(queue.beginFlush(0)).hasSize(3);
        queue.endFlush(true);
        assertThat(queue.isHealthy(0)).isTrue();
        queue.beginFlush(0);
        assertThat(queue.isHealthy(BatchQueue.TIMEOUT.toNanos() + 1)).isFalse();
    }
}
