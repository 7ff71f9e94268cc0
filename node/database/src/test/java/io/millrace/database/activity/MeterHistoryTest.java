package io.millrace.database.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.meter.Counter;
import io.millrace.database.meter.MeterList;
import java.time.Instant;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class MeterHistoryTest {
    @Test
    void forgetsWhatAFastClockHasDatedIntoTheFuture() {
        MeterHistory history = new MeterHistory(new MeterList());
        LongStream.of(1, 2, 10_800, 10_801, 5, 6).mapToObj(Instant::ofEpochSecond).forEach(history::sample);

        assertThat(history.seconds()).map(second -> second.time().getEpochSecond()).containsExactly(2L, 5L, 6L);
    }

    @Test
    void keepsGrowthOfEventsAndValuesOfGaugesForSixHours() {
        MeterList meters = new MeterList();
        Counter queries = meters.counter("ClickHouseProfileEvents_Query", "");
        meters.gauge("ClickHouseMetrics_Query", "", () -> 7);
        meters.gauge("ClickHouseAsyncMetrics_Uptime", "", () -> 1.5);
        meters.gauge("ClickHouseAsyncMetrics_Unknown", "", () -> Double.NaN);
        MeterHistory history = new MeterHistory(meters);
        for (int second = 0; second < 21_700; second++) {
            queries.add(second);
            history.sample(Instant.ofEpochSecond(second));
        }
        MeterHistory.Second oldest = history.seconds().getFirst();
        assertThat(oldest.time()).isEqualTo(Instant.ofEpochSecond(100));
        assertThat(oldest.values().valueAt(0)).isEqualTo(100);
        assertThat(oldest.values().valueAt(MeterHistory.EVENTS.size())).isEqualTo(7);
        assertThat(history.asyncSamples()).hasSize(2160)
                .startsWith(new MeterHistory.AsyncSample(oldest.time(), Map.of("ClickHouseAsyncMetrics_Uptime", 1.5)));
    }
}
