package io.millrace.coordination.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HistogramTest {
    @Test
    void countsAValueInTheFirstBucketThatHoldsIt() {
        Histogram durations = new Histogram();
        durations.record(0);
        durations.record(500_000);
        durations.record(500_001);
        durations.record(1_000_000);
        durations.record(1_000_001);

        assertThat(durations.bound(0)).isEqualTo(0.0005);
        assertThat(durations.count(0)).isEqualTo(2);
        assertThat(durations.count(1)).isEqualTo(2);
        assertThat(durations.count(2)).isEqualTo(1);
        assertThat(durations.sum()).isEqualTo(0.003000002);
    }

    @Test
    void recordsNanosecondsAndShowsSeconds() {
        Histogram durations = new Histogram();
        durations.record(TimeUnit.MILLISECONDS.toNanos(1500));

        int bucket = 0;
        while (durations.bound(bucket) < 1.5) {
            bucket++;
        }
        assertThat(durations.bound(bucket)).isEqualTo(2);
        assertThat(durations.count(bucket)).isEqualTo(1);
        assertThat(durations.sum()).isEqualTo(1.5);
    }

    @Test
    void countsWhatIsAboveAllBoundsAndTakesTheTimeOfAClockThatIsAheadAsZero() {
        Histogram durations = new Histogram();
        durations.record(TimeUnit.DAYS.toNanos(3));
        durations.record(-5);

        assertThat(durations.count(durations.boundCount())).isEqualTo(1);
        assertThat(durations.count(0)).isEqualTo(1);
        assertThat(durations.sum()).isEqualTo(3 * 86_400);
    }
}
